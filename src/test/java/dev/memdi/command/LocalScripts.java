package dev.memdi.command;

import dev.memdi.api.Outcome;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Step;
import java.util.function.BiFunction;

/** Scripts that share nothing with other nodes. */
public record LocalScripts(BiFunction<Step.Script, ScriptKeys, Outcome> runner) implements Scripts {
  /** For a node that runs no scripts. */
  public static final Scripts NONE =
      new LocalScripts(
          (_, _) -> new Outcome.Refused(RefusalKind.OTHER.with("this node runs no scripts")));

  @Override
  public Outcome run(Step.Script script, ScriptKeys keys) {
    return runner.apply(script, keys);
  }

  @Override
  public void whenShared(Runnable answer) {
    answer.run();
  }
}
