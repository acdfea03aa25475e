package dev.memdi.edge.http.data;

import dev.memdi.access.Need;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.jdk.Futures;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.ShardNumbers;
import dev.memdi.routing.generation.GenerationSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;

/** Routes for backup and restore. {@link RestoreRoutes} write the keys. */
public final class BackupRoutes {
  private static final Route RAISE =
      new Route(
          Endpoint.RAISE_REVISIONS,
          Need.WRITE,
          Set.of("keyspace", "above", "timeout"),
          BackupRoutes::raise);

  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  private BackupRoutes() {}

  public static List<Route> routes() {
    return List.of(
        new Route(Endpoint.COPY_SHARD, Need.OPERATE, Set.of("timeout"), BackupRoutes::copy),
        new Route(
            Endpoint.COPY_KEYSPACE,
            Need.OPERATE,
            Set.of("keyspace", "timeout"),
            BackupRoutes::copyAll),
        RestoreRoutes.STRINGS,
        RestoreRoutes.COLLECTIONS,
        RestoreRoutes.PRESENT,
        RAISE);
  }

  /** Streams the keys of a shard at one point in time, in the format of {@link CopyStream}. */
  private static CompletionStage<HttpResponse> copy(RequestContext context) {
    int shard = ShardNumbers.resolve(context.node().routers(), context.path().shard());
    Router router =
        context
            .node()
            .routers()
            .of(shard)
            .map(Router::pinned)
            .filter(pinned -> pinned.keyspace().holds(shard))
            .orElseThrow(() -> new Rejection(ProblemType.NOT_FOUND, "there is no shard " + shard));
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
            var _ = opening.thenAccept(ShardCopy.Opening::discard);
          }
        })
        .thenApply(opened -> answer(context.node(), opened, shard, shards));
  }

  /** Streams all shards of a keyspace at one point in time, each as {@link #copy} does. */
  private static CompletionStage<HttpResponse> copyAll(RequestContext context) {
    Sending sending = context.sending();
    CompletableFuture<GenerationSnapshots> opened = new CompletableFuture<>();
    CompletableFuture<Optional<Refusal>> answered = new CompletableFuture<>();
    var _ = opened.thenRun(() -> answered.complete(Optional.empty()));
    GenerationSnapshots.open(
        sending.router(),
        sending.patience(),
        opened::complete,
        why -> answered.complete(Optional.of(why)));
    return sending
        .await(answered, ProblemType.UNAVAILABLE)
        .thenApply(refusal -> {
          if (refusal.orElse(null) instanceof Refusal.CrossShard) {
            throw new Rejection(
                ProblemType.IMPOSSIBLE, "the keyspace has no leaders: copy each shard by itself");
          }
          context.rejectIf(refusal);
          return inTurn(context, opened.join());
        })
        .whenComplete((_, failure) -> {
          if (failure != null) {
            var _ = opened.thenAccept(GenerationSnapshots::close);
          }
        });
  }

  private static HttpResponse inTurn(RequestContext context, GenerationSnapshots snapshots) {
    List<ShardCopy> copies = snapshots.copies();
    int first = snapshots.keyspace().first();
    int shards = context.node().routers().keyspaces().shards();
    long now = System.currentTimeMillis();
    return Responses.stream(
        ContentTypes.APPLICATION_OCTET_STREAM,
        Source.range(0, copies.size() - 1)
            .flatMapConcat(i -> {
              ShardCopy copy = copies.get(i);
              var head = new CopyStream.Head(first + i, shards, copy.revision(), now);
              return new SnapshotSource(copy, head);
            })
            .watchTermination((_, ended) ->
                ended.whenCompleteAsync((_, _) -> snapshots.close(), Thread::startVirtualThread)));
  }

  private static HttpResponse answer(
      GuardedServices node, ShardCopy.Opening opening, int shard, int shards) {
    return switch (opening) {
      case ShardCopy.Opening.Refused(Refusal why) when Retirement.successorIn(why).isPresent() ->
          throw new Rejection(
              ProblemType.UNAVAILABLE,
              "a resharding has replaced shard %d: list the keyspaces again".formatted(shard));
      case ShardCopy.Opening.Refused refused ->
          throw new Rejection(node.problem(refused.refusal()));
      case ShardCopy.Opening.Opened(ShardCopy copy) -> {
        CopyStream.Head head =
            new CopyStream.Head(shard, shards, copy.revision(), System.currentTimeMillis());
        yield Responses.stream(
            ContentTypes.APPLICATION_OCTET_STREAM,
            Source.fromGraph(new SnapshotSource(copy, head)));
      }
    };
  }

  /** Raises the revisions of a keyspace above those of a backup, before its keys are restored. */
  private static CompletionStage<HttpResponse> raise(RequestContext context) {
    Router router = context.router().pinned();
    if (router.keyspace().isLeaderless()) {
      throw Rejection.invalid(
          "the revisions of a leaderless keyspace follow the wall clock; they can't be raised");
    }
    long above = context.integer("above", 0, Revision.HIGHEST_FLOOR.index()).orElse(0L);
    long millis = System.currentTimeMillis();
    if (above > Revision.floorAt(millis + DAY_MILLIS).index()) {
      context.node().admitTo(RAISE, Need.OPERATE); // keyspaces that are created later inherit it
    }
    // The old cluster may have continued after the backup, until now.
    long now = Revision.floorAt(millis).index();
    Revision floor = new Revision(Math.max(above, now));
    Duration timeout = context.sending().patience();
    IntFunction<CompletableFuture<Optional<Refusal>>> raise =
        shard -> Futures.of(done -> router.raise(shard, floor, timeout, done));
    return Futures.all(
            IntStream.range(0, router.shards())
                .mapToObj(raise)
                .map(raised -> raised.thenAccept(context::rejectIf)))
        .thenApply(_ -> Responses.empty(204));
  }
}
