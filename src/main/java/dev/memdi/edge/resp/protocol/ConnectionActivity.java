package dev.memdi.edge.resp.protocol;

import dev.memdi.edge.output.PacedOutput;
import io.netty.channel.Channel;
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

  /** Whether the connection reads from the socket. */
  public boolean reads() {
    return channel.config().isAutoRead();
  }
}
