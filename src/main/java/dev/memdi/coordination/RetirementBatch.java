package dev.memdi.coordination;

import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.RetirementHook;
import dev.memdi.api.resharding.RetirementHook.LockPoint;
import dev.memdi.api.resharding.RetirementResult;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The batch that switches a keyspace to its next generation. It runs the {@link RetirementHook}
 * under its locks, and has the retirement as its effect.
 *
 * <p>Only a later coordinator could have dropped a lock while the hook ran, and it would fence the
 * commit. So the successor has all writes if the batch commits.
 */
final class RetirementBatch extends EpochBatch {
  private final WaitingRetirement request;
  private final Freeze freeze;
  private final SortedMap<Integer, LockPoint> locks = new TreeMap<>();
  private boolean prepareEnded;

  RetirementBatch(
      CoordinatorContext context, BatchId id, WaitingRetirement request, Freeze freeze) {
    super(context, id, ShardEffects.retire(request.asked.successor()), List.of());
    this.request = request;
    this.freeze = freeze;
  }

  /** The locks and the hook share one timeout, since all clients wait for both. */
  @Override
  public void prepare(Listener listener) {
    var lock = TransactionCodec.operation(new CommitMessage.Lock(id, List.of(), true));
    ShardMessenger messenger = context.messenger();
    Duration timeout = request.asked.timeout();
    for (int i = 0; i < context.shards(); i++) {
      int shard = i;
      messenger.sendOnce(shard, lock, timeout, reply -> locked(shard, reply, listener));
    }
    messenger.later(timeout, () -> timedOut(listener));
  }

  private void locked(int shard, Optional<CommitReply> reply, Listener listener) {
    if (prepareEnded) {
      return; // the release of this lock has already been sent
    }
    switch (reply.orElse(null)) {
      case CommitReply.Locked locked
          when shard == context.home() && freeze.at(locked.shardTime()) != Freeze.State.OPEN ->
          fail(RetirementResult.FROZEN, listener); // the successor would not inherit the freeze
      case CommitReply.Locked locked -> {
        locks.put(shard, new LockPoint(locked.index(), locked.shardTime()));
        if (locks.size() == context.shards()) {
          runHook(listener);
        }
      }
      case CommitReply.Fenced(long epoch) -> {
        prepareEnded = true;
        request.end(RetirementResult.NOT_LEADER);
        listener.fenced(epoch);
      }
      case null, default -> timedOut(listener);
    }
  }

  private void runHook(Listener listener) {
    Consumer<Boolean> answered =
        context.messenger().unlessCancelled(ready -> answered(ready, listener));
    Consumer<Boolean> whenReady =
        ready -> context.host().schedule(Duration.ZERO, () -> answered.accept(ready));
    request.asked.hook().locked(List.copyOf(locks.values()), whenReady);
  }

  private void answered(boolean ready, Listener listener) {
    if (!ready) {
      fail(RetirementResult.DECLINED, listener);
    } else if (!prepareEnded) {
      prepareEnded = true;
      listener.prepared(this::propose);
    }
  }

  private void timedOut(Listener listener) {
    for (int shard = 0; shard < context.shards() && !prepareEnded; shard++) {
      if (!locks.containsKey(shard)) {
        context.messenger().unresponsive().add(shard);
      }
    }
    fail(RetirementResult.TIMED_OUT, listener);
  }

  private void fail(RetirementResult result, Listener listener) {
    if (!prepareEnded) {
      prepareEnded = true;
      request.end(result);
      listener.failed();
    }
  }

  @Override
  public void released() {
    request.end(RetirementResult.RETIRED);
  }

  @Override
  public void commitFailed(CommitReply reply) {
    request.end(
        reply instanceof CommitReply.Fenced
            ? RetirementResult.NOT_LEADER
            : RetirementResult.CANCELLED);
  }
}
