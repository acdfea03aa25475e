package dev.memdi.command;

import dev.memdi.api.Outcome;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Step;
import java.util.function.BiFunction;

/** Runs scripts for coordinators. Thread-safe. */
public interface Scripts {
  /** For a node that runs no scripts. */
  Scripts NONE =
      local((_, _) -> new Outcome.Refused(RefusalKind.OTHER.with("this node runs no scripts")));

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

  /** Scripts that share nothing with other nodes. */
  static Scripts local(BiFunction<Step.Script, ScriptKeys, Outcome> runner) {
    return new Scripts() {
      @Override
      public Outcome run(Step.Script script, ScriptKeys keys) {
        return runner.apply(script, keys);
      }

      @Override
      public void whenShared(Runnable answer) {
        answer.run();
      }
    };
  }
}
