package dev.memdi.coordination;

import dev.memdi.table.layered.FetchedRows;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the runs of a batch do about rows that must be fetched.
 *
 * <p>A short run goes on as if they were absent, and is repeated. So one round trip brings the rows
 * of all its requests. A long run would take quadratic time in that way. So it pauses at each
 * missed row, in a {@link Coroutine}.
 */
final class MissedRows implements FetchedRows.Waiter {
  private static final int MOST_REPEATS = 8;

  private final CoordinatorHost host;
  private volatile @Nullable Coroutine coroutine;
  private volatile boolean abandoned;
  private @Nullable Runnable run; // null between runs, and on the event loop
  private long startMillis;
  private boolean alone;
  private boolean skipped; // the present run has gone on without a row
  private int repeats;
  private boolean pauses;

  MissedRows(CoordinatorHost host) {
    this.host = host;
  }

  /** The batch has fetched rows for a new run. */
  void repeated() {
    pauses |= ++repeats >= MOST_REPEATS;
  }

  /** Only a batch that has fetched before pays for a coroutine. */
  void begin(Runnable next, int requests) {
    run = next;
    startMillis = host.millis();
    alone = requests == 1;
    skipped = false;
    if (repeats > 0) {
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
      // It lacks rows, so its result is of no use.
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
    return host.millis() - startMillis > CoordinatorLimits.LONGEST_RUN_MILLIS;
  }
}
