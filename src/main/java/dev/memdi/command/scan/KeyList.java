package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import java.util.List;

/** Collects keys for a reply, up to its maximum size. */
public final class KeyList {
  private static final int GROWTH = 16;

  private final PackedReplies keys = new PackedReplies();
  private final long limit;

  public KeyList(long limit) {
    this.limit = limit;
  }

  /** Adds a key; returns false if the reply is then too large. */
  public boolean add(Bytes key) {
    return keys.addBulk(key.array(), 0, key.length()) && fits();
  }

  boolean addAll(List<ReplyValue> items) {
    return keys.addFrom(items, 0, 1).estimate() <= limit;
  }

  public boolean fits() {
    return keys.estimate() <= limit;
  }

  /**
   * Runs {@code next} if this list is paid for. Otherwise the command gets more memory and runs
   * {@code again} without the list, since waiting lists would fill the heap.
   */
  void whenPaid(KeyPages pages, Runnable next, Runnable again) {
    if (keys.estimate() <= pages.reservedBytes()) {
      next.run();
    } else {
      pages.reserve(Math.min(GROWTH * keys.estimate(), limit), again);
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
    Refusal refusal = new Refusal.TooLarge("the answer", keys.estimate(), limit);
    return new ReplyValue.Failure(CommandException.line(refusal) + ": " + advice);
  }
}
