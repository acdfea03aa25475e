package dev.memdi.command;

import dev.memdi.api.Outcome;
import dev.memdi.api.Step;

/** Runs scripts for coordinators. Thread-safe. */
public interface Scripts {

  /**
   * Runs a script. A refusal undoes its writes. The coordinator may run it several times, also on
   * incomplete data, and keeps only the last run.
   */
  Outcome run(Step.Script script, ScriptKeys keys);

  /** The feature level of the cluster, or a lower one. */
  default int level() {
    return 0;
  }

  /** Whether scripts must pause, since they publish faster than other nodes receive. */
  default boolean publishTooFast() {
    return false;
  }

  /**
   * Runs {@code answer}, on any thread, when the other nodes have the messages and cursors of all
   * committed scripts. A client's next command then comes after them, at any node.
   */
  void whenShared(Runnable answer);
}
