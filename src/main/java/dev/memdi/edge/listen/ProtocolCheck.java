package dev.memdi.edge.listen;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.config.NodeSettings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a client at the port of another protocol, and names the right port in an error of the
 * client's own protocol. It looks only at a connection's first read. If that is inconclusive, the
 * port's own parser decides.
 *
 * @param served the protocol of this port
 */
public record ProtocolCheck(Protocol served, NodeSettings node) {
  /** A protocol of clients, and the start of its first request. */
  public enum Protocol {
    REDIS("Redis", "\\*\\d"),
    HTTP("HTTP", "[A-Z]+ /\\S* HTTP/1\\."),
    GRPC("gRPC", "PRI \\* HTTP/2");

    private final String label;
    private final Pattern start;

    Protocol(String label, String start) {
      this.label = label;
      this.start = Pattern.compile(start);
    }
  }

  private static final int MAX_EXAMINED_BYTES = 2048;

  /** How long a client may be silent before it is taken to use the right protocol. */
  private static final int SILENT_MILLIS = 1000;

  /** Closing at once could reset the connection before the client has read the error. */
  private static final int LINGER_MILLIS = 500;

  /** Checks a new connection. Call it before adding the handlers that serve the connection. */
  public void addTo(Channel channel) {
    addTo(channel, () -> {});
  }

  /**
   * Checks a new connection whose server sends first, which other clients could not read.
   *
   * @param serve adds the server's handlers once the client has passed the check
   */
  public void addTo(Channel channel, Runnable serve) {
    channel.pipeline().addLast(new FirstRead(serve));
  }

  /**
   * Returns an empty SETTINGS frame, and a GOAWAY frame that says that no call was processed (RFC
   * 9113, section 6.8). All their bytes are ASCII if {@code why} has fewer than 120 characters.
   */
  public static String goAway(String why) {
    String settings = "\0\0\0\4\0\0\0\0\0";
    String header = "\0\0" + (char) (8 + why.length()) + "\7\0\0\0\0\0";
    String lastStreamAndRefusedStream = "\0\0\0\0\0\0\0\7";
    return settings + header + lastStreamAndRefusedStream + why;
  }

  private Optional<String> refusal(ByteBuf first) {
    int length = Math.min(first.readableBytes(), MAX_EXAMINED_BYTES);
    String start = first.toString(first.readerIndex(), length, ISO_8859_1);
    return Stream.of(Protocol.values())
        .filter(client -> client != served && client.start.matcher(start).lookingAt())
        .findFirst()
        .map(this::refusal);
  }

  private String refusal(Protocol client) {
    String text = "this is memdi's %s port: %s".formatted(served.label, advice(client));
    return switch (client) {
      case REDIS -> "-ERR " + text + "\r\n";
      case GRPC -> goAway(text);
      case HTTP ->
          "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=UTF-8\r\n"
              + "Content-Length: %d\r\nConnection: close\r\n\r\n%s\n"
                  .formatted(text.length() + 1, text);
    };
  }

  private String advice(Protocol client) {
    return switch (client) {
      case REDIS -> advice(client, node.resp().enabled(), node.resp().port(), "resp");
      case HTTP -> advice(client, node.http().enabled(), node.http().port(), "http");
      case GRPC -> advice(client, node.grpc().enabled(), node.grpc().port(), "grpc");
    };
  }

  private static String advice(Protocol client, boolean enabled, int port, String setting) {
    if (!enabled) {
      return "its %s port is off; set memdi.node.%s.enabled = on".formatted(client.label, setting);
    }
    return "connect to its %s port, %s"
        .formatted(client.label, port == 0 ? "which its log names" : port);
  }

  private final class FirstRead extends ChannelInboundHandlerAdapter {
    private final Runnable serve;
    private @Nullable ScheduledFuture<?> timer;
    private boolean refused;

    FirstRead(Runnable serve) {
      this.serve = serve;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext here) {
      if (served == Protocol.GRPC) {
        after(SILENT_MILLIS, here, () -> pass(here));
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext here, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      if (!refused) {
        refusal(bytes).ifPresent(answer -> refuse(here, answer));
      }
      if (refused) {
        bytes.release();
      } else {
        pass(here);
        here.fireChannelRead(bytes);
      }
    }

    private void pass(ChannelHandlerContext here) {
      serve.run(); // first, since a removed handler forwards to the handler that followed it
      here.pipeline().remove(this);
    }

    private void refuse(ChannelHandlerContext here, String answer) {
      refused = true;
      after(
          LINGER_MILLIS,
          here,
          () -> {
            var _ = here.close();
          });
      var _ =
          here.writeAndFlush(Unpooled.copiedBuffer(answer, ISO_8859_1))
              .addListener(_ -> {
                if (here.channel() instanceof DuplexChannel connection) {
                  var _ = connection.shutdownOutput();
                }
              });
    }

    private void after(int millis, ChannelHandlerContext here, Runnable work) {
      handlerRemoved(here);
      timer = here.executor().schedule(work, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext here) {
      if (timer != null) {
        timer.cancel(false);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext here, Throwable cause) {
      var _ = here.close(); // the connection broke before its first request
    }
  }
}
