package dev.memdi.routing;

import dev.memdi.api.Outcome;
import java.util.function.Consumer;

/**
 * Receives the outcome of a write of a restore or an import. What could be stored must be
 * restorable, so the write is judged only by its size, and not by the kind of its data.
 */
public record Restoring(Consumer<Outcome> whenDone) implements Consumer<Outcome> {
  @Override
  public void accept(Outcome outcome) {
    whenDone.accept(outcome);
  }
}
