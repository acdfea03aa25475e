package dev.memdi.leaderless.conditional;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import java.time.Duration;
import java.util.function.Consumer;

/** Orders conditional writes. It is a small Raft keyspace with one key for each partition. */
public interface Sequencer {

  /**
   * Executes an operation, linearizably and at most once.
   *
   * @param whenDone runs on any thread
   */
  void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone);

  /** Whether its decisions survive a restart of all nodes. */
  boolean isOnDisk();

  /** Returns unpredictable bytes, for the encryption of decisions. */
  Bytes random(int length);
}
