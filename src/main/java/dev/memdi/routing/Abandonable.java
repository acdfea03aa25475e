package dev.memdi.routing;

import dev.memdi.api.Outcome;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Receives the outcome of a request whose client may leave while a pause holds the request. It is
 * then refused with {@link dev.memdi.api.codec.Freeze#PAUSED}, and does not run after the pause.
 *
 * @param givesUp is asked only during a pause, on any thread
 */
public record Abandonable(BooleanSupplier givesUp, Consumer<Outcome> whenDone)
    implements Consumer<Outcome> {
  static boolean isAbandoned(Consumer<Outcome> callback) {
    return unpaced(callback) instanceof Abandonable own && own.givesUp.getAsBoolean();
  }

  /** Returns a callback that stands in for {@code original}, and is abandoned with it. */
  static Consumer<Outcome> like(Consumer<Outcome> original, Consumer<Outcome> wrapper) {
    return unpaced(original) instanceof Abandonable own
        ? new Abandonable(own.givesUp, wrapper)
        : wrapper;
  }

  private static Consumer<Outcome> unpaced(Consumer<Outcome> callback) {
    return callback instanceof PacedCallback paced ? paced.whenDone() : callback;
  }

  @Override
  public void accept(Outcome outcome) {
    whenDone.accept(outcome);
  }
}
