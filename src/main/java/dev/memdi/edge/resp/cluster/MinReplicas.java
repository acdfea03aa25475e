package dev.memdi.edge.resp.cluster;

import dev.memdi.routing.Router;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Redis' {@code min-replicas-to-write} on one node. As in Redis, it is checked before a write,
 * against counts that are about a second old. Thread-safe.
 */
public final class MinReplicas {
  private final Supplier<CompletionStage<Map<Integer, Long>>> followers;
  private Map<Integer, Long> counts = Map.of();
  private long required;
  private long asked;
  private long answered;
  private volatile List<Integer> lacking = List.of(); // shards

  /** {@code followers} counts the reachable followers of each shard. */
  public MinReplicas(Supplier<CompletionStage<Map<Integer, Long>>> followers) {
    this.followers = followers;
  }

  /** It is in force after the next {@link #refresh}. */
  public synchronized void require(long replicas) {
    required = replicas;
  }

  /** Counts again if replicas are required. If that fails, the last counts hold. */
  public synchronized CompletionStage<Void> refresh() {
    long number = ++asked;
    CompletionStage<Map<Integer, Long>> found =
        required == 0 ? CompletableFuture.completedFuture(Map.of()) : followers.get();
    Map<Integer, Long> last = counts;
    return found.exceptionally(_ -> last).thenAccept(byShard -> counted(number, byShard));
  }

  private synchronized void counted(long number, Map<Integer, Long> byShard) {
    if (number > answered) {
      answered = number;
      counts = byShard;
      lacking =
          byShard.entrySet().stream()
              .filter(shard -> shard.getValue() < required)
              .map(Map.Entry::getKey)
              .toList();
    }
  }

  /** Whether a shard of the keyspace has too few followers. */
  public boolean refusesWrites(Router router) {
    List<Integer> shards = lacking;
    return !shards.isEmpty()
        && !router.keyspace().isLeaderless()
        && shards.stream().anyMatch(router.keyspace()::holds);
  }
}
