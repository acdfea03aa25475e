package dev.memdi.memory;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one thing takes from a {@link ChildAccount}. Whoever holds the thing holds its
 * reservation, and closes it. The queue, the turn and refusals are the child's. Thread-safe.
 */
public final class Reservation {
  // The child's lock guards these. A ticket keeps its place in the queue until the work has ended.
  volatile long ticket;
  long wanted;
  volatile @Nullable Runnable whenGranted;

  private final ChildAccount child;
  private final AtomicLong bytes = new AtomicLong();

  Reservation(ChildAccount child) {
    this.child = child;
  }

  public ChildAccount child() {
    return child;
  }

  public long bytes() {
    return bytes.get();
  }

  /** Sets its size whatever the limit, for memory that is already in use. */
  public void set(long size) {
    if (size != bytes()) {
      long more = size - bytes.getAndSet(size);
      child.resized(this);
      child.add(more);
    }
  }

  /** Returns by how much it has grown, which the child must add. */
  long raiseTo(long size) {
    long more = Math.max(0, size - bytes.getAndAccumulate(size, Math::max));
    child.resized(this);
    return more;
  }

  /** Grows to at least that size, if the child has free memory or this can have the turn. */
  public boolean tryGrowTo(long size) {
    long more = size - bytes();
    boolean fits = more <= 0 || hasTurn() || child.fits(more) || child.takeTurn(this);
    if (fits && more > 0) {
      child.add(raiseTo(size));
    }
    return fits;
  }

  /**
   * Like {@link #tryGrowTo}, but otherwise waits in the child's queue.
   *
   * @param whenGranted runs later under the child's lock, so it may only schedule its work
   */
  public boolean growOrWait(long size, Runnable whenGranted) {
    return tryGrowTo(size) || child.enqueue(this, size, whenGranted);
  }

  boolean hasTurn() {
    return equals(child.turn);
  }

  boolean isWaiting() {
    return whenGranted != null;
  }

  /** Leaves the queue. Returns false if it was not waiting. */
  public boolean stopWaiting() {
    return isWaiting() && child.leave(this);
  }

  /** Frees all its memory. It can be used again. */
  public void close() {
    var _ = stopWaiting(); // first, so that no grant follows
    set(0);
    child.endTurn(this); // last, so that the next turn does not begin beside this memory
  }
}
