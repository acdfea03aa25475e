package dev.memdi.edge.listen;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Listens at a Unix domain socket, until the event loops end. */
public final class SocketFile {
  private SocketFile() {}

  /** Returns when clients can connect. */
  public static void listen(Path file, EventLoopGroup threads, Consumer<Channel> accept)
      throws IOException {
    ServerBootstrap server =
        new ServerBootstrap()
            .group(threads)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept.accept(channel);
                  }
                });
    ChannelFuture bound =
        Epoll.isAvailable()
            ? server
                .channel(EpollServerDomainSocketChannel.class)
                .bind(new DomainSocketAddress(file.toFile()))
            : server
                .channel(NioServerDomainSocketChannel.class)
                .bind(UnixDomainSocketAddress.of(file));
    if (!bound.awaitUninterruptibly().isSuccess()) {
      throw new IOException("cannot listen at " + file + ": " + bound.cause(), bound.cause());
    }
  }
}
