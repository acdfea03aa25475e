package dev.memdi.search.aggregate;

import dev.memdi.search.SearchException;
import dev.memdi.search.shard.IndexAnswer;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** Bounds the memory and the time of one aggregation. */
public final class AggregateBudget {
  private static final int STEPS_PER_CLOCK_READ = 64;

  private final long maxBytes;
  private final LongPredicate account;
  private final BooleanSupplier isLate;
  private long bytes;
  private long rowBytes;
  private int steps;

  /** {@code account} counts a change of its bytes, and returns whether the node can afford it. */
  public AggregateBudget(long maxBytes, LongPredicate account, BooleanSupplier isLate) {
    this.account = account;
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

  long bytes() {
    return bytes;
  }

  void claim(long more) {
    bytes += more;
    boolean isPaid = account.test(more);
    if (bytes > maxBytes) {
      throw new SearchException(
          "The aggregation needs more than "
              + maxBytes
              + " bytes: narrow its query, add a LIMIT, or raise memdi.limits.command-memory");
    }
    if (!isPaid) {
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
    var _ = account.test(-fewer);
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
