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
import dev.memdi.routing.BlindSets;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * A batch of {@link BlindSets}. Its effects do not depend on any data, so it needs no run, and one
 * round of locks. The locks only keep others from seeing some sets before the rest.
 */
final class BlindBatch {
  /** How long a batch waits at most for the clients that the last one has answered. */
  static final Duration LINGER = Duration.ofMillis(2);

  /** With fewer requests, lingering saves less time than it takes. */
  private static final int BUSY_REQUESTS = 8;

  /** Copying this many bytes costs less than two context switches. */
  private static final int LOOP_BYTES = 8 * CoordinatorLimits.LOOP_BYTES;

  private static final Result WRITTEN = new Result.Written(Revision.NONE, false);

  private final CoordinatorContext context;
  private final BatchId id;
  private final List<WaitingExec> requests = new ArrayList<>();
  private final SortedMap<Integer, Bytes> effects = new TreeMap<>();
  private long bytes;
  private int unanswered;
  private boolean failed;
  private long laterEpoch; // 0 unless a shard knows one

  /** Takes the first of these requests. */
  BlindBatch(CoordinatorContext context, BatchId id, List<WaitingExec> waiting) {
    this.context = context;
    this.id = id;
    for (int i = 0; i < waiting.size() && bytes <= context.limits().batchBytes(); i++) {
      requests.add(waiting.get(i));
      bytes += waiting.get(i).bytes;
    }
  }

  boolean isLarge() {
    return bytes > LOOP_BYTES;
  }

  /**
   * The number of requests for which the next batch should linger. Busy clients return right after
   * their answers. Without a wait, they form two groups, and each pays for the rounds of both.
   *
   * @param all the blind requests of the coordinator, with those of this batch
   */
  int expected(int all) {
    int most = Math.min(all, CoordinatorLimits.MOST_REQUESTS);
    return most < BUSY_REQUESTS || isLarge() ? 0 : most - most / BUSY_REQUESTS;
  }

  /** Locks the keys, and then calls one of the three. */
  void lock(Runnable whenLocked, Runnable whenFailed, LongConsumer whenDeposed) {
    List<List<Key>> keys = divide();
    unanswered = effects.size();
    for (int shard : effects.keySet()) {
      List<Key> locked = context.rules().locksBlindSets() ? keys.get(shard) : List.of();
      context
          .messenger()
          .sendOnce(
              shard,
              TransactionCodec.operation(new CommitMessage.Lock(id, locked, false, true)),
              CoordinatorLimits.LOCK_TIMEOUT,
              reply -> {
                replied(shard, reply);
                if (--unanswered == 0 && laterEpoch > 0) {
                  whenDeposed.accept(laterEpoch);
                } else if (unanswered == 0) {
                  (failed ? whenFailed : whenLocked).run();
                }
              });
    }
  }

  /** Makes the effects, and returns the keys of each shard. */
  private List<List<Key>> divide() {
    List<List<Key>> keys = new ArrayList<>();
    List<SetRun.Builder> runs = new ArrayList<>();
    for (int shard = 0; shard < context.shards(); shard++) {
      keys.add(new ArrayList<>());
      runs.add(new SetRun.Builder());
    }
    for (WaitingExec request : requests) {
      for (Step step : request.exec.steps().steps()) {
        var set = (Operation.Set) ((Step.Make) step).change();
        int shard = HashSlot.shardOf(HashSlot.of(set.key()), context.shards());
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

  private void replied(int shard, Optional<CommitReply> reply) {
    switch (reply.orElse(null)) {
      case CommitReply.Locked locked -> {
        if (locked.room() != WriteBounds.Room.FREE) { // only a run can tell whether data grow
          requests.forEach(request -> request.blind = false);
          failed = true;
        }
      }
      case CommitReply.Fenced(long epoch) -> laterEpoch = Math.max(laterEpoch, epoch);
      case null, default -> {
        context.messenger().silent().add(shard);
        failed = true;
      }
    }
  }

  CommitMessage.Commit commit(List<BatchAnswer> amended) {
    List<BatchAnswer> answers = new ArrayList<>(requests.size());
    for (WaitingExec request : requests) {
      var all = new Result.Many(Collections.nCopies(request.exec.steps().steps().size(), WRITTEN));
      answers.add(
          request.answer(new Outcome.Done(all, new Assurance.Acknowledged(Ack.QUORUM)), false));
    }
    return new CommitMessage.Commit(id, Map.of(), effects, answers, amended);
  }

  void abort() {
    effects.keySet().forEach(shard -> context.messenger().abort(shard, id));
  }
}
