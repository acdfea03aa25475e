package dev.memdi.coordination;

import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.MessageCopies;
import java.util.Optional;

/**
 * Bounds the commit of a batch while it is built. It must fit in a message, and its copies in the
 * heap: the coordinator, two logs and two stores hold some at the same time.
 */
final class CommitSize {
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
  private final long alwaysAllowed;
  private final WriteBounds bounds;
  private final long freeBytes;
  private long bytes;

  CommitSize(CoordinatorLimits limits, WriteBounds bounds, long freeBytes) {
    this.message = limits.messageBytes(bounds);
    // the largest value of memdi 0.2, which is also more than the answers of the batch before
    this.alwaysAllowed = (limits.operationBytes() + limits.batchBytes()) / 2;
    this.bounds = bounds;
    this.freeBytes = freeBytes;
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
    Optional<Refusal> refusal = MessageCopies.refusal(bounds, size, freeBytes, MessageCopies.COUNT);
    if (size > alwaysAllowed && refusal.isPresent()) {
      throw new Exceeded(refusal.get());
    }
  }
}
