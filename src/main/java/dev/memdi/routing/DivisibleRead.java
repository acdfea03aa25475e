package dev.memdi.routing;

import dev.memdi.api.Outcome;
import java.util.function.Consumer;

/**
 * Receives the outcome of a read that belongs to several commands. If the answer is large, such a
 * read does not wait for {@link ClientMemory}. It is refused as too large, and its sender asks for
 * the parts in turn.
 */
public interface DivisibleRead extends Consumer<Outcome> {
  default boolean isDivisible() {
    return true;
  }

  static boolean is(Consumer<Outcome> whenDone) {
    return whenDone instanceof DivisibleRead read && read.isDivisible();
  }
}
