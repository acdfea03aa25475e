package dev.memdi.resharding.copy;

import dev.memdi.api.resharding.ShardGeneration;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** One attempt to copy a generation into the next, as its driver sees it. Thread-safe. */
public interface CopyAttempt {
  /** Starts attempts. */
  @FunctionalInterface
  interface Starter {
    /**
     * Makes the new shards loading, and starts the copiers. It waits for nodes that have not
     * started these shards yet. An attempt is never resumed, so call it at most once for each
     * {@code to} in the whole cluster.
     */
    CopyAttempt start(ShardGeneration from, ShardGeneration to);
  }

  /**
   * How far the copiers are.
   *
   * @param ready whether all keys were copied, and the rounds are short enough for a switch
   * @param failure why the attempt has ended. A switch in flight may still have committed
   */
  record Progress(long copiedBytes, long totalBytes, boolean ready, Optional<String> failure) {}

  /**
   * The end of a switch. Only old shard 0 knows for certain whether it has committed.
   *
   * @param pause the time from the request for the locks to the result; zero if none is known
   * @param problem why the switch was aborted or is in doubt; the copy then continues
   */
  record SwitchResult(Duration pause, Optional<String> problem) {
    static SwitchResult failed(String problem) {
      return new SwitchResult(Duration.ZERO, Optional.of(problem));
    }
  }

  Progress progress();

  /** Tries once to retire the old generation. Calls {@code whenDone} once, on any thread. */
  void trySwitch(Consumer<SwitchResult> whenDone);

  /** Stops the copiers. It does not cancel a switch in flight. */
  void stop();
}
