package dev.memdi.cli.migration;

import dev.memdi.api.Step;

/** Receives the steps of an import. The default methods do nothing, as {@code --check} needs it. */
interface ImportTarget {
  /** Prepares for a source's first key. Deletes what an earlier attempt has written. */
  default void begin() {}

  default void add(Step step) {}

  /** Returns when all steps are committed. */
  default void flush() {}

  /** Whether a read returns any element, after all earlier steps. */
  default boolean finds(Step read) {
    return false;
  }

  /** Deletes keys. */
  default void clear(KeyScope scope) {}

  /** Ends the {@link ExpiryHold} of all keys and fields. */
  default void startExpiry() {}

  /** Notes that the import is complete, so that no later one takes its keys for leftovers. */
  default void end() {}
}
