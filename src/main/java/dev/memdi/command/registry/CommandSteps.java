package dev.memdi.command.registry;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import java.util.List;
import java.util.Optional;

/** Turns the arguments of a {@link ScriptCommand} or of {@link DataCommands} into a request. */
public final class CommandSteps {
  private CommandSteps() {}

  /** The step that carries the arguments to where they run. Throws {@link CommandException}. */
  public static Step step(
      List<Bytes> arguments, int database, long epochMillis, long seed, int clusterLevel) {
    Optional<ScriptCommand> script = ScriptCommand.of(arguments);
    return script.isPresent()
        ? script.get().step(arguments, new CommandContext.InShard(database, epochMillis, seed))
        : DataCommands.step(arguments, database, epochMillis, seed, clusterLevel);
  }

  /**
   * The operation for one {@link #step}. A script's reply has no revisions, so it shares its batch.
   */
  public static Operation operation(Step step) {
    return step instanceof Step.Call call
        ? DataCommands.operation(call)
        : new Operation.Exec(new Operation.Steps(List.of(), List.of(step)), false);
  }
}
