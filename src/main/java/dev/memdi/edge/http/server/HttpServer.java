package dev.memdi.edge.http.server;

import dev.memdi.edge.http.route.ShutdownSignal;
import dev.memdi.tls.ClientTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.Done;

/** A listening socket and its open connections. */
public final class HttpServer {
  /** How long clients get to read the final responses after the deadline. */
  private static final Duration LAST_MOMENT = Duration.ofMillis(300);

  private static final String NEEDS_TLS =
      """
      HTTP/1.1 400 Bad Request\r
      Content-Type: text/plain; charset=UTF-8\r
      Content-Length: 38\r
      Connection: close\r
      \r
      this port needs TLS: use an https URL
      """;

  private static final AttributeKey<RequestPipeline> ANSWERING =
      AttributeKey.valueOf(HttpServer.class, "answering");

  private final ChannelGroup connections =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final ShutdownSignal ending;
  private final ChannelFuture listening;
  private volatile boolean ended;

  private HttpServer(
      ServerBootstrap bootstrap,
      InetSocketAddress address,
      ClientTls tls,
      Function<Channel, RequestPipeline> serving,
      ShutdownSignal ending) {
    this.ending = ending;
    listening =
        bootstrap
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    tls.begin(
                        channel,
                        NEEDS_TLS,
                        it -> {
                          Runnable serve = () -> opened(it, serving.apply(it));
                          if (ConnectionLimit.isSurplus(it)) {
                            SurplusConnection.addTo(it, serve);
                          } else {
                            serve.run();
                          }
                        });
                  }
                })
            .bind(address);
  }

  /**
   * Starts to listen; fails if it can't bind to the address.
   *
   * @param serving starts to serve a connection
   * @param ending triggered when the server terminates
   */
  public static CompletionStage<HttpServer> listen(
      ServerBootstrap bootstrap,
      InetSocketAddress address,
      ClientTls tls,
      Function<Channel, RequestPipeline> serving,
      ShutdownSignal ending) {
    HttpServer server = new HttpServer(bootstrap, address, tls, serving, ending);
    CompletableFuture<HttpServer> bound = new CompletableFuture<>();
    server.listening.addListener(future -> {
      if (future.isSuccess()) {
        bound.complete(server);
      } else {
        bound.completeExceptionally(named(address, future.cause()));
      }
    });
    return bound;
  }

  /** Adds the address, which not every cause contains. */
  private static BindException named(InetSocketAddress address, Throwable cause) {
    String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    BindException named = new BindException("[" + address + "] " + why);
    named.initCause(cause);
    return named;
  }

  private void opened(Channel channel, RequestPipeline pipeline) {
    channel.attr(ANSWERING).set(pipeline);
    connections.add(channel);
    if (ended) { // terminate() may have missed this connection
      pipeline.end();
    }
  }

  /** Whether a new client would be rejected. */
  public boolean isFull() {
    ConnectionLimit limit = listening.channel().pipeline().get(ConnectionLimit.class);
    return limit != null && limit.isReached();
  }

  public InetSocketAddress localAddress() {
    return (InetSocketAddress) listening.channel().localAddress();
  }

  /**
   * Stops listening, and runs {@code then} in the same iteration of the event loop. Clients that
   * {@code then} sends away are refused when they reconnect. Otherwise they could wait in the
   * backlog of a closing socket.
   */
  public CompletionStage<Done> unbind(Runnable then) {
    CompletableFuture<Done> unbound = new CompletableFuture<>();
    Channel listener = listening.channel();
    listener
        .eventLoop()
        .execute(() -> {
          listener.close().addListener(closed -> unbound.complete(Done.getInstance()));
          then.run();
        });
    return unbound;
  }

  /**
   * Ends all connections. Each ends when its requests are answered. After {@code within}, the
   * remaining requests get the response that their outcome is unknown. Connections that clients
   * leave open are then closed.
   */
  public CompletionStage<Done> terminate(Duration within) {
    var _ = unbind(() -> {});
    ended = true;
    for (Channel channel : connections) {
      channel.attr(ANSWERING).get().end();
    }
    ending.trigger();
    return gone(within)
        .thenCompose(over -> {
          for (Channel channel : connections) {
            giveUp(channel);
          }
          return gone(LAST_MOMENT);
        })
        .thenApply(over -> {
          var _ = connections.close();
          return over;
        });
  }

  private static void giveUp(Channel channel) {
    if (channel instanceof DuplexChannel connection && connection.isOutputShutdown()) {
      var _ = channel.close();
    } else {
      channel.attr(ANSWERING).get().giveUp();
    }
  }

  /** Completes when all connections are closed, or after {@code within}. */
  private CompletionStage<Done> gone(Duration within) {
    CompletableFuture<Done> gone = new CompletableFuture<>();
    connections.newCloseFuture().addListener(closed -> gone.complete(Done.getInstance()));
    return gone.completeOnTimeout(Done.getInstance(), within.toMillis(), TimeUnit.MILLISECONDS);
  }
}
