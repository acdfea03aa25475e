package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
import dev.memdi.admin.RedisGateway;
import dev.memdi.api.Bytes;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.ShutdownSignal;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * {@code POST /resp}: one connection of the Redis protocol, for the web console. The body has the
 * requests. The response streams the replies until either side closes.
 */
public final class RespRoute {
  private static final int REQUEST_BYTES = 1 << 20;

  /** The connection has no back pressure, so this bounds the memory of a slow reader. */
  private static final int REPLY_BYTES = 4 << 20;

  private static final int WAITING_REPLIES = 1 << 15;

  private static final String OFF =
      "this node does not serve the Redis protocol: start it with memdi.node.resp.enabled = on";

  private RespRoute() {}

  public static Route route() {
    return new Route(HttpMethods.POST, "/resp", Need.USER, Set.of("keyspace"), RespRoute::answer);
  }

  private static CompletionStage<HttpResponse> answer(RequestContext context) {
    String keyspace = context.router().keyspace().name();
    RedisGateway.Server server =
        RedisGateway.of(context.backend().system())
            .server()
            .orElseThrow(() -> new Rejection(ProblemType.IMPOSSIBLE, OFF));
    return context
        .body()
        .read("the body", REQUEST_BYTES)
        .thenApply(requests -> respond(context, server, keyspace, requests));
  }

  private static HttpResponse respond(
      RequestContext context, RedisGateway.Server server, String keyspace, Bytes requests) {
    if (requests.isEmpty()) {
      throw Rejection.invalid("the body is empty: send Redis commands, and QUIT as the last one");
    }
    ShutdownSignal client = new ShutdownSignal();
    AtomicLong room = new AtomicLong(REPLY_BYTES);
    Source<ByteString, ?> replies =
        Source.<ByteString>queue(WAITING_REPLIES)
            .watchTermination((BoundedSourceQueue<ByteString> queue, CompletionStage<Done> end) -> {
              Runnable close =
                  server.connect(
                      context.node().caller(),
                      keyspace,
                      requests,
                      bytes -> offer(queue, bytes, room),
                      () -> complete(queue));
              Runnable ofServer = context.backend().ending().whenTriggered(close);
              Runnable ofClient = client.whenTriggered(close);
              return end.whenComplete((_, _) -> {
                close.run();
                ofServer.run();
                ofClient.run();
              });
            });
    return Responses.stream(ContentTypes.APPLICATION_OCTET_STREAM, replies)
        .addAttribute(ShutdownSignal.CLIENT, client);
  }

  /** After one piece is refused, all later ones are too: the replies never have a hole. */
  private static boolean offer(
      BoundedSourceQueue<ByteString> queue, byte[] bytes, AtomicLong room) {
    boolean taken =
        room.addAndGet(-bytes.length) >= 0
            && (bytes.length == 0 || queue.offer(ByteString.fromArrayUnsafe(bytes)).isEnqueued());
    if (!taken) {
      room.set(-1);
    }
    return taken;
  }

  private static void complete(BoundedSourceQueue<ByteString> queue) {
    try {
      queue.complete();
    } catch (IllegalStateException _) {
      // the client has gone, which has completed the queue
    }
  }
}
