package dev.memdi.coordination;

import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;

/**
 * Bounds the commit of a batch while it is built. It must fit in a message, and its copies in the
 * heap: the coordinator, two logs and two stores hold some at the same time.
 */
final class CommitSize {
  /** A node with a heap of 256 MiB runs out from about five. Disks and remoting take more. */
  private static final int COPIES = 8;

  /** Ends the work on a commit. */
  static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;

    private Exceeded(Refusal refusal) {
      super(null, null, false, false);
      this.refusal = refusal;
    }

    Refusal refusal() {
      return refusal;
    }
  }

  private final long message;
  private final long heap;
  private long bytes;

  /**
   * @param freeBytes the unused memory for data, which the copies may take for a moment
   */
  CommitSize(CoordinatorLimits limits, WriteBounds bounds, long freeBytes) {
    this.message = limits.messageBytes(bounds);
    this.heap = bounds.allowsLargeData() ? bounds.memory() + freeBytes : Long.MAX_VALUE;
  }

  /** Counts a part of the commit. */
  void add(long part) {
    bytes += part;
    check(bytes);
  }

  void check(long size) {
    if (size > message) {
      throw new Exceeded(new Refusal.TooLarge("the transaction", size, message));
    }
    if (size > heap / COPIES) {
      throw new Exceeded(new Refusal.TooLarge(Refusal.TooLarge.MEMORY, COPIES * size, heap));
    }
  }
}
