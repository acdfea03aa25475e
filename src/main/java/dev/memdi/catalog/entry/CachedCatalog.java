package dev.memdi.catalog.entry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** This node's cached catalog, and the commands that wait for a later one. Thread-safe. */
public final class CachedCatalog implements Supplier<ClusterCatalog> {
  private record Waiting(long revision, CompletableFuture<Void> done) {}

  private final List<Waiting> waiting = new ArrayList<>();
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
    List<Waiting> reached;
    synchronized (this) {
      latest = catalog;
      reached = waiting.stream().filter(each -> each.revision < catalog.epoch()).toList();
    }
    reached.forEach(each -> each.done.complete(null)); // runs callbacks, so outside the lock
  }

  /** Completes when the cached catalog includes that revision, or after the timeout. */
  public synchronized CompletionStage<Void> await(long revision, Duration timeout) {
    if (revision < latest.epoch()) {
      return CompletableFuture.completedFuture(null);
    }
    Waiting added = new Waiting(revision, new CompletableFuture<>());
    waiting.add(added);
    CompletableFuture.delayedExecutor(
            timeout.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
        .execute(() -> added.done.complete(null));
    return added.done.thenRun(() -> forget(added));
  }

  private synchronized void forget(Waiting over) {
    waiting.remove(over);
  }
}
