package dev.memdi.coordination;

import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.MessageCopies;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Limits the size of a commit while it is built. The commit must fit in a message, and the heap
 * must hold its duplicates: the coordinator, two logs and two stores can have them at once.
 */
final class CommitSize {
  /** Aborts the encoding of a commit that is too large. */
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

  private static final Refusal NO_MEMORY = new Refusal.Busy("this node's memory for large commits");

  private final long message;
  private final long neverBusy;
  private final LongPredicate affords;
  private final long alwaysAllowed;
  private final WriteBounds bounds;
  private final long freeBytes;
  private long bytes;

  /** {@code affords} tells whether other clients leave that much of the heap at the moment. */
  CommitSize(CoordinatorLimits limits, WriteBounds bounds, long freeBytes, LongPredicate affords) {
    this.affords = affords;
    this.neverBusy = 2 * limits.batchBytes(); // small requests can fill a batch together
    this.message = limits.messageBytes(bounds);
    // covers the largest value of memdi 0.2, and the amended answers of the previous batch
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
    if (size > neverBusy && !affords.test(MessageCopies.AT_ONCE * size)) {
      throw new Exceeded(NO_MEMORY);
    }
  }
}
