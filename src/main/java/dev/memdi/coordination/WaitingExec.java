package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.registry.FrozenOperations;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.store.transaction.BatchAnswer;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** A request at a coordinator, from its arrival until it is answered. */
final class WaitingExec {
  /** Identifies a request across its retries. */
  record Id(long incarnation, long sequence) {}

  final Id id;
  final Operation.Exec exec;
  final @Nullable ControlRequest control;
  final WriteBounds bounds;
  final long allowance;
  final int bytes;
  final long arrivedMillis;
  private final long floor;
  private boolean refusedByFreeze; // or by a pause
  private boolean mayWrite; // a run found a script without the flag no-writes

  /** Set while writes are paused. The run must check that the scripts have the flag no-writes. */
  boolean mustNotWrite;

  ActorRef<Answers> replyTo; // of the latest retry

  /** The edge has retried the request, so the follower on the edge's node may have stalled. */
  boolean retried;

  /** When the edge's timeout started: on arrival, or at the last report of a long command. */
  long timeoutStartMillis;

  /** Whether it may join a {@link BlindBatch}. */
  boolean blind;

  /** If present, the next batch commits this refusal instead of running the request. */
  Optional<Refusal> refusal = Optional.empty();

  /** The request may time out at its edge before a batch could commit it. */
  boolean late;

  /**
   * How many more {@link ReadCheck}s it may get. None after a commit, which may have applied it.
   */
  int checksLeft = 2;

  /** Whether it was in a rejected batch, or has waited for {@link ContendedKeys}. */
  boolean hasMetConflict;

  /** An unresponsive shard that the request needs. */
  Optional<Integer> awaited = Optional.empty();

  WaitingExec(
      LoggedCommand.Client write, Operation.Exec exec, ActorRef<Answers> replyTo, long nowMillis) {
    this.id = new Id(write.incarnation(), write.sequence());
    this.exec = exec;
    this.control = write.control();
    this.bounds = write.bounds();
    this.allowance = write.allowance();
    this.bytes = OperationSize.of(exec);
    this.arrivedMillis = nowMillis;
    this.timeoutStartMillis = nowMillis;
    this.floor = write.floor();
    this.replyTo = replyTo;
    this.blind = control instanceof ControlRequest.BlindSets;
  }

  /** Whether it needs a {@link BackupBatch} or a {@link FreezeBatch}. */
  boolean needsOwnBatch() {
    return refusal.isEmpty()
        && (control instanceof ControlRequest.OpenSnapshots
            || control instanceof ControlRequest.ChangeFreeze);
  }

  /** Refuses the request if the home's freeze stops it, and lifts the refusal once that ends. */
  void applyFreeze(Freeze.State state) {
    if (refusedByFreeze) {
      refusal = late ? Optional.of(Refusal.Busy.TRANSACTIONS) : Optional.empty();
    }
    refusedByFreeze = refusal.isEmpty() && FrozenOperations.stops(state, exec) && !needsOwnBatch();
    mustNotWrite =
        refusedByFreeze
            && !mayWrite
            && !state.stopsReads()
            && FrozenOperations.onlyScriptsMayWrite(exec);
    refusedByFreeze &= !mustNotWrite;
    if (refusedByFreeze) {
      refusal = Optional.of(state.refusal());
    }
  }

  /** Refuses a request that {@link #mustNotWrite}. */
  void scriptMayWrite() {
    mayWrite = true;
    applyFreeze(Freeze.State.WRITES_PAUSED);
  }

  /** A flush begins its batch, or no log would have the writes of the requests before it. */
  boolean flushes() {
    for (Step step : exec.steps().steps()) {
      if (step instanceof Step.Script script && ScriptCommand.flushOf(script).isPresent()) {
        return true;
      }
    }
    return false;
  }

  boolean onlyReads() {
    return exec.steps().checks().isEmpty()
        && exec.steps().steps().stream().allMatch(CommandBatch::isRead);
  }

  /** A Java client retries at other nodes, so no session can withdraw an attempt that writes. */
  boolean mayBeRead() {
    return checksLeft > 0
        && !retried
        && control == null
        && hasScript()
        && (!ClientSession.is(id.incarnation)
            || exec.steps().steps().stream().allMatch(FrozenOperations::onlyReads));
  }

  boolean hasScript() {
    for (Step step : exec.steps().steps()) {
      if (step instanceof Step.Script) {
        return true;
      }
    }
    return false;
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
