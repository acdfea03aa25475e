package dev.memdi.command.stream;

import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.SizeEstimate;
import dev.memdi.command.Keys;
import java.util.List;

/**
 * The entries of a reply, up to the client's count. Under the limits of memdi 0.2, it ends well
 * before the bounds on work and answers, and always has space for one entry.
 */
final class EntryBatch {
  private static final int OLD_ENTRIES = 10_000;

  private static final long OLD_BYTES = 8 << 20;

  private final List<ReplyValue> entries = new PackedList<>();
  private long remaining;
  private long bytesLeft;

  /**
   * @param count the client's bound, which is positive
   * @param shares the number of batches in the reply
   */
  EntryBatch(Keys keys, long count, int shares) {
    this.remaining = keys.allowsLargeData() ? count : Math.clamp(OLD_ENTRIES / shares, 1, count);
    this.bytesLeft = keys.allowsLargeData() ? Long.MAX_VALUE : Math.max(1, OLD_BYTES / shares);
  }

  /** The number of entries that may still be added. */
  long room() {
    return bytesLeft > 0 ? remaining : 0;
  }

  void add(ReplyValue entry) {
    entries.add(entry);
    charge(1, SizeEstimate.of(entry));
  }

  /** Counts what was read and is not in this batch. */
  void charge(int count, long bytes) {
    remaining -= count;
    bytesLeft -= bytes;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  ReplyValue reply() {
    return ReplyValue.array(entries);
  }
}
