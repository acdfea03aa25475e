package dev.memdi.command;

import dev.memdi.api.Bytes;
import java.util.List;

/**
 * How a blocking command waits. Its methods never fail, since they see arguments before any check.
 */
public interface WaitRule {

  /** No call is like another. */
  WaitRule ALONE = _ -> new Object();

  /** If a call finds nothing at a key, so do all calls of an equal kind. */
  Object kind(List<Bytes> arguments);

  /** Whether a call with these arguments waits if it finds nothing. */
  default boolean mayWait(List<Bytes> arguments) {
    return true;
  }

  /** The pause after which a waiting call tries again although no key has changed; 0 for never. */
  default long retryMillis(List<Bytes> arguments) {
    return 0;
  }

  /** Whether a waiting call fails when its key is deleted or gets another type. */
  default boolean needsKey() {
    return false;
  }
}
