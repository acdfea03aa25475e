package dev.memdi.api.codec;

import dev.memdi.api.CommandCall;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import java.util.List;
import java.util.Optional;

/** The heap that a large message takes while it is encoded, sent and decoded. */
public final class MessageCopies {
  /** The copies of a large message that a node holds at once. */
  public static final int AT_ONCE = 5;

  /** These copies, and the leftovers of earlier messages. */
  public static final int COUNT = 8;

  /** A leader may hold the values of three nodes at once, besides the copies of one. */
  private static final int CONTENDED_VALUE = AT_ONCE + 2;

  /** A coordinator also holds the request, its effects and its messages to each shard. */
  private static final int COORDINATED = 10;

  /** It may hold such requests of several nodes at once. */
  private static final int COORDINATED_CONTENDED = 16;

  /** The largest value of memdi 0.2 with its key. */
  private static final long EARLIER_VALUE = 17 << 20;

  /**
   * Unlike a string, an element is not stored in pieces. Each snapshot copies it whole, and a
   * sorted set stores it twice.
   */
  private static final int WITH_LARGE_ELEMENT = 16;

  private static final int LARGE_ELEMENT = 1 << 20;

  private MessageCopies() {}

  /**
   * The copies that count for a large write or forwarded read. One value that memdi 0.2 could store
   * counts only under contention, so that a restore can always write it.
   *
   * @param oversized whether it is larger than a request of that release.
   * @param contended whether other nodes may begin such writes at the same time.
   */
  public static int bySize(long bytes, boolean oversized, boolean contended) {
    if (bytes <= EARLIER_VALUE && !oversized) {
      return contended ? CONTENDED_VALUE : 0;
    }
    return oversized || contended ? COUNT : AT_ONCE;
  }

  /** The copies that count for a large write whose execution makes further ones. */
  public static int byKind(Operation.Write write, boolean contended) {
    Operation inner = write instanceof Operation.Exec exec ? exec.steps() : write;
    List<Step> steps = inner instanceof Operation.Steps all ? all.steps() : List.of();
    if (steps.stream().anyMatch(MessageCopies::hasLargeElement)) {
      return WITH_LARGE_ELEMENT;
    } else if (write instanceof Operation.Exec) {
      return contended ? COORDINATED_CONTENDED : COORDINATED;
    }
    return steps.stream().anyMatch(Step.Call.class::isInstance) ? COUNT : 0;
  }

  private static boolean hasLargeElement(Step step) {
    return switch (step) {
      case Step.Call(CommandCall call, boolean writes) ->
          call.words().stream().anyMatch(word -> word.length() > LARGE_ELEMENT);
      case Step.Alter alter when alter.edit() instanceof ElementEdit.Put put ->
          put.elements().stream()
              .anyMatch(it -> it.name().length() + it.value().length() > LARGE_ELEMENT);
      default -> false;
    };
  }

  /**
   * Refuses a large write or commit whose copies would fill the heap. It depends on the node, so
   * only its sender may ask.
   *
   * @param freeBytes the unused memory for data, which the copies may take for a moment
   */
  public static Optional<Refusal> refusal(
      WriteBounds bounds, long bytes, long freeBytes, int copies) {
    long heap = bounds.memory() + freeBytes;
    return bounds.allowsLargeData() && copies * bytes > heap
        ? Optional.of(RefusalKind.LARGE_MEMORY.tooLarge(copies * bytes, heap))
        : Optional.empty();
  }
}
