package dev.memdi.api.codec;

import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import java.util.Optional;

/** The heap that a large message takes while it is encoded, sent and decoded. */
public final class MessageCopies {
  /** The copies of a large message that a node holds at once. */
  public static final int AT_ONCE = 5;

  /** These copies, and the leftovers of earlier messages. */
  public static final int COUNT = 8;

  /** A coordinator also holds the request, its effects and its messages to each shard. */
  private static final int COORDINATED = 10;

  /** The largest value of memdi 0.2 with its key. */
  private static final long EARLIER_VALUE = 17 << 20;

  private MessageCopies() {}

  /**
   * The copies that count for a large write. None count for one value that memdi 0.2 could store,
   * so that a restore can always write it.
   *
   * @param oversized whether it is larger than a request of that release.
   */
  public static int of(Operation.Write write, long bytes, boolean oversized) {
    if (write instanceof Operation.Exec) {
      return COORDINATED;
    } else if (oversized || hasCommand(write)) {
      return COUNT;
    }
    return bytes > EARLIER_VALUE ? AT_ONCE : 0;
  }

  /** A command's function makes further copies: a sorted set stores each member twice. */
  private static boolean hasCommand(Operation.Write write) {
    return write instanceof Operation.Steps all
        && all.steps().stream().anyMatch(Step.Call.class::isInstance);
  }

  /**
   * Refuses a large write or commit whose copies would fill the heap. It depends on the node, so
   * only its sender may ask.
   *
   * @param freeBytes the unused memory for data, which the copies may take for a moment
   */
  public static Optional<Refusal> refusal(WriteBounds bounds, long bytes, long freeBytes) {
    return refusal(bounds, bytes, freeBytes, COUNT);
  }

  /** Like {@link #refusal(WriteBounds, long, long)}, for that number of copies. */
  public static Optional<Refusal> refusal(
      WriteBounds bounds, long bytes, long freeBytes, int copies) {
    long heap = bounds.memory() + freeBytes;
    return bounds.allowsLargeData() && copies * bytes > heap
        ? Optional.of(new Refusal.TooLarge(Refusal.TooLarge.MEMORY, copies * bytes, heap))
        : Optional.empty();
  }
}
