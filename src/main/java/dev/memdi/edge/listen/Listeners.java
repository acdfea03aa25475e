package dev.memdi.edge.listen;

import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;

/**
 * The channel and the options for a port of clients. By itself, Netty 4.2's epoll accepts one
 * connection in each iteration of the loop. A busy iteration takes milliseconds, so the last of 256
 * new clients would wait for a second.
 */
public final class Listeners {
  @SuppressWarnings("deprecation") // Netty 4.1 has only this name
  public static final ChannelOption<RecvByteBufAllocator> ACCEPTS = ChannelOption.RCVBUF_ALLOCATOR;

  /** The same option of a connection, for {@link PacedReads}. */
  public static final ChannelOption<RecvByteBufAllocator> READS = ACCEPTS;

  private static final int ACCEPTS_PER_TURN = 64;

  private Listeners() {}

  public static Class<? extends ServerSocketChannel> channel() {
    return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** The value for {@link #ACCEPTS}. */
  public static RecvByteBufAllocator manyPerTurn() {
    return new ServerChannelRecvByteBufAllocator()
        .respectMaybeMoreData(false)
        .maxMessagesPerRead(ACCEPTS_PER_TURN);
  }
}
