package dev.memdi.routing;

import dev.memdi.api.Outcome;
import java.util.function.Consumer;

/**
 * Receives the outcome of a request that no later request of its client can overtake. If its answer
 * is large, such a request may wait for {@link ClientMemory} even if it writes.
 *
 * @param divisible whether the sender would rather send fewer commands at a time. A request with a
 *     large answer is then refused, and does not wait.
 */
public record PacedCallback(boolean divisible, Consumer<Outcome> whenDone)
    implements Consumer<Outcome> {

  /** The callback of a read that serves a request with a reservation, and must not wait for it. */
  public interface Exempt extends Consumer<Outcome> {}

  public static PacedCallback of(Consumer<Outcome> whenDone) {
    return new PacedCallback(false, whenDone);
  }

  /** Returns a callback that stands in for {@code original}, and is treated like it. */
  public static Consumer<Outcome> like(Consumer<Outcome> original, Consumer<Outcome> wrapper) {
    if (original instanceof Restoring) {
      return new Restoring(wrapper);
    }
    Consumer<Outcome> own = Abandonable.like(original, wrapper);
    return original instanceof PacedCallback paced ? new PacedCallback(paced.divisible, own) : own;
  }

  public static boolean isDivisible(Consumer<Outcome> whenDone) {
    return whenDone instanceof PacedCallback paced && paced.divisible;
  }

  @Override
  public void accept(Outcome outcome) {
    whenDone.accept(outcome);
  }
}
