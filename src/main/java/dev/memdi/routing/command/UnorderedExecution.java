package dev.memdi.routing.command;

import dev.memdi.api.Outcome;

/**
 * Executes a batch at all its shards in parallel, in any order.
 *
 * <p>Adjacent commands for a coordinator are one operation. It begins when the commands before it
 * are done, and those after it wait for it.
 */
final class UnorderedExecution extends BatchExecution {
  UnorderedExecution(CommandBatch batch, Outcome[] outcomes, boolean pauses) {
    super(batch, outcomes, pauses);
  }

  @Override
  void submitRound() {
    if (answered == submitted) {
      submitted = batch.endOfRun(answered);
    }
    end = window == batch.commands() ? submitted : Math.min(submitted, endOfWindow());
    if (batch.isForCoordinator(answered)) {
      submitTo(PipelineRounds.COORDINATOR, false);
    } else {
      submitToShards();
    }
  }

  private int endOfWindow() {
    return batch.endOf(batch.commandOf(answered) + window - 1);
  }

  @Override
  boolean isCaughtUp() {
    return end >= submitted;
  }

  @Override
  boolean pausesAfterEachRound() {
    return true;
  }

  @Override
  void onFailure(ShardSteps group, Outcome outcome) {
    answerAll(group, outcome);
  }
}
