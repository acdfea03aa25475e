package dev.memdi.edge.resp.protocol;

import dev.memdi.edge.output.PacedOutput;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.UnixChannel;
import org.jspecify.annotations.Nullable;

/**
 * The pending input and output of a connection, for {@code CLIENT LIST}. Thread-safe.
 *
 * @param inbox the received requests
 */
public record ConnectionActivity(Channel channel, RequestQueue inbox, PacedOutput output) {
  private static final int TCP_ESTABLISHED = 1;

  /** The socket's file descriptor; -1 if Java does not provide it. */
  public int descriptor() {
    return channel instanceof UnixChannel unix ? unix.fd().intValue() : -1;
  }

  /** The memory of replies that are not sent yet. */
  public long unsent() {
    return output.unsent();
  }

  /** Whether the client has closed its output; it may still read replies. */
  public boolean isInputClosed() {
    return channel instanceof DuplexChannel duplex && duplex.isInputShutdown();
  }

  /** Like {@link #isInputClosed}, but it asks the kernel, which may know it earlier. */
  public boolean hasPeerClosed() {
    EpollTcpInfo tcp = tcp();
    return isInputClosed() || (tcp != null && tcp.state() != TCP_ESTABLISHED);
  }

  /** The state of the bytes that the socket has taken. */
  public enum Transfer {
    /** The client's machine has them, or the kernel does not tell. */
    COMPLETE,
    UNDER_WAY,
    /** That machine does not answer, or has no buffer space for them. */
    STALLED
  }

  public Transfer transfer() {
    EpollTcpInfo tcp = tcp();
    if (tcp != null && tcp.backoff() > 0) {
      return Transfer.STALLED;
    }
    return tcp != null && tcp.unacked() > 0 ? Transfer.UNDER_WAY : Transfer.COMPLETE;
  }

  private @Nullable EpollTcpInfo tcp() {
    try {
      return channel instanceof EpollSocketChannel socket ? socket.tcpInfo() : null;
    } catch (ChannelException closed) {
      return null;
    }
  }

  /** Whether the connection reads from the socket. */
  public boolean reads() {
    return channel.config().isAutoRead();
  }
}
