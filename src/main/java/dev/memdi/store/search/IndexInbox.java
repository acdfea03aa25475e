package dev.memdi.store.search;

import org.jspecify.annotations.Nullable;

/**
 * Passes updates from a store to an indexer. It merges those that wait, so a slow indexer retains
 * one view here and not a queue of them. Thread-safe.
 */
final class IndexInbox {
  private @Nullable IndexUpdate posted;
  private Runnable alarm = () -> {};
  private boolean woken;
  private volatile boolean closed;

  synchronized void wakeBy(Runnable message) {
    alarm = message;
    woken = false;
  }

  synchronized void post(IndexUpdate update) {
    posted = IndexUpdate.merge(posted, update);
    wake();
  }

  /** Makes the indexer call {@link #take} soon. */
  synchronized void wake() {
    if (!woken && !closed) {
      woken = true;
      alarm.run();
    }
  }

  synchronized @Nullable IndexUpdate take() {
    IndexUpdate taken = posted;
    posted = null;
    woken = false;
    return taken;
  }

  /** Interrupts a running search. */
  void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }
}
