package dev.memdi.api.codec;

import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;
import java.util.Optional;

/** The heap that a large message takes while it is encoded, sent and decoded. */
public final class MessageCopies {
  /** A node holds about five copies of a large message at once, and leftovers of earlier ones. */
  public static final int COUNT = 8;

  private MessageCopies() {}

  /**
   * Refuses a large write or commit whose copies would fill the heap. It depends on the node, so
   * only its sender may ask.
   *
   * @param freeBytes the unused memory for data, which the copies may take for a moment
   */
  public static Optional<Refusal> refusal(WriteBounds bounds, long bytes, long freeBytes) {
    long heap = bounds.memory() + freeBytes;
    return bounds.allowsLargeData() && bytes > heap / COUNT
        ? Optional.of(new Refusal.TooLarge(Refusal.TooLarge.MEMORY, COUNT * bytes, heap))
        : Optional.empty();
  }
}
