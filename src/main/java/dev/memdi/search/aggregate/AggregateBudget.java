package dev.memdi.search.aggregate;

import dev.memdi.search.SearchException;
import dev.memdi.search.shard.IndexAnswer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Bounds the memory and the time of one aggregation. */
public final class AggregateBudget {
  private static final int STEPS_PER_CLOCK_READ = 64;

  /** An aggregation may always use this much, whatever others do. */
  private static final int GUARANTEED_BYTES = 16 << 10;

  private final long maxBytes;
  private final AtomicLong nodeBytes;
  private final BooleanSupplier isLate;
  private long bytes;
  private long rowBytes;
  private int steps;

  /** {@code maxBytes} also bounds {@code nodeBytes}, the memory of all running aggregations. */
  public AggregateBudget(long maxBytes, AtomicLong nodeBytes, BooleanSupplier isLate) {
    this.nodeBytes = nodeBytes;
    this.maxBytes = maxBytes;
    this.isLate = isLate;
  }

  static long bytes(Datum[] row) {
    long sum = 64;
    for (Datum datum : row) {
      sum += datum.bytes();
    }
    return sum;
  }

  void claim(long more) {
    bytes += more;
    long ofAll = nodeBytes.addAndGet(more);
    if (bytes > maxBytes) {
      throw new SearchException(
          "The aggregation needs more than "
              + maxBytes
              + " bytes: narrow its query, add a LIMIT, or raise memdi.limits.command-memory");
    }
    if (ofAll > maxBytes && bytes > GUARANTEED_BYTES) {
      throw new SearchException("BUSY other aggregations use this node's memory: retry later");
    }
  }

  /** Claims memory for a computed value, until {@link #endRow}. */
  void claimForRow(long more) {
    rowBytes += more;
    claim(more);
  }

  /** A step that keeps the row has claimed its memory again. */
  void endRow() {
    if (rowBytes > 0) {
      release(rowBytes);
      rowBytes = 0;
    }
  }

  /** Whether a page of a cursor should end. */
  boolean isTight() {
    return bytes > maxBytes / 8;
  }

  void release(long fewer) {
    bytes -= fewer;
    nodeBytes.addAndGet(-fewer);
  }

  /** Must follow each aggregation, also a failed one. */
  public void releaseAll() {
    release(bytes);
  }

  void checkTime() {
    if (++steps % STEPS_PER_CLOCK_READ == 0 && isLate.getAsBoolean()) {
      throw new SearchException(IndexAnswer.Failure.TIMEOUT.line());
    }
  }
}
