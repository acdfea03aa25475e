package dev.memdi.catalog.entry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** This node's latest copy of the catalog, and who waits for a later one. Thread-safe. */
public final class CachedCatalog implements Supplier<ClusterCatalog> {
  private record Waiting(long revision, Runnable whenCopied) {}

  private final List<Waiting> waiting = new ArrayList<>();
  private ClusterCatalog latest;

  public CachedCatalog(ClusterCatalog first) {
    this.latest = first;
  }

  @Override
  public synchronized ClusterCatalog get() {
    return latest;
  }

  /** The whole node knows of a later copy. */
  public void changed(ClusterCatalog catalog) {
    List<Waiting> over = new ArrayList<>();
    synchronized (this) {
      latest = catalog;
      for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
        Waiting next = each.next();
        if (next.revision() < catalog.epoch()) {
          each.remove();
          over.add(next);
        }
      }
    }
    over.forEach(each -> each.whenCopied().run());
  }

  /** Runs {@code whenCopied} when the copy has that revision, or after the patience. */
  public void await(long revision, Duration patience, Runnable whenCopied) {
    Waiting added = new Waiting(revision, whenCopied);
    boolean hasIt;
    synchronized (this) {
      hasIt = revision < latest.epoch();
      if (!hasIt) {
        waiting.add(added);
      }
    }
    if (hasIt) {
      whenCopied.run();
    } else {
      CompletableFuture.delayedExecutor(patience.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> giveUp(added));
    }
  }

  private void giveUp(Waiting late) {
    boolean waits;
    synchronized (this) {
      waits = waiting.remove(late);
    }
    if (waits) {
      late.whenCopied().run();
    }
  }
}
