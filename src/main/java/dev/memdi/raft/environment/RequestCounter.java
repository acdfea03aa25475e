package dev.memdi.raft.environment;

import dev.memdi.api.Operation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Counts the requests that a replica gets. The replicator counts; any thread reads. */
public final class RequestCounter {
  private final LongSupplier directReads;
  private final AtomicLong count = new AtomicLong();

  /**
   * @param directReads the number of reads that were answered without the actors
   */
  public RequestCounter(LongSupplier directReads) {
    this.directReads = directReads;
  }

  public void add(long requests) {
    count.lazySet(count.getPlain() + requests); // there is one writer
  }

  /**
   * How many requests a read counts for. An edge puts those of a pipeline together, but not if it
   * can answer them itself.
   */
  public static int weight(Operation.Read read) {
    return switch (read) {
      case Operation.GetMany many -> many.keys().size();
      case Operation.ReadEach each -> each.reads().size();
      default -> 1;
    };
  }

  /** All requests so far. */
  public long total() {
    return count.get() + directReads.getAsLong();
  }
}
