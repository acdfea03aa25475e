package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedList;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import java.util.List;

/** Collects keys for a reply, up to its maximum size. */
public final class KeyList {
  private static final int OVERHEAD = 16;
  private static final int GROWTH = 16;

  private final List<ReplyValue> keys = new PackedList<>();
  private final long limit;
  private long bytes;

  public KeyList(long limit) {
    this.limit = limit;
  }

  /** Adds a key; returns false if the reply is then too large. */
  public boolean add(Bytes key) {
    bytes += key.length() + OVERHEAD;
    keys.add(ReplyValue.bulk(key));
    return fits();
  }

  public boolean fits() {
    return bytes <= limit;
  }

  /**
   * Runs {@code next} if this list is paid for. Otherwise the command gets more memory and runs
   * {@code again} without the list, since waiting lists would fill the heap.
   */
  void whenPaid(KeyPages pages, Runnable next, Runnable again) {
    if (bytes <= pages.reservedBytes()) {
      next.run();
    } else {
      pages.reserve(Math.min(GROWTH * bytes, limit), again);
    }
  }

  public int size() {
    return keys.size();
  }

  public ReplyValue reply() {
    return ReplyValue.array(keys);
  }

  /** The error reply if the keys did not fit. */
  public ReplyValue tooLarge(String advice) {
    Refusal refusal = new Refusal.TooLarge("the answer", bytes, limit);
    return new ReplyValue.Failure(CommandException.line(refusal) + ": " + advice);
  }
}
