package dev.memdi.coordination;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.ShardEffects;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A batch of {@link ControlRequest.BlindSets}. Its effects do not depend on any data, so it needs
 * no run, and one round of locks. The locks only keep readers from seeing a partly applied batch.
 */
final class BlindBatch implements Batch {
  /** Copying this many bytes costs less than two context switches. */
  private static final int LOOP_BYTES = 8 * CoordinatorLimits.LOOP_BYTES;

  private static final Result WRITTEN = new Result.Written(Revision.NONE, false);

  private final CoordinatorContext context;
  private final BatchScheduler scheduler;
  private final BatchId id;
  private final List<WaitingExec> requests = new ArrayList<>();
  private final SortedMap<Integer, Bytes> effects = new TreeMap<>();
  private long bytes;
  private int lingerTarget;

  /** Takes requests from the head of {@code waiting}, up to the byte limit of a batch. */
  BlindBatch(
      CoordinatorContext context, BatchScheduler scheduler, BatchId id, List<WaitingExec> waiting) {
    this.context = context;
    this.scheduler = scheduler;
    this.id = id;
    for (int i = 0; i < waiting.size() && bytes <= context.limits().batchBytes(); i++) {
      requests.add(waiting.get(i));
      bytes += waiting.get(i).bytes;
    }
  }

  private boolean isLarge() {
    return bytes > LOOP_BYTES;
  }

  @Override
  public void prepare(Listener listener) {
    context.host().offLoopIf(isLarge(), () -> lock(listener));
  }

  private void lock(Listener listener) {
    List<List<Key>> keys = groupByShard();
    var round = new LockRound(context.messenger(), effects.size(), listener, this::propose);
    for (int shard : effects.keySet()) {
      List<Key> locked = context.rules().locksBlindSets() ? keys.get(shard) : List.of();
      round.lock(shard, new CommitMessage.Lock(id, locked, false, true), this::checkCapacity);
    }
  }

  /** Groups the sets into the effects of each shard, and returns each shard's keys. */
  private List<List<Key>> groupByShard() {
    List<List<Key>> keys = new ArrayList<>();
    List<SetRun.Builder> runs = new ArrayList<>();
    for (int shard = 0; shard < context.shards(); shard++) {
      keys.add(new ArrayList<>());
      runs.add(new SetRun.Builder());
    }
    for (WaitingExec request : requests) {
      for (Step step : request.exec.steps().steps()) {
        var set = (Operation.Set) ((Step.Make) step).change();
        int shard = HashSlot.shardOf(set.key(), context.shards());
        keys.get(shard).add(set.key());
        // the whole key takes the place of the prefix
        runs.get(shard).add(set.key().bytes(), set.value().array(), 0, 0, 0, set.value().length());
      }
    }
    for (int shard = 0; shard < context.shards(); shard++) {
      if (!keys.get(shard).isEmpty()) {
        var sets = Optional.of(runs.get(shard).build());
        effects.put(shard, new ShardEffects(0, List.of(), sets, List.of()).toBytes());
      }
    }
    return keys;
  }

  /** A full shard admits only writes that add no data. An {@link ExecBatch} must check that. */
  private boolean checkCapacity(CommitReply.Locked locked) {
    if (locked.room() == WriteBounds.Room.FREE) {
      return true;
    }
    requests.forEach(request -> request.blind = false);
    return false;
  }

  private Proposal propose(List<BatchAnswer> amended) {
    List<BatchAnswer> answers = new ArrayList<>(requests.size());
    for (WaitingExec request : requests) {
      var all = new Result.Many(Collections.nCopies(request.exec.steps().steps().size(), WRITTEN));
      answers.add(
          request.answer(new Outcome.Done(all, new Assurance.Acknowledged(Ack.QUORUM)), false));
    }
    return new Proposal(new CommitMessage.Commit(id, Map.of(), effects, answers, amended));
  }

  @Override
  public void committed(CommitMessage.Commit commit, long index) {
    context.host().count(CoordinatorEvent.BATCH, 1);
    lingerTarget = isLarge() ? 0 : scheduler.lingerTarget();
    context.replies().send(commit.answers());
  }

  @Override
  public void finish(Runnable next) {
    scheduler.linger(lingerTarget);
    next.run();
  }

  @Override
  public void abort() {
    context.host().count(CoordinatorEvent.ABORT, 1);
    effects.keySet().forEach(shard -> context.messenger().abort(shard, id));
  }

  @Override
  public void commitFailed(CommitReply reply) {}

  @Override
  public void released() {}
}
