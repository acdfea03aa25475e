package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Streams a shard's keys at one point in time for a backup, in the format of {@link CopyStream}.
 */
public final class CopyRoute {
  private CopyRoute() {}

  public static List<Route> routes() {
    return List.of(
        new Route(
            HttpMethods.GET,
            "/cluster/shards/{n}/copy",
            Need.OPERATE,
            Set.of("timeout"),
            CopyRoute::copy));
  }

  private static CompletionStage<HttpResponse> copy(RequestContext context) {
    int shard = context.path().shard();
    Router router =
        context
            .node()
            .routers()
            .of(shard)
            .orElseThrow(() ->
                new Rejection(Problem.of(ProblemType.NOT_FOUND, "there is no shard " + shard)));
    int shards =
        router.keyspace().isLeaderless()
            ? router.shards()
            : context.node().routers().keyspaces().shards();
    RequestContext.Sending sending = context.sending();
    CompletableFuture<ShardCopy.Opening> opening = new CompletableFuture<>();
    router.copy(shard - router.keyspace().first(), opening::complete);
    return sending
        .await(opening, ProblemType.UNAVAILABLE)
        .whenComplete((opened, failure) -> {
          if (failure != null) {
            var _ = opening.thenAccept(CopyRoute::closeLate);
          }
        })
        .thenApply(opened -> answer(context.node(), opened, shard, shards));
  }

  /** Closes a copy that was opened after the request had timed out. */
  private static void closeLate(ShardCopy.Opening opening) {
    if (opening instanceof ShardCopy.Opening.Opened(ShardCopy copy)) {
      copy.close();
    }
  }

  private static HttpResponse answer(
      GuardedServices node, ShardCopy.Opening opening, int shard, int shards) {
    return switch (opening) {
      case ShardCopy.Opening.Refused refused ->
          throw new Rejection(node.problem(refused.refusal()));
      case ShardCopy.Opening.Opened(ShardCopy copy) -> {
        CopyStream.Head head =
            new CopyStream.Head(shard, shards, copy.revision(), System.currentTimeMillis());
        yield Responses.stream(
            ContentTypes.APPLICATION_OCTET_STREAM, Source.fromGraph(new CopySource(copy, head)));
      }
    };
  }
}
