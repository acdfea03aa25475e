package dev.memdi.routing.memory;

import dev.memdi.api.Refusal;
import dev.memdi.api.codec.MessageCopies;
import java.util.function.LongSupplier;

/**
 * Limits the large writes that a node has in flight to all shards together. The limit of each
 * shard's queue does not bound their sum. Thread-safe.
 */
public final class WriteBudget {
  public static final Refusal FULL = new Refusal.Busy("this node's memory for large writes");

  /** A write that waits for its commit is in the heap as a request and as a log entry. */
  private static final int WAITING_COPIES = 2;

  private final LongSupplier capacity;
  private long inFlight;

  /** {@code capacity} returns the heap for all requests and the copies of a large one. */
  public WriteBudget(LongSupplier capacity) {
    this.capacity = capacity;
  }

  /** Counts a write if it fits. A sole write always does: {@link MessageCopies} checks its size. */
  public synchronized boolean tryAcquire(long bytes) {
    long free = capacity.getAsLong();
    boolean fits =
        inFlight <= free / 16 || WAITING_COPIES * inFlight + MessageCopies.AT_ONCE * bytes <= free;
    inFlight += fits ? bytes : 0;
    return fits;
  }

  public synchronized void release(long bytes) {
    inFlight -= bytes;
  }

  long capacity() {
    return capacity.getAsLong();
  }

  synchronized long inFlight() {
    return inFlight;
  }

  /** Estimates the peak heap of the writes in flight, which do not all peak at once. */
  synchronized long copies() {
    return Math.min(MessageCopies.AT_ONCE * inFlight, capacity() * 3 / 4);
  }
}
