package dev.memdi.coordination;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The batch that opens a snapshot of every shard for a backup. It locks all shards whole, asks each
 * leader for a snapshot, and unlocks all shards but the home. Both steps have a timeout, and
 * neither waits for the node that takes the backup. The commit contains only the answer.
 *
 * <p>Only a later coordinator could have dropped a lock before its snapshot was opened. So the
 * snapshots are from one point in time if the batch can still be committed afterwards.
 */
final class BackupBatch implements Batch {
  private final CoordinatorContext context;
  private final BatchId id;
  private final WaitingExec request;
  private final SortedMap<Integer, ShardCopy.Transferable> snapshots = new TreeMap<>();
  private int locked;
  private boolean prepareEnded;

  BackupBatch(CoordinatorContext context, BatchId id, WaitingExec request) {
    this.context = context;
    this.id = id;
    this.request = request;
  }

  /** Unlike a {@link LockRound}, it ends at the first failure, since its locks block all keys. */
  @Override
  public void prepare(Listener listener) {
    boolean whole = context.rules().pausesForBackups();
    var lock = TransactionCodec.operation(new CommitMessage.Lock(id, List.of(), whole));
    ShardMessenger messenger = context.messenger();
    for (int i = 0; i < context.shards(); i++) {
      int shard = i;
      messenger.sendOnce(
          shard, lock, CoordinatorLimits.LOCK_TIMEOUT, reply -> locked(shard, reply, listener));
    }
  }

  private void locked(int shard, Optional<CommitReply> reply, Listener listener) {
    if (prepareEnded) {
      return; // the release of this lock has already been sent
    }
    switch (reply.orElse(null)) {
      case CommitReply.Locked _ -> {
        if (++locked == context.shards()) {
          open(listener);
        }
      }
      case CommitReply.Fenced(long epoch) -> {
        endPrepare(/* succeeded= */ false);
        listener.fenced(epoch);
      }
      case null, default -> {
        context.messenger().unresponsive().add(shard);
        String why = "shard %d of the keyspace does not answer".formatted(shard);
        fail(new Refusal.Unavailable(why), listener);
      }
    }
  }

  private void open(Listener listener) {
    ShardMessenger messenger = context.messenger();
    for (int i = 0; i < context.shards(); i++) {
      int shard = i;
      context.host().copy(shard, messenger.unlessCancelled(it -> opened(shard, it, listener)));
    }
    var timedOut = new Refusal.Unavailable("a leader has not opened its snapshot in time");
    messenger.later(CoordinatorLimits.LOCK_TIMEOUT, () -> fail(timedOut, listener));
  }

  private void opened(int shard, ShardCopy.Opening opening, Listener listener) {
    switch (opening) {
      case ShardCopy.Opening.Refused(Refusal refusal) -> fail(refusal, listener);
      case ShardCopy.Opening.Opened(ShardCopy late) when prepareEnded -> late.close();
      case ShardCopy.Opening.Opened(ShardCopy snapshot) -> {
        snapshots.put(shard, (ShardCopy.Transferable) snapshot);
        if (snapshots.size() == context.shards()) {
          endPrepare(/* succeeded= */ true);
          listener.prepared(this::propose);
        }
      }
    }
  }

  private void fail(Refusal refusal, Listener listener) {
    if (!prepareEnded) {
      endPrepare(/* succeeded= */ false);
      context.host().count(CoordinatorEvent.ABORT, 1);
      request.refusal = Optional.of(refusal);
      listener.failed();
    }
  }

  private void endPrepare(boolean succeeded) {
    prepareEnded = true;
    for (int shard = 0; shard < context.shards(); shard++) {
      if (shard != context.home() || !succeeded) {
        context.messenger().abort(shard, id);
      }
    }
    if (!succeeded) {
      snapshots.values().forEach(ShardCopy::close);
    }
  }

  private Proposal propose(List<BatchAnswer> amended) {
    var all =
        ReplyValue.array(
            snapshots.values().stream().map(ShardCopy.Transferable::transfer).toList());
    var done = new Outcome.Done(new Result.Replied(all), new Assurance.Acknowledged(Ack.QUORUM));
    List<BatchAnswer> answers = List.of(request.answer(done, false));
    return new Proposal(new CommitMessage.Commit(id, Map.of(), new TreeMap<>(), answers, amended));
  }

  @Override
  public void committed(CommitMessage.Commit commit, long index) {
    context.host().count(CoordinatorEvent.BATCH, 1);
    context.replies().send(commit.answers());
  }

  @Override
  public void commitFailed(CommitReply reply) {
    snapshots.values().forEach(ShardCopy::close);
  }

  @Override
  public void abort() {
    // No lock remains: the prepare phase has dropped them, and a rejected commit unlocks the home.
  }

  @Override
  public void released() {}
}
