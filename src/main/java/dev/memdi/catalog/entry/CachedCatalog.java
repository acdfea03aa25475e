package dev.memdi.catalog.entry;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** This node's cached catalog, and the commands that wait for a later one. Thread-safe. */
public final class CachedCatalog implements Supplier<ClusterCatalog> {
  private final Map<CompletableFuture<Void>, Long> awaitedRevisions = new LinkedHashMap<>();
  private ClusterCatalog latest;

  public CachedCatalog(ClusterCatalog first) {
    this.latest = first;
  }

  @Override
  public synchronized ClusterCatalog get() {
    return latest;
  }

  /** Publishes a later catalog, after all parts of this node have applied it. */
  public void changed(ClusterCatalog catalog) {
    List<CompletableFuture<Void>> reached;
    synchronized (this) {
      latest = catalog;
      reached =
          awaitedRevisions.entrySet().stream()
              .filter(waiting -> waiting.getValue() < catalog.epoch())
              .map(Map.Entry::getKey)
              .toList();
    }
    reached.forEach(waiting -> waiting.complete(null)); // runs callbacks, so outside the lock
  }

  /** Completes when the cached catalog includes that revision, or after the timeout. */
  public synchronized CompletionStage<Void> await(long revision, Duration timeout) {
    if (revision < latest.epoch()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> waiting = new CompletableFuture<>();
    awaitedRevisions.put(waiting, revision);
    CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> waiting.complete(null));
    return waiting.thenRun(() -> forget(waiting));
  }

  private synchronized void forget(CompletableFuture<Void> waiting) {
    awaitedRevisions.remove(waiting);
  }
}
