package dev.memdi.command;

import dev.memdi.api.ReplyValue;

/**
 * A command that consists of {@linkplain Step steps}. The Redis protocol sends the steps instead of
 * the arguments, so the command also works over several shards, and without leaders.
 */
public interface Planner extends DataCommand.Action {
  /** Throws {@link CommandException} if the arguments are invalid. */
  StepPlan plan(Arguments in);

  /** Whether an edge sends the steps. If not, it sends the arguments. */
  default boolean sendsSteps(CommandContext context) {
    return true;
  }

  @Override
  default ReplyValue run(Arguments in, Keys keys) {
    return plan(in).runOn(keys);
  }

  /** See {@link DataCommand#read}. */
  static DataCommand read(String name, int arity, Planner planner, String summary) {
    return DataCommand.read(name, arity, planner, summary);
  }

  /** See {@link DataCommand#write}. */
  static DataCommand write(String name, int arity, Planner planner, String summary) {
    return DataCommand.write(name, arity, planner, summary);
  }

  /** See {@link DataCommand#update}. */
  static DataCommand update(String name, int arity, Planner planner, String summary) {
    return DataCommand.update(name, arity, planner, summary);
  }
}
