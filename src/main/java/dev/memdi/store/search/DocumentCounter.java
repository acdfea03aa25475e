package dev.memdi.store.search;

import dev.memdi.api.Clock;
import dev.memdi.engine.EngineException;
import java.time.Duration;

/**
 * Counts documents in the table while their index is behind or has failed. Clients number their new
 * keys by {@code num_docs}, and would overwrite data if it were too low.
 */
final class DocumentCounter {
  private static final long MAX_NANOS = Duration.ofSeconds(1).toNanos();

  private boolean isCountable = true;
  private long revision = -1;
  private long counted;

  /** Returns an upper bound if there are too many keys to count. */
  long count(DocumentView view, Clock clock) {
    if (isCountable && revision != view.revision()) {
      long start = clock.nanos();
      counted = 0;
      revision = view.revision();
      try {
        isCountable =
            view.scan(
                null,
                stored -> {
                  counted += view.isDocument(stored) ? 1 : 0;
                  return clock.nanos() - start < MAX_NANOS;
                });
      } catch (EngineException e) {
        isCountable = false; // a failed index must still report its state
      }
    }
    return isCountable ? counted : view.maxKeys();
  }
}
