package dev.memdi.tls;

import dev.memdi.config.TlsSettings;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the end of a client's TLS handshake, and then lets the server begin. From then on it
 * translates: a client that ends its side of TLS has closed its output.
 */
final class ClientHandshake extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ClientHandshake.class);

  private final TlsSettings settings;
  private final boolean reads;
  private final Consumer<Channel> opened;
  private boolean open;

  /**
   * @param reads whether the channel reads by itself when the server begins
   */
  ClientHandshake(TlsSettings settings, boolean reads, Consumer<Channel> opened) {
    this.settings = settings;
    this.reads = reads;
    this.opened = opened;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    switch (event) {
      case SslHandshakeCompletionEvent done -> {
        if (done.isSuccess() && !open && context.channel().isActive()) {
          open(context);
        }
      }
      case SslCloseCompletionEvent end -> {
        if (open && end.isSuccess()) {
          closeInput(context);
        }
      }
      case ChannelInputShutdownEvent _ when !open -> {
        var _ = context.close(); // the handshake will never end
      }
      default -> context.fireUserEventTriggered(event);
    }
  }

  private void open(ChannelHandlerContext context) {
    open = true;
    Channel channel = context.channel();
    user(channel).ifPresent(channel.attr(ClientTls.USER)::set);
    var _ = channel.config().setAutoRead(reads);
    opened.accept(channel);
    context.fireChannelActive(); // for the handlers that were just added
  }

  private Optional<String> user(Channel channel) {
    SSLSession session =
        Objects.requireNonNull(channel.pipeline().get(SslHandler.class)).engine().getSession();
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate shown
          ? CertifiedUser.of(shown, settings)
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) { // it has shown no certificate
      return Optional.empty();
    }
  }

  private static void closeInput(ChannelHandlerContext context) {
    DuplexChannel channel = (DuplexChannel) context.channel();
    if (channel.isActive() && !channel.isInputShutdown()) {
      var _ =
          channel
              .shutdownInput()
              .addListener(_ -> context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Throwable reason =
        cause instanceof DecoderException && cause.getCause() instanceof SSLException tls
            ? tls
            : cause;
    if (open) {
      context.fireExceptionCaught(reason);
    } else {
      LOG.debug("{} could not begin TLS", context.channel().remoteAddress(), reason);
      var _ = context.close();
    }
  }
}
