package dev.memdi.routing.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Planner;
import dev.memdi.command.StepPlan;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.Router;
import java.util.List;

/** The context of a command that an edge plans, before any shard has seen it. */
public interface EdgeContext extends CommandContext {
  Router router();

  /** False under {@code CLIENT NO-TOUCH}. Steps can't tell that, so the arguments are sent. */
  default boolean touches() {
    return true;
  }

  /**
   * The steps of a command in this keyspace, and its reply. Throws {@link CommandException}. The
   * caller has checked the number of arguments.
   */
  default StepPlan plan(DataCommand command, List<Bytes> arguments) {
    if (command.action() instanceof Planner planner && planner.sendsSteps(this)) {
      StepPlan plan = planner.plan(new Arguments(command.name(), arguments, this)); // checks them
      if (touches()) {
        return plan;
      }
    }
    Step.Call step = command.step(arguments, database(), epochMillis(), seed(), level());
    if (!hasLeaders()) {
      throw new CommandException(FeatureCheck.CANNOT_MERGE);
    }

    if (!allowsAnyKeys()) {
      requireTogether(step.keys());
      requirePatternsInSlot(step.call());
    }
    return StepPlan.one(
        touches() ? step : new Step.Call(step.call().withoutTouch(), step.writes()),
        answers -> answers.replied(0));
  }

  private void requirePatternsInSlot(CommandCall call) {
    for (Key prefix : router().shards() == 1 ? List.<Key>of() : DataCommands.prefixes(call)) {
      if (!HashSlot.isShared(prefix.bytes())
          || HashSlot.of(prefix) != HashSlot.of(call.keys().getFirst())) {
        throw new CommandException(Refusal.Invalid.ofCommand(OwnRefusals.PATTERN_LEAVES_SHARD));
      }
    }
  }

  @Override
  default int shardOf(Key key) {
    return router().shardOf(key);
  }

  @Override
  default int level() {
    return router().level();
  }

  @Override
  default boolean hasLeaders() {
    return router().hasLeaders();
  }
}
