package dev.memdi.routing.generation;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.jdk.Futures;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Finds out where the watches of a retired generation continue. Its shard 0 names the successor,
 * whose shards report the indices of their opening. These never change, so all watches of this node
 * share one answer. Thread-safe.
 */
final class Continuations {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** A watch asks again at once, so a failure is reported no earlier than this. */
  private static final Duration FAILURE_DELAY = Duration.ofMillis(100);

  private final GenerationSwitch generations;
  private final BiConsumer<Duration, Runnable> timer;
  private final Map<ShardGeneration, CompletableFuture<Optional<Continuation>>> byRetired =
      new ConcurrentHashMap<>();

  Continuations(GenerationSwitch generations, BiConsumer<Duration, Runnable> timer) {
    this.generations = generations;
    this.timer = timer;
  }

  /** See {@link Router#continueAfter}. */
  void find(ShardGeneration generation, Consumer<Optional<Continuation>> whenDone) {
    byRetired.keySet().removeIf(retired -> shardsOf(retired).isEmpty());
    var known = byRetired.get(generation);
    var _ =
        (known == null ? query(generation) : known)
            .thenAccept(found -> {
              if (found.isPresent()) {
                whenDone.accept(found);
              } else {
                timer.accept(FAILURE_DELAY, () -> whenDone.accept(found));
              }
            });
  }

  private CompletableFuture<Optional<Continuation>> query(ShardGeneration generation) {
    Optional<ShardRouter> shards = shardsOf(generation);
    if (shards.isEmpty()) {
      return CompletableFuture.completedFuture(present());
    }
    return lifecycle(shards.get(), 0)
        .thenCompose(lifecycle ->
            lifecycle
                .flatMap(ShardLifecycle::successor)
                .map(successor -> follow(generation, successor))
                .orElseGet(
                    () -> CompletableFuture.completedFuture(lifecycle.flatMap(_ -> present()))));
  }

  private Optional<ShardRouter> shardsOf(ShardGeneration generation) {
    return generations
        .at(generation.first())
        .filter(GenerationRouter::isRunning)
        .map(GenerationRouter::own);
  }

  private Optional<Continuation> present() {
    return Optional.of(generations.serving())
        .filter(GenerationRouter::isRunning)
        .map(serving -> Continuation.atPresent(serving.generation()));
  }

  private CompletableFuture<Optional<Continuation>> follow(
      ShardGeneration retired, ShardGeneration successor) {
    CompletableFuture<Optional<Continuation>> answer = new CompletableFuture<>();
    var earlier = byRetired.putIfAbsent(retired, answer);
    if (earlier != null) {
      return earlier;
    }
    Consumer<Optional<Continuation>> whenDone =
        found -> {
          if (found.isEmpty() || found.get().isAtPresent()) {
            byRetired.remove(retired, answer);
          }
          answer.complete(found);
        };
    generations.await(
        successor,
        TIMEOUT,
        _ ->
            shardsOf(successor)
                .ifPresentOrElse(
                    shards -> readOpenings(shards, whenDone), () -> whenDone.accept(present())),
        _ -> whenDone.accept(Optional.empty()));
    return answer;
  }

  private void readOpenings(ShardRouter shards, Consumer<Optional<Continuation>> whenDone) {
    var all = Futures.all(IntStream.range(0, shards.shards()).mapToObj(n -> lifecycle(shards, n)));
    var _ =
        all.thenAccept(lifecycles -> {
          List<Long> openings =
              lifecycles.stream()
                  .flatMap(Optional::stream)
                  .filter(it -> !it.isLoading())
                  .map(ShardLifecycle::openedAt)
                  .toList();
          if (openings.size() < shards.shards()) {
            whenDone.accept(Optional.empty());
          } else if (openings.contains(0L)) { // a shard in memory has restarted empty
            whenDone.accept(present());
          } else {
            List<Long> positions = openings.stream().map(index -> index + 1).toList();
            whenDone.accept(
                Optional.of(new Continuation(ShardGeneration.of(shards.keyspace()), positions)));
          }
        });
  }

  private static CompletableFuture<Optional<ShardLifecycle>> lifecycle(
      ShardRouter shards, int shard) {
    Request query = Router.ownRequest(ShardStatus.QUERY, TIMEOUT);
    return Futures.<Outcome>of(done -> shards.submit(shard, query, done))
        .thenApply(answer -> ShardStatus.in(answer).map(ShardStatus::lifecycle));
  }
}
