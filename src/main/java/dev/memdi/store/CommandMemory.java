package dev.memdi.store;

import dev.memdi.api.ElementQuery;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.WriteBounds;
import dev.memdi.table.ElementReader;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a command uses, for {@code memdi.limits.command-memory}. The estimates
 * depend only on the data, and not on the JVM or the storage engine. Replicas refuse writes by them
 * when they replay a log, so a release must never change them.
 */
final class CommandMemory {
  /** An element that was read, without its bytes. */
  static final int READ = 64;

  /** An element of a result, with a name and a value, without their bytes. */
  static final int RESULT = 112;

  /** The record that undoes the change of an element, without its bytes. */
  static final int CHANGED_ELEMENT = 64;

  /** An element of a collection that the same step has created, without its bytes. */
  static final int NEW_ELEMENT = 32;

  /** A changed key with its undo record and its event, without its bytes. */
  static final int CHANGED_KEY = 160;

  // A command is large above these bytes and this part of its limit. They decide no result.
  private static final long LARGE = 4 << 20;
  private static final int LARGE_PART = 16;

  // Without a reservation, a write may use between these parts of its limit, and a multiple of its
  // size.
  private static final int MAX_UNRESERVED = 64;
  private static final int MIN_UNRESERVED = 2048;
  private static final int PER_LOGGED_BYTE = 64;
  private static final int PART_FOR_RESERVATION = 16;

  private CommandMemory() {}

  /**
   * The allowance that lets a write use all its memory. By default, a node can reserve that much
   * for only one write at a time. So a leader sees what each has added before it judges the next.
   */
  static long reservation(WriteBounds bounds) {
    return Math.min(bounds.memory() / PART_FOR_RESERVATION, bounds.operation());
  }

  /**
   * The memory for a write without a reservation. A node gives a smaller allowance the more writes
   * wait, so these can't fill the heap together. One that brings its data is not sent twice.
   */
  static long withoutReservation(WriteBounds bounds, long allowance, int loggedBytes) {
    long limit = bounds.memory();
    return Math.clamp(2 * allowance, limit / MIN_UNRESERVED, limit / MAX_UNRESERVED)
        + (long) PER_LOGGED_BYTE * loggedBytes;
  }

  /** The product, or a size above all limits. */
  static long of(long count, long bytesEach) {
    return (long) Math.min((double) count * bytesEach, Long.MAX_VALUE / 4.0);
  }

  /** Returns null once a command may use that much. Large commands take turns. */
  static Refusal.@Nullable TooLarge claim(long needed, long limit, LoopBudget budget) {
    if (needed > limit) {
      return RefusalKind.LARGE_MEMORY.tooLarge(needed, limit);
    }
    if (needed > LARGE && needed > limit / LARGE_PART) {
      budget.awaitTurn();
    }
    return null;
  }

  /** No claim fails for elements of this weight: each weighs over a third of a {@link #RESULT}. */
  static long uncounted(long limit) {
    return Math.min(limit / 3, 4096);
  }

  /** The memory for the answer to a query. The limit on answers bounds its names and values. */
  static long of(ElementQuery query, ElementReader collection) {
    return switch (query) {
      case ElementQuery.All _ -> of(collection.count(), RESULT);
      case ElementQuery.Sample sample ->
          of(
              sample.distinct() && sample.count() > 1
                  ? Math.min(sample.count(), collection.count())
                  : sample.count(),
              RESULT);
      case ElementQuery.Named _, ElementQuery.Page _, ElementQuery.Size _, ElementQuery.Memory _ ->
          0;
    };
  }
}
