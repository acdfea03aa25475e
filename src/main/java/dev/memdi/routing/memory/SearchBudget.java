package dev.memdi.routing.memory;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * A node's budget for searches that wait for shards: their requests, and the answers so far. One
 * search at a time has the <i>turn</i>, and may exceed it. A search that waits for the turn holds
 * nothing, so there is no deadlock. Thread-safe.
 */
public final class SearchBudget {
  private final LongSupplier limit;
  private final long uncounted;
  private final Queue<Claim> waiting = new ArrayDeque<>();
  private boolean isTurnTaken;
  private long used;

  /** A search of at most {@code uncounted} bytes never waits. */
  public SearchBudget(LongSupplier limit, long uncounted) {
    this.limit = limit;
    this.uncounted = uncounted;
  }

  /** The memory of one search. */
  public final class Claim {
    private final CompletableFuture<Void> turn = new CompletableFuture<>();
    private boolean hasTurn;
    private long held;

    /** Sets its size. If that fails, the search must drop its data and wait for {@link #turn}. */
    public boolean tryHold(long bytes) {
      synchronized (SearchBudget.this) {
        used -= held;
        held = 0;
        if (hasTurn || bytes <= uncounted) {
          return true;
        } else if (used + bytes <= limit.getAsLong()) {
          held = bytes;
          used += bytes;
        } else if (isTurnTaken) {
          waiting.add(this);
          return false;
        } else {
          isTurnTaken = true;
          hasTurn = true;
        }
        return true;
      }
    }

    public CompletableFuture<Void> turn() {
      return turn;
    }

    /** Leaves the queue. Returns false if the search is no longer in it. */
    public boolean stopWaiting() {
      synchronized (SearchBudget.this) {
        return waiting.remove(this);
      }
    }

    /** Ends the search, which must not be waiting. The next one continues on the worker. */
    public void release(Executor worker) {
      synchronized (SearchBudget.this) {
        used -= held;
        if (hasTurn && waiting.isEmpty()) {
          isTurnTaken = false;
        } else if (hasTurn) {
          Claim next = waiting.remove();
          next.hasTurn = true;
          worker.execute(() -> next.turn.complete(null));
        }
      }
    }
  }
}
