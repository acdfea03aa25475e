package dev.memdi.routing.command;

import dev.memdi.api.Outcome;
import dev.memdi.routing.ExecRouting;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes a batch in the order of its commands, in the rounds that {@link PipelineRounds} plans.
 */
final class OrderedExecution extends BatchExecution {
  private final PipelineRounds plan;
  private PipelineRounds.@Nullable Round round; // the latest one

  OrderedExecution(CommandBatch batch, Outcome[] outcomes, boolean pauses, PipelineOrder order) {
    super(batch, outcomes, pauses);
    plan = new PipelineRounds(batch.router(), batch.options(), order);
    for (int i = 0; i < batch.commands(); i++) {
      int first = batch.beginOf(i);
      plan.add(steps.subList(first, batch.endOf(i)), batch.isForCoordinator(first));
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
    PipelineRounds.Round next = plan.next(first, Math.min(batch.commands(), first + window));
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
      outcomes[step] = CommandBatch.isRead(steps.get(step)) ? ExecRouting.ofRead(outcome) : outcome;
      if (outcomes[step] instanceof Outcome.Unknown) {
        plan.unknown();
      }
    }
  }
}
