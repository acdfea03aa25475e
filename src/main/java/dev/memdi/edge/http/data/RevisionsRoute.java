package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
import dev.memdi.api.Revision;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Raises the revisions of a keyspace above those of a backup, before its keys are restored. */
public final class RevisionsRoute {
  private static final Route ROUTE =
      new Route(
          HttpMethods.POST,
          "/revisions",
          Need.WRITE,
          Set.of("keyspace", "above", "timeout"),
          RevisionsRoute::raise);

  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  private RevisionsRoute() {}

  public static List<Route> routes() {
    return List.of(ROUTE);
  }

  private static CompletionStage<HttpResponse> raise(RequestContext context) {
    Router router = context.router();
    if (router.keyspace().isLeaderless()) {
      throw Rejection.invalid(
          "the revisions of a leaderless keyspace follow the wall clock; they can't be raised");
    }
    long above = context.integer("above").orElse(0L);
    if (above < 0 || above > Revision.HIGHEST_FLOOR.index()) {
      throw Rejection.invalid(
          "above: %d is not from 0 to %s".formatted(above, Revision.HIGHEST_FLOOR));
    }
    long millis = System.currentTimeMillis();
    if (above > Revision.floorAt(millis + DAY_MILLIS).index()) {
      context.node().admitTo(ROUTE, Need.OPERATE); // keyspaces that are created later inherit it
    }
    // The old cluster may have gone on after the backup, until now.
    long now = Revision.floorAt(millis).index();
    Revision floor = new Revision(Math.max(above, now));
    Duration timeout = context.sending().patience();
    CompletableFuture<?>[] shards = new CompletableFuture<?>[router.shards()];
    for (int shard = 0; shard < shards.length; shard++) {
      CompletableFuture<Void> raised = new CompletableFuture<>();
      shards[shard] = raised;
      router.raise(
          shard,
          floor,
          timeout,
          refusal ->
              refusal.ifPresentOrElse(
                  why -> raised.completeExceptionally(new Rejection(context.node().problem(why))),
                  () -> raised.complete(null)));
    }
    return CompletableFuture.allOf(shards).thenApply(_ -> Responses.empty(204));
  }
}
