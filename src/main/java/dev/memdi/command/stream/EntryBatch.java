package dev.memdi.command.stream;

import dev.memdi.api.ReplyValue;
import dev.memdi.api.SizeEstimate;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries of a reply that the client can continue with its next command. It ends well before
 * the bounds on work and answers, since a refusal would stop a consumer that has fallen behind. It
 * always has room for one entry.
 */
final class EntryBatch {
  static final int MOST_ENTRIES = 10_000;

  private static final long MOST_BYTES = 8 << 20;

  private final List<ReplyValue> entries = new ArrayList<>();
  private long room;
  private long bytesLeft;

  /**
   * @param count the client's bound, which is positive
   * @param shares the number of batches in the reply
   */
  EntryBatch(long count, int shares) {
    this.room = Math.clamp(MOST_ENTRIES / shares, 1, count);
    this.bytesLeft = Math.max(1, MOST_BYTES / shares);
  }

  /** The number of entries that may still be added. */
  long room() {
    return bytesLeft > 0 ? room : 0;
  }

  void add(ReplyValue entry) {
    entries.add(entry);
    charge(1, SizeEstimate.of(entry));
  }

  /** Counts what was read and is not in this batch. */
  void charge(int count, long bytes) {
    room -= count;
    bytesLeft -= bytes;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  ReplyValue reply() {
    return ReplyValue.array(entries);
  }
}
