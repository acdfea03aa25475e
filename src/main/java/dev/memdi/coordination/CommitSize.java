package dev.memdi.coordination;

import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.MessageCopies;
import java.util.Optional;
import java.util.function.LongSupplier;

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

  /** The message and its entry, their two decoded forms, the values, and their cells. */
  private static final int COPIES = 6;

  private final long message;
  private final long alwaysFits;
  private final LongSupplier affordable;
  private final long alwaysAllowed;
  private final WriteBounds bounds;
  private final long freeBytes;
  private long bytes;

  /** {@code affordable} tells how much of the heap other clients leave at the moment. */
  CommitSize(
      CoordinatorLimits limits, WriteBounds bounds, long freeBytes, LongSupplier affordable) {
    this.affordable = affordable;
    this.alwaysFits = 2 * limits.batchBytes(); // small requests can fill a batch together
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
    long heap = size > alwaysFits ? affordable.getAsLong() : Long.MAX_VALUE;
    // An idle node has over a fifth more than the limit, which must do for a value of memdi 0.2.
    long copies =
        Math.clamp(bounds.memory() + bounds.memory() / 5, (COPIES - 1) * size, COPIES * size);
    if (copies > heap) { // not Busy: edges would retry it, and keep the memory that it lacks
      throw new Exceeded(RefusalKind.LARGE_MEMORY.tooLarge(copies, Math.max(0, heap)));
    }
  }
}
