package dev.memdi.edge.resp.protocol;

import dev.memdi.edge.output.PacedOutput;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The pending input and output of a connection, for {@code CLIENT LIST}. Thread-safe.
 *
 * @param inbox the received requests
 */
public record ConnectionActivity(Channel channel, RequestQueue inbox, PacedOutput output) {
  private static final int TCP_ESTABLISHED = 1;

  /** Linux's {@code struct tcp_info}, with the offsets of fields. Netty decodes only its start. */
  private static final RawUnixChannelOption TCP_INFO =
      new RawUnixChannelOption("TCP_INFO", 6, 11, 216);

  /** Marks a connection without a socket whose client has closed its output. */
  public static final AttributeKey<Boolean> INPUT_CLOSED =
      AttributeKey.valueOf(ConnectionActivity.class, "input-closed");

  private static final int BACKOFF = 4;
  private static final int UNACKED = 24;
  private static final int BYTES_ACKED = 120;
  private static final int NOTSENT_BYTES = 144;
  private static final int BYTES_SENT = 200; // 0 before Linux 4.19
  private static final int BYTES_RETRANS = 208;

  /** The socket's file descriptor; -1 if Java does not provide it. */
  public int descriptor() {
    return channel instanceof UnixChannel unix ? unix.fd().intValue() : -1;
  }

  /** Whether the client has closed its output; it may still read replies. */
  public boolean isInputClosed() {
    return channel instanceof DuplexChannel duplex
        ? duplex.isInputShutdown()
        : channel.hasAttr(INPUT_CLOSED);
  }

  public boolean usesTls() {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /** False after a failed write or the end of TLS too, which leave the channel open. */
  public boolean takesReplies() {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return channel.isActive()
        && !(channel instanceof DuplexChannel duplex && duplex.isOutputShutdown())
        && (tls == null || !tls.engine().isOutboundDone());
  }

  /** Like {@link #isInputClosed}, but it asks the kernel, which may know it earlier. */
  public boolean hasPeerClosed() {
    try {
      return isInputClosed()
          || (channel instanceof EpollSocketChannel tcp
              && tcp.tcpInfo().state() != TCP_ESTABLISHED);
    } catch (ChannelException closed) {
      return false;
    }
  }

  /**
   * The progress of the bytes that the socket has taken, counted from its start.
   *
   * @param arrived those that the client's machine has
   * @param stalled whether that machine does not answer, or has no buffer space for the rest
   */
  public record Transfer(long written, long arrived, boolean stalled) {
    private static final Transfer COMPLETE = new Transfer(0, Long.MAX_VALUE, false);
  }

  /**
   * Asks the kernel. Where it does not tell, the bytes count as arrived. A client on this machine
   * has them once they are sent, which saves the 40 ms by which TCP may delay its acknowledgement.
   */
  public Transfer transfer() {
    ByteBuffer info;
    try {
      info = channel instanceof EpollSocketChannel ? channel.config().getOption(TCP_INFO) : null;
    } catch (ChannelException closed) {
      info = null;
    }
    if (info == null) {
      return Transfer.COMPLETE;
    }
    info.order(ByteOrder.nativeOrder());
    long sent = info.getLong(BYTES_SENT) - info.getLong(BYTES_RETRANS);
    int unsent = info.getInt(NOTSENT_BYTES);
    boolean stalled = info.get(BACKOFF) != 0;
    boolean isLocal =
        channel.remoteAddress() instanceof InetSocketAddress peer
            && peer.getAddress().isLoopbackAddress();
    return unsent == 0 && (info.getInt(UNACKED) == 0 || (isLocal && !stalled))
        ? Transfer.COMPLETE
        : new Transfer(sent + unsent, sent == 0 ? -1 : info.getLong(BYTES_ACKED), stalled);
  }

  /** Whether the connection reads from the socket. */
  public boolean reads() {
    return channel.config().isAutoRead();
  }
}
