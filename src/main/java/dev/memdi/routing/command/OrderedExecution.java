package dev.memdi.routing.command;

import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import dev.memdi.routing.ExecRouting;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes a batch in the order of its commands, in the rounds that {@link PipelineRounds} plans.
 */
final class OrderedExecution extends BatchExecution {
  /** A coordinator ends a pipeline whose scripts take long, but must not end a transaction. */
  private static final int MAX_SCRIPTS_WITH_TRANSACTION = 8;

  private final PipelineRounds plan;
  private PipelineRounds.@Nullable Round round; // the latest one

  OrderedExecution(CommandBatch batch, Outcome[] outcomes, boolean pauses, PipelineOrder order) {
    super(batch, outcomes, pauses);
    plan = new PipelineRounds(batch.router(), batch.options(), order);
    for (int i = 0; i < batch.commands(); i++) {
      int first = batch.beginOf(i);
      List<Step> own = steps.subList(first, batch.endOf(i));
      plan.add(own, batch.isForCoordinator(first), batch.isInTransaction(first));
    }
  }

  @Override
  void submitRound() {
    if (plan.mustProbe()) {
      countUp();
      plan.probe(this::countDown);
      return;
    }
    int first = batch.commandOf(answered);
    PipelineRounds.Round next = plan.next(first, endOfCompatible(first));
    round = next;
    end = batch.endOf(next.end() - 1);
    submitted = Math.max(submitted, end);
    Outcome refusal = plan.refusal(next, steps.subList(answered, end));
    if (refusal != null) {
      for (int step = answered; step < end; step++) {
        outcomes[step] = Objects.requireNonNullElse(outcomes[step], refusal);
      }
    } else if (next.place() == PipelineRounds.EACH_SHARD) {
      submitToShards();
    } else {
      submitTo(next.place(), next.reads());
    }
  }

  /**
   * The end of the commands from {@code first} on that one round may have. A pop stays apart from
   * transactions: after a timeout, its session returns the elements of all pops of the write.
   */
  private int endOfCompatible(int first) {
    int limit = Math.min(batch.commands(), first + window);
    if (!batch.hasTransaction(answered, steps.size())) {
      return limit;
    }
    boolean hasTransaction = false;
    boolean hasPop = false;
    int scripts = 0;
    for (int step = answered; step < batch.endOf(limit - 1); step++) {
      hasTransaction |= batch.isInTransaction(step);
      hasPop |= !batch.isInTransaction(step) && Popped.isPop(steps.get(step));
      scripts += steps.get(step) instanceof Step.Script ? 1 : 0;
      if (hasTransaction && (hasPop || scripts > MAX_SCRIPTS_WITH_TRANSACTION)) {
        return Math.max(first + 1, batch.commandOf(step));
      }
    }
    return limit;
  }

  @Override
  boolean isCaughtUp() {
    return end == steps.size() && outcomes[end - 1] != null;
  }

  @Override
  boolean pausesAfterEachRound() {
    return false;
  }

  @Override
  void onFailure(ShardSteps group, Outcome outcome) {
    if (plan.failed(Objects.requireNonNull(round), group.shard, outcome)) {
      return; // its commands are retried
    }
    for (int i = 0; i < group.size; i++) {
      int step = group.numbers[i];
      outcomes[step] = isRead(step) ? ExecRouting.ofRead(outcome) : outcome;
      if (outcomes[step] instanceof Outcome.Unknown) {
        plan.unknown();
      }
    }
  }
}
