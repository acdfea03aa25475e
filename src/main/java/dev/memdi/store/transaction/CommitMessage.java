package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a coordinator writes into the log of a shard. Each message may be applied again. */
public sealed interface CommitMessage {
  /** The encoded {@link ShardEffects} for the shard that gets it. */
  default Optional<Bytes> ownEffects() {
    return switch (this) {
      case Commit commit -> Optional.ofNullable(commit.effects.get(commit.id.home()));
      case Release release -> release.effects;
      case Begin _, Lock _ -> Optional.empty();
    };
  }

  /** The number of keys that the shard must look up for it, besides those of the effects. */
  default long keyCount() {
    return switch (this) {
      case Lock lock -> lock.blind ? 0 : lock.keys.size();
      case Commit commit -> commit.checks.size();
      case Begin _, Release _ -> 0;
    };
  }

  /**
   * Raises the epoch of the home shard, so that no earlier coordinator commits anything more.
   *
   * @param above an epoch that another shard knows
   */
  record Begin(int home, long above) implements CommitMessage {}

  /**
   * Locks keys, or the whole shard, in addition to what the batch has locked before.
   *
   * @param blind whether the batch has read nothing, so that the reply needs no revisions
   */
  record Lock(BatchId id, List<Key> keys, boolean whole, boolean blind) implements CommitMessage {
    public Lock(BatchId id, List<Key> keys, boolean whole) {
      this(id, keys, whole, false);
    }
  }

  /**
   * Commits a batch at its home, and unlocks the home. After a flush, a {@link Release} does that.
   *
   * @param checks keys of the home that are not locked, with the revisions that they must have
   * @param effects the encoded {@link ShardEffects} for the home and for each locked shard
   * @param amended the final form of the previous decision's provisional answers
   * @param edge the incarnation of a node whose follower may answer that node's requests, or 0.
   *     Only a batch without locks has one, so its effects name all keys that it changes.
   * @param predecessors the number of batches directly before it that were uncommitted during its
   *     run. It commits only after them, and its checks may have {@link PendingRevisions#ofBatch}
   */
  record Commit(
      BatchId id,
      Map<Key, Long> checks,
      SortedMap<Integer, Bytes> effects,
      List<BatchAnswer> answers,
      List<BatchAnswer> amended,
      long edge,
      int predecessors)
      implements CommitMessage {

    /** A commit whose requests only the coordinator answers. */
    public Commit(
        BatchId id,
        Map<Key, Long> checks,
        SortedMap<Integer, Bytes> effects,
        List<BatchAnswer> answers,
        List<BatchAnswer> amended) {
      this(id, checks, effects, answers, amended, 0, 0);
    }

    /** The decision if the batch is committed at that index. */
    public CommitDecision decisionAt(long index) {
      SortedMap<Integer, Bytes> others = new TreeMap<>();
      effects.forEach((shard, ofShard) -> {
        if (shard != id.home() || ShardEffects.flushes(ofShard)) {
          others.put(shard, ofShard);
        }
      });
      return new CommitDecision(id, index, others, answers(/* provisional= */ true));
    }

    /** Omits the effects that the coordinator no longer needs once the commit is encoded. */
    public Commit forDecision() {
      return new Commit(id, checks, decisionAt(0).effects(), answers, amended, edge, predecessors);
    }

    /** The answers that still lack their revisions, or the others. */
    public List<BatchAnswer> answers(boolean provisional) {
      List<BatchAnswer> chosen = new ArrayList<>();
      for (BatchAnswer answer : answers) {
        if (answer.provisional() == provisional) {
          chosen.add(answer);
        }
      }
      return chosen;
    }
  }

  /**
   * Unlocks a shard of this batch, or of an earlier one of the same home.
   *
   * @param effects to apply if the batch is committed; empty if it is aborted
   */
  record Release(BatchId id, Optional<Bytes> effects) implements CommitMessage {}
}
