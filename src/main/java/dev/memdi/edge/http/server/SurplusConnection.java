package dev.memdi.edge.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.edge.http.route.ShutdownReplies;
import dev.memdi.tls.ConnectionEnd;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Answers a connection beyond the {@link ConnectionLimit} with status 503, without the memory of a
 * stream. A health check or a scrape of the metrics is still served, as the only request of its
 * connection. Otherwise a supervisor would restart a node because it has many clients.
 */
final class SurplusConnection extends ChannelInboundHandlerAdapter {
  /** HAProxy checks with {@code OPTIONS} by default. */
  private static final Pattern PROBE =
      Pattern.compile("(GET|HEAD) /(health|metrics)[ /?]|OPTIONS ");

  private static final int MAX_EXAMINED_BYTES = 16;

  /** The time for the request to begin, and again for the client to read the response. */
  private static final int PATIENCE_SECONDS = 2;

  private final Runnable serve;
  private boolean decided;

  private SurplusConnection(Runnable serve) {
    this.serve = serve;
  }

  /** {@code serve} adds the handlers of a usual connection. */
  static void addTo(Channel channel, Runnable serve) {
    channel.pipeline().addLast(new SurplusConnection(serve));
    channel.config().setAutoRead(true);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext here) {
    var _ = here.executor().schedule(() -> reject(here), PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext here, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    int length = Math.min(bytes.readableBytes(), MAX_EXAMINED_BYTES);
    if (!decided
        && PROBE.matcher(bytes.toString(bytes.readerIndex(), length, ISO_8859_1)).lookingAt()) {
      decided = true;
      serve.run(); // first, since a removed handler forwards to the handler that followed it
      here.pipeline().remove(this);
      here.fireChannelRead(bytes);
    } else {
      bytes.release();
      reject(here);
    }
  }

  /** Closing at once could reset the connection before the client has read the response. */
  private void reject(ChannelHandlerContext here) {
    if (!decided) {
      decided = true;
      var _ =
          here.writeAndFlush(
                  Unpooled.wrappedBuffer(ShutdownReplies.tooManyClients().toArrayUnsafe()))
              .addListener(_ -> ConnectionEnd.ofOutput((DuplexChannel) here.channel()));
      var _ = here.executor().schedule(() -> close(here), PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext here, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      close(here);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext here, Throwable cause) {
    close(here); // the connection is broken
  }

  private static void close(ChannelHandlerContext here) {
    var _ = here.close();
  }
}
