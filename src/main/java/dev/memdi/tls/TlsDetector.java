package dev.memdi.tls;

import dev.memdi.config.OpenFiles;
import dev.memdi.config.TlsSettings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Detects TLS by a client's first byte. No request of HTTP or of the Redis protocol begins with the
 * byte of a TLS handshake. A silent client is disconnected, or served without TLS where that is
 * allowed.
 */
final class TlsDetector extends ByteToMessageDecoder {
  private static final int HANDSHAKE = 22;
  private static final int SILENT_SECONDS = 30;

  /** How long a connection that is to be closed may wait for a client that does not read. */
  private static final int CLOSES_WITHIN_MILLIS = 300;

  /**
   * How long to read on after a refusal. Unread input would reset the connection, and the client
   * might lose the answer.
   */
  private static final int LINGER_MILLIS = 500;

  private final SslContext context;
  private final List<String> protocols;
  private final Executor handshakes;
  private final TlsSettings settings;
  private final Optional<String> refusal;
  private final Consumer<Channel> opened;
  private boolean reads; // whether the channel read by itself before
  private boolean refused;
  private @Nullable ScheduledFuture<?> timer;

  /**
   * @param handshakes does the slow parts of handshakes, which would block the event loop
   * @param refusal the answer to a client without TLS; empty if it is served
   */
  TlsDetector(
      SslContext context,
      List<String> protocols,
      Executor handshakes,
      TlsSettings settings,
      Optional<String> refusal,
      Consumer<Channel> opened) {
    this.context = context;
    this.protocols = protocols;
    this.handshakes = handshakes;
    this.settings = settings;
    this.refusal = refusal;
    this.opened = opened;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext here) {
    Channel channel = here.channel();
    if (!OpenFiles.OF_PROCESS.haveCapacityForClient()) {
      var _ = channel.close();
      return;
    }
    reads = channel.config().isAutoRead();
    var _ = channel.config().setAutoRead(true);
    after(
        SILENT_SECONDS * 1000,
        here,
        () -> {
          if (refusal.isEmpty()) {
            serveWithoutTls(here); // pools open connections long before they use them
          } else {
            var _ = here.close();
          }
        });
  }

  private void after(int millis, ChannelHandlerContext here, Runnable work) {
    cancelTimer();
    timer = here.executor().schedule(work, millis, TimeUnit.MILLISECONDS);
  }

  /** A pending timer would keep the memory of a closed connection. */
  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext here) {
    cancelTimer();
  }

  /** Closes at once if the client ends its output without a byte: it may only probe the port. */
  @Override
  public void userEventTriggered(ChannelHandlerContext here, Object event) throws Exception {
    if (event instanceof ChannelInputShutdownEvent && !refused) {
      var _ = here.close();
    } else {
      super.userEventTriggered(here, event);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext here, ByteBuf in, List<Object> unused) {
    if (refused) {
      in.skipBytes(in.readableBytes());
    } else if (in.getByte(in.readerIndex()) == HANDSHAKE) {
      SslHandler tls = context.newHandler(here.alloc(), handshakes);
      if (!protocols.isEmpty()) {
        SSLParameters parameters = tls.engine().getSSLParameters();
        parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        tls.engine().setSSLParameters(parameters);
      }
      tls.setCloseNotifyFlushTimeoutMillis(CLOSES_WITHIN_MILLIS);
      here.pipeline()
          .addLast(new InputBeforeClose(), tls, new ClientHandshake(settings, reads, opened))
          .remove(this); // passes on what it has read
    } else if (refusal.isEmpty()) {
      serveWithoutTls(here);
    } else {
      refuse(here, refusal.get());
      in.skipBytes(in.readableBytes());
    }
  }

  private void serveWithoutTls(ChannelHandlerContext here) {
    var _ = here.channel().config().setAutoRead(reads);
    opened.accept(here.channel());
    here.fireChannelActive(); // for the handlers that were just added
    here.pipeline().remove(this);
  }

  private void refuse(ChannelHandlerContext here, String answer) {
    refused = true;
    var _ =
        here.writeAndFlush(Unpooled.copiedBuffer(answer, StandardCharsets.UTF_8))
            .addListener(_ -> {
              var _ = ((DuplexChannel) here.channel()).shutdownOutput();
            });
    after(
        LINGER_MILLIS,
        here,
        () -> {
          var _ = here.close();
        });
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext here, Throwable cause) {
    var _ = here.close(); // the connection is broken
  }
}
