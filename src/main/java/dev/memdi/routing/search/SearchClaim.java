package dev.memdi.routing.search;

import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Pays for the searches of one command or transaction: their requests, their rows, and their
 * results for as long as it holds them. They run one after another, and share one place in the
 * queue. So the command that has the turn never waits for itself. Thread-safe.
 */
public final class SearchClaim {
  private final Reservation paid;
  private long bytes;
  private boolean closed;

  public SearchClaim(MemoryAccount account) {
    this.paid = account.reserve(Use.SEARCHES);
  }

  /** Adds memory if it is free. If not, the search must drop its data and {@link #await} it. */
  synchronized boolean tryAdd(long more) {
    boolean fits = closed || bytes + more <= ClientMemory.SMALL || paid.tryGrowTo(bytes + more);
    bytes += fits ? more : 0;
    return fits;
  }

  /** Completes on the worker when {@link #tryAdd} will succeed for that many bytes. */
  public synchronized CompletableFuture<Void> await(long more, Executor worker) {
    CompletableFuture<Void> granted = new CompletableFuture<>();
    Runnable resume = () -> worker.execute(() -> granted.complete(null));
    if (closed || paid.growOrWait(bytes + more, resume)) {
      resume.run();
    }
    return granted;
  }

  /** Returns whether it was still waiting. */
  boolean stopWaiting() {
    return paid.stopWaiting();
  }

  /**
   * Counts memory that can't wait, or frees it. Returns false if others have taken far too much.
   */
  public synchronized boolean add(long more) {
    bytes += more;
    boolean isSmall = closed || bytes <= ClientMemory.SMALL;
    paid.set(isSmall ? 0 : bytes);
    return more <= 0 || isSmall || !paid.child().refusesOverdraft(paid);
  }

  /** Keeps its memory, but lets another search have the turn. */
  public void endTurn() {
    paid.child().endTurn(paid);
  }

  /** The command has its reply. */
  public synchronized void close() {
    closed = true;
    paid.close();
  }
}
