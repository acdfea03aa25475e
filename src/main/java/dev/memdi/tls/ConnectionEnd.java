package dev.memdi.tls;

import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;

/** Ends the output of a connection. */
public final class ConnectionEnd {
  private ConnectionEnd() {}

  /**
   * Closes the output after pending writes; the client may still send. With TLS, {@code
   * close_notify} goes first, or the client would see a truncated connection.
   */
  public static void ofOutput(DuplexChannel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      var _ = channel.shutdownOutput();
    } else {
      var _ =
          tls.closeOutbound()
              .addListener(_ -> {
                var _ = channel.shutdownOutput();
              });
    }
  }
}
