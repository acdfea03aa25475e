package dev.memdi.memory;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one thing takes from a {@link ChildAccount}. Whoever holds the thing holds its
 * reservation, and closes it. Thread-safe.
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

  /** Like {@link #set}, by a difference. */
  public void add(long more) {
    bytes.addAndGet(more);
    child.resized(this);
    child.add(more);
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
    boolean fits = more <= 0 || hasTurn() || child.fits(more) || takeTurn();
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

  /** Whether the others have used up the child. */
  public boolean isCrowdedOut() {
    return child.used() - bytes() >= child.limit();
  }

  /**
   * Whether memory that can't wait must be refused, since others hold far too much. Counts that.
   */
  public boolean isRefused() {
    boolean refused = !hasTurn() && child.isOverdrawnBeside(this);
    if (refused) {
      child.refused();
    }
    return refused;
  }

  /** Returns false if another reservation has the turn, or waits for it. */
  public boolean takeTurn() {
    return child.takeTurn(this);
  }

  public boolean hasTurn() {
    return child.hasTurn(this);
  }

  boolean isWaiting() {
    return whenGranted != null;
  }

  /** Leaves the queue. Returns false if it was not waiting. */
  public boolean stopWaiting() {
    return isWaiting() && child.leave(this);
  }

  /** Keeps its memory, but lets another reservation have the turn. */
  public void endTurn() {
    shrinkAndLeave(bytes());
  }

  /** Frees all its memory. It can be used again. */
  public void close() {
    shrinkAndLeave(0);
  }

  void shrinkAndLeave(long size) {
    var _ = stopWaiting(); // first, so that no grant follows
    set(size);
    if (ticket != 0) {
      var _ = child.leave(this); // last, so that the next turn does not begin beside this memory
    }
  }
}
