package dev.memdi.command.set;

import dev.memdi.api.CollectionType;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.command.Planner;
import dev.memdi.command.StepPlan;

/**
 * Bounds {@code SPOP} and {@code SRANDMEMBER}, whose steps are limited only by the size of their
 * answer. A large count goes to the shard as a command, which is refused if it needs too much work.
 */
record SamplingPlanner(DataCommand usual) implements Planner {
  private static final long LARGE_COUNT = 100_000;
  private static final int WORK_PER_MEMBER = 3;

  /** The action of the row must be a {@link Planner}. */
  static DataCommand bounded(DataCommand row) {
    return row.with(new SamplingPlanner(row));
  }

  @Override
  public StepPlan plan(Arguments in) {
    StepPlan plan = ((Planner) usual.action()).plan(in);
    if (!isLarge(in) || !in.context().hasLeaders()) {
      return plan;
    }
    CommandContext context = in.context();
    Step call =
        usual.step(in.all(), context.database(), in.epochMillis(), in.seed(), context.level());
    return StepPlan.one(call, answers -> answers.replied(0));
  }

  @Override
  public ReplyValue run(Arguments in, Keys keys) {
    StepPlan plan = ((Planner) usual.action()).plan(in);
    if (isLarge(in)) {
      long count = Math.max(in.integer(2), -Integer.MAX_VALUE);
      long size = keys.collection(in.key(1), CollectionType.SET).part(0).size();
      keys.spend(WORK_PER_MEMBER * (count < 0 && size > 0 ? -count : Math.clamp(count, 0, size)));
    }
    return plan.runOn(keys);
  }

  /** The usual planner has checked the arguments. */
  private static boolean isLarge(Arguments in) {
    return in.size() == 3 && Math.abs(in.integer(2)) > LARGE_COUNT;
  }
}
