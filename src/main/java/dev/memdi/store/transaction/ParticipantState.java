package dev.memdi.store.transaction;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a shard knows of two-phase commit. It is part of the replicated state.
 *
 * @param epoch that of the shard's own coordinator; 0 before the first one begins
 * @param finished by home: no batch up to this one may lock or commit
 * @param decision the last batch that was committed with this shard as its home
 * @param released the last committed batch of another home that this shard has applied
 */
public record ParticipantState(
    long epoch,
    Optional<ShardLock> lock,
    SortedMap<Integer, BatchId> finished,
    Optional<CommitDecision> decision,
    Optional<Released> released) {

  /** The state of a shard that no coordinator has used. */
  public static final ParticipantState UNUSED =
      new ParticipantState(
          0, Optional.empty(), Collections.emptySortedMap(), Optional.empty(), Optional.empty());

  /** A batch, and the index at which its effects were applied. */
  public record Released(BatchId id, long index) {}

  public boolean isUsed() {
    return lock.isPresent() || !finished.isEmpty();
  }

  public boolean hasFinished(BatchId id) {
    BatchId last = finished.get(id.home());
    return last != null && !id.isAfter(last);
  }

  /** Ends a batch and all earlier ones of its home, and drops their lock. */
  public ParticipantState finishing(BatchId id) {
    SortedMap<Integer, BatchId> more = new TreeMap<>(finished);
    if (!hasFinished(id)) {
      more.put(id.home(), id);
    }
    Optional<ShardLock> kept =
        lock.filter(held -> held.id().home() != id.home() || held.id().isAfter(id));
    return new ParticipantState(epoch, kept, more, decision, released);
  }

  public ParticipantState withEpoch(long other) {
    return new ParticipantState(other, lock, finished, decision, released);
  }

  public ParticipantState with(ShardLock other) {
    return new ParticipantState(epoch, Optional.of(other), finished, decision, released);
  }

  public ParticipantState with(CommitDecision other) {
    return new ParticipantState(epoch, lock, finished, Optional.of(other), released);
  }

  public ParticipantState with(Released other) {
    return new ParticipantState(epoch, lock, finished, decision, Optional.of(other));
  }
}
