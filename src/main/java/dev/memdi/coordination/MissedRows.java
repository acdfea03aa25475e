package dev.memdi.coordination;

import dev.memdi.table.layered.FetchedRows;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a run restarts or suspends when it reads a row that must be fetched.
 *
 * <p>A short run continues as if the row were absent, and restarts after the fetch. So one round
 * trip fetches the rows of all its requests. For a long run, restarts would take quadratic time. So
 * it suspends at each missed row, in a {@link Coroutine}.
 */
final class MissedRows implements FetchedRows.Waiter {
  private static final int MAX_RESTARTS = 8;

  private final CoordinatorHost host;
  private volatile @Nullable Coroutine coroutine;
  private volatile boolean abandoned;
  private @Nullable Runnable run; // null between runs, and on the event loop
  private long startMillis;
  private boolean alone;
  private boolean skipped; // the current run has treated a missed row as absent
  private int restarts;
  private boolean pauses;

  MissedRows(CoordinatorHost host) {
    this.host = host;
  }

  /** Counts a restart after a fetch. */
  void restarted() {
    pauses |= ++restarts >= MAX_RESTARTS;
  }

  /**
   * Sets up a run. A coroutine costs a thread, so only a batch that has fetched before gets one.
   */
  void begin(Runnable next, int requests) {
    run = next;
    startMillis = host.millis();
    alone = requests == 1;
    skipped = false;
    if (restarts > 0) {
      Coroutine own = new Coroutine(host.coroutineThreads(), next);
      coroutine = own;
      if (abandoned) {
        own.cancel();
      }
    }
  }

  /** Continues the run. Returns false if it has paused, and waits for rows. */
  boolean advance() {
    Coroutine own = coroutine;
    try {
      if (own != null && !own.resume()) {
        return false;
      }
      if (own == null && run != null) {
        run.run();
      }
    } catch (Coroutine.Cancelled e) {
      // The run missed rows, so the caller discards it.
    }
    pauses |= skipped && isLong();
    coroutine = null;
    run = null;
    return true;
  }

  /** Frees the thread of a paused run. Any thread may call it. */
  void abandon() {
    abandoned = true;
    Coroutine own = coroutine;
    if (own != null) {
      own.cancel();
    }
  }

  boolean isAbandoned() {
    return abandoned;
  }

  @Override
  public boolean awaitRows(boolean inScan) {
    if (run == null) {
      return false;
    }
    pauses |= (inScan && alone) || isLong();
    Coroutine own = coroutine;
    if (!pauses) {
      skipped = true;
      return false;
    }
    if (skipped || own == null) {
      throw new Coroutine.Cancelled();
    }
    host.worksLong();
    own.pause();
    return true;
  }

  private boolean isLong() {
    return host.millis() - startMillis > CoordinatorLimits.MAX_RUN_MILLIS;
  }
}
