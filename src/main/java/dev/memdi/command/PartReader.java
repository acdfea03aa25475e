package dev.memdi.command;

import dev.memdi.api.ReplyValue;

/**
 * A command that needs only a part of a string. Its steps fetch the whole string, so an edge sends
 * them only in a leaderless keyspace.
 */
public record PartReader(Planner whole, DataCommand.Action part) implements Planner {
  @Override
  public StepPlan plan(Arguments in) {
    return whole.plan(in);
  }

  @Override
  public boolean sendsSteps(CommandContext context) {
    return !context.hasLeaders();
  }

  @Override
  public ReplyValue run(Arguments in, Keys keys) {
    return part.run(in, keys);
  }
}
