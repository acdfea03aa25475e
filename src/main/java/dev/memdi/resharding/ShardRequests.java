package dev.memdi.resharding;

import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.jdk.Futures;
import dev.memdi.api.resharding.ImportMarkers;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The driver's requests to the shards of a generation. They complete on any thread, and never fail.
 */
record ShardRequests(Function<ShardGeneration, Optional<ShardRouter>> routers) {
  private static final Duration TIMEOUT = Duration.ofSeconds(4); // below that of a dry run

  /** The status of shard 0 after a query or a message; empty without an answer. */
  CompletionStage<Optional<ShardStatus>> toFirst(ShardGeneration generation, Operation operation) {
    return submit(generation, 0, of(operation)).thenApply(ShardStatus::in);
  }

  /** The status of each shard that answers. */
  CompletionStage<List<ShardStatus>> toAll(ShardGeneration generation, Operation operation) {
    return submitToAll(generation, of(operation))
        .thenApply(all -> all.stream().flatMap(each -> ShardStatus.in(each).stream()).toList());
  }

  /** The freeze, pause or import for which a resharding waits. */
  CompletionStage<Optional<String>> obstacle(ShardGeneration generation) {
    var query = new ControlRequest.QueryFreeze();
    return submitToAll(generation, Submission.of(query, Consistency.LINEARIZABLE, TIMEOUT))
        .thenCompose(states -> {
          for (int shard = 0; shard < states.size(); shard++) {
            Optional<String> obstacle = obstacle(generation.first() + shard, states.get(shard));
            if (obstacle.isPresent()) {
              return CompletableFuture.completedFuture(obstacle);
            }
          }
          return submit(generation, Submission.ANY_SHARD, of(ImportMarkers.query()))
              .thenApply(markers ->
                  ImportMarkers.areIn(markers)
                      ? Optional.of(ImportMarkers.OBSTACLE)
                      : Optional.empty());
        });
  }

  private static Optional<String> obstacle(int shard, Outcome freeze) {
    Optional<Freeze.State> state = Freeze.stateIn(freeze);
    if (state.isEmpty()) {
      return Optional.of("shard %d does not answer".formatted(shard));
    }
    return switch (state.get()) {
      case OPEN -> Optional.empty();
      case PAUSED, WRITES_PAUSED -> Optional.of("its clients are paused");
      case FROZEN, PARTLY_FROZEN -> Optional.of("it is frozen: run memdi keyspace thaw");
    };
  }

  private static Submission of(Operation operation) {
    return new Submission(Router.ownRequest(operation, TIMEOUT), _ -> {});
  }

  private CompletionStage<List<Outcome>> submitToAll(
      ShardGeneration generation, Submission request) {
    return Futures.all(
        IntStream.range(0, generation.shards()).mapToObj(n -> submit(generation, n, request)));
  }

  private CompletableFuture<Outcome> submit(
      ShardGeneration generation, int shard, Submission request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Submission submission = request.inShard(shard).onOutcome(outcome::complete);
    routers
        .apply(generation)
        .ifPresentOrElse(
            router -> router.submit(submission),
            () -> submission.refuse(Refusal.Unavailable.NO_REPLICA));
    return outcome;
  }
}
