package dev.memdi.search.index;

import dev.memdi.search.SearchException;
import dev.memdi.search.shard.IndexAnswer;
import java.util.function.BooleanSupplier;

/** Ends a query that takes too long or needs too much memory. */
final class QueryBudget {
  private static final int STEPS_PER_CHECK = 4096;

  private final long maxBytes;
  private final BooleanSupplier isLate;
  private long bytes;
  private long segmentBytes;
  private long steps;
  private long nextCheck = STEPS_PER_CHECK;

  QueryBudget(long maxBytes, BooleanSupplier isLate) {
    this.maxBytes = maxBytes;
    this.isLate = isLate;
  }

  long maxBytes() {
    return maxBytes;
  }

  long steps() {
    return steps;
  }

  /** Counts work, in steps like the reading of one posting. */
  void spend(long work) {
    steps += work;
    if (steps >= nextCheck) {
      nextCheck = steps + STEPS_PER_CHECK;
      if (isLate.getAsBoolean()) {
        throw new SearchException(IndexAnswer.Failure.TIMEOUT.line());
      }
    }
  }

  /** Counts memory until the query ends. A negative amount returns memory. */
  void reserve(long amount) {
    bytes += amount;
    if (bytes + segmentBytes > maxBytes) {
      String remedy =
          segmentBytes > bytes ? "use fewer or more specific words" : "narrow it, lower its LIMIT";
      throw new SearchException(
          "The query needs more than %s bytes of memory in a shard: %s, or raise %s"
              .formatted(maxBytes, remedy, "memdi.limits.message and memdi.limits.command-memory"));
    }
  }

  /** Counts memory until {@link #endSegment}. */
  void reserveForSegment(long amount) {
    segmentBytes += amount;
    reserve(0);
  }

  void endSegment() {
    segmentBytes = 0;
  }

  /** Whether that much more would fill over half of the memory. */
  boolean isTight(long amount) {
    return bytes + amount > (maxBytes - segmentBytes) / 2;
  }
}
