package dev.memdi.edge.resp.protocol;

import dev.memdi.edge.output.PacedOutput;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.UnixChannel;

/**
 * The pending input and output of a connection, for {@code CLIENT LIST}. Thread-safe.
 *
 * @param inbox the received requests
 */
public record ConnectionActivity(Channel channel, RequestQueue inbox, PacedOutput output) {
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
    int established = 1;
    try {
      return isInputClosed()
          || (channel instanceof EpollSocketChannel socket
              && socket.tcpInfo().state() != established);
    } catch (ChannelException closed) {
      return true;
    }
  }

  /** Whether the connection reads from the socket. */
  public boolean reads() {
    return channel.config().isAutoRead();
  }
}
