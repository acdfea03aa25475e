package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.registry.FrozenOperations;
import dev.memdi.routing.BlindSets;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.store.transaction.BatchAnswer;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** A request at a coordinator, from its arrival until it is answered. */
final class WaitingExec {
  /** Tells a request from others, and finds its repetitions. */
  record Id(long incarnation, long sequence) {}

  final Id id;
  final Operation.Exec exec;
  final WriteBounds bounds;
  final long allowance;
  final int bytes;
  final long arrivedMillis;
  private final long floor;
  private boolean stopped; // its refusal is that of a freeze or a pause
  private boolean mayWrite; // a run has shown that of one of its scripts

  /** Writes are paused. Only a run can tell whether its scripts have the flag no-writes. */
  boolean mustNotWrite;

  ActorRef<Answers> replyTo; // of the latest repetition

  /** Its edge has sent it again, so the follower there may have stalled. */
  boolean repeated;

  /** Its edge's timeout counts from here, since it has waited for a long command until then. */
  long excusedMillis;

  /** Whether it may join a {@link BlindBatch}. */
  boolean blind;

  /** Its answer, if it must not run any more. */
  Optional<Refusal> refusal = Optional.empty();

  /** Its edge may give up before a batch could commit it. */
  boolean late;

  /** A shard that it needs, and that did not answer. */
  Optional<Integer> awaited = Optional.empty();

  WaitingExec(
      LoggedCommand.Client write, Operation.Exec exec, ActorRef<Answers> replyTo, long nowMillis) {
    this.id = new Id(write.incarnation(), write.sequence());
    this.exec = exec;
    this.bounds = write.bounds();
    this.allowance = write.allowance();
    this.bytes = OperationSize.of(exec);
    this.arrivedMillis = nowMillis;
    this.excusedMillis = nowMillis;
    this.floor = write.floor();
    this.replyTo = replyTo;
    this.blind = BlindSets.isMarked(exec);
  }

  /** Whether it needs a {@link BackupBatch} or a {@link FreezeBatch}. */
  boolean needsOwnBatch() {
    return refusal.isEmpty()
        && (exec.equals(ShardCopy.Transferable.OPEN_ALL) || FreezeChange.of(exec).isPresent());
  }

  /** Refuses it, or takes that back, by the present freeze of its home. */
  void meet(Freeze.State state) {
    if (stopped) {
      refusal = late ? Optional.of(Refusal.Busy.TRANSACTIONS) : Optional.empty();
    }
    stopped = refusal.isEmpty() && FrozenOperations.stops(state, exec) && !needsOwnBatch();
    mustNotWrite =
        stopped && !mayWrite && !state.stopsReads() && FrozenOperations.onlyScriptsMayWrite(exec);
    stopped &= !mustNotWrite;
    if (stopped) {
      refusal = Optional.of(state.refusal());
    }
  }

  /** Refuses a request that {@link #mustNotWrite}. */
  void scriptMayWrite() {
    mayWrite = true;
    meet(Freeze.State.WRITES_PAUSED);
  }

  boolean onlyReads() {
    return exec.steps().checks().isEmpty()
        && exec.steps().steps().stream().allMatch(CommandBatch::isRead);
  }

  boolean hasScript() {
    return exec.steps().steps().stream().anyMatch(Step.Script.class::isInstance);
  }

  BatchAnswer answer(Outcome outcome, boolean provisional) {
    return new BatchAnswer(
        id.incarnation,
        floor,
        id.sequence,
        outcome,
        provisional,
        BatchAnswer.popsOf(exec.steps().steps(), outcome));
  }
}
