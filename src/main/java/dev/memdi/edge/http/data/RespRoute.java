package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Bytes;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * {@code POST /resp}: one connection of the Redis protocol, for the console and the command line.
 * The body has the requests. The response streams the replies until either side closes.
 */
public final class RespRoute {
  private static final int REQUEST_BYTES = 1 << 20;

  /** The connection has no back pressure, so this bounds the memory of a slow reader. */
  private static final int REPLY_BYTES = 4 << 20;

  private static final int WAITING_REPLIES = 1 << 15;

  private static final String OFF = "this server runs no Redis commands";

  /** Well below the time after which HTTP servers and proxies close a silent connection. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(15);

  private RespRoute() {}

  public static Route route() {
    return new Route(
        HttpMethods.POST, "/resp", Need.USER, Set.of("keyspace", "heartbeat"), RespRoute::answer);
  }

  private static CompletionStage<HttpResponse> answer(RequestContext context) {
    String keyspace = context.router().keyspace().name();
    return context
        .body()
        .read("the body", REQUEST_BYTES)
        .thenApplyAsync( // the first request may start the server, which waits for the event loops
            requests -> respond(context, server(context), keyspace, requests),
            context.backend().executor());
  }

  private static RedisGateway.Server server(RequestContext context) {
    return RedisGateway.of(context.backend().system())
        .server()
        .orElseThrow(() -> new Rejection(ProblemType.IMPOSSIBLE, OFF));
  }

  private static HttpResponse respond(
      RequestContext context, RedisGateway.Server server, String keyspace, Bytes requests) {
    if (requests.isEmpty()) {
      throw Rejection.invalid("the body is empty: send Redis commands, and QUIT as the last one");
    }
    int database = context.database();
    Unread unread = new Unread(context.backend().memory().account().reserve(Use.REPLIES));
    Source<ByteString, ?> replies =
        Source.<ByteString>queue(WAITING_REPLIES)
            .watchTermination((BoundedSourceQueue<ByteString> queue, CompletionStage<Done> end) -> {
              RedisGateway.Connection connection =
                  server.connect(
                      context.node().caller(),
                      keyspace,
                      database,
                      requests,
                      bytes -> unread.offer(queue, bytes),
                      () -> complete(queue));
              Runnable ofServer = context.backend().ending().whenTriggered(connection::close);
              Runnable ofClient = context.clientGone().whenTriggered(connection::closeOutput);
              return end.whenCompleteAsync(
                  (_, _) -> {
                    connection.closeOutput(); // its next reply closes it;
                    unread.close();
                    ofServer.run();
                    ofClient.run();
                  },
                  Thread::startVirtualThread);
            })
            .map(bytes -> {
              unread.taken(bytes.size());
              return bytes;
            });
    if (context.flag("heartbeat")) {
      replies = replies.keepAlive(HEARTBEAT, () -> ByteString.fromString("\n"));
    }
    return Responses.stream(ContentTypes.APPLICATION_OCTET_STREAM, replies);
  }

  /** Pays for the replies in the queue. Thread-safe. */
  private static final class Unread {
    private final Reservation paid;
    private boolean isOver;

    Unread(Reservation paid) {
      this.paid = paid;
    }

    /** After one piece is refused, all later ones are too: the replies never have a hole. */
    synchronized boolean offer(BoundedSourceQueue<ByteString> queue, byte[] bytes) {
      long wanted = paid.bytes() + bytes.length;
      isOver =
          isOver
              || wanted > REPLY_BYTES
              || (wanted > ClientMemory.SMALL && paid.child().refusesOverdraft(paid))
              || (bytes.length > 0 && !queue.offer(ByteString.fromArrayUnsafe(bytes)).isEnqueued());
      if (!isOver) {
        paid.set(wanted);
      }
      return !isOver;
    }

    synchronized void taken(int bytes) {
      paid.set(Math.max(0, paid.bytes() - bytes));
    }

    synchronized void close() {
      isOver = true;
      paid.close();
    }
  }

  private static void complete(BoundedSourceQueue<ByteString> queue) {
    try {
      queue.complete();
    } catch (IllegalStateException _) {
      // the client has gone, which has completed the queue
    }
  }
}
