package dev.memdi.store.transaction;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a shard knows of two-phase commit. It is part of the replicated state.
 *
 * @param epoch that of the shard's own coordinator; 0 before the first one begins
 * @param finished by home: no batch up to this one may lock or commit
 * @param decision the last batch that was committed with this shard as its home
 * @param released the last committed batch of another home that this shard has applied
 * @param predecessors the indices of the decision's {@link CommitMessage.Commit#predecessors}, the
 *     latest first. Later batches may have read their writes too
 */
public record ParticipantState(
    long epoch,
    Optional<ShardLock> lock,
    SortedMap<Integer, BatchId> finished,
    Optional<CommitDecision> decision,
    Optional<Released> released,
    List<Long> predecessors) {

  /** The state of a shard that no coordinator has used. */
  public static final ParticipantState UNUSED =
      new ParticipantState(
          0,
          Optional.empty(),
          Collections.emptySortedMap(),
          Optional.empty(),
          Optional.empty(),
          List.of());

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
    return new ParticipantState(epoch, kept, more, decision, released, predecessors);
  }

  public ParticipantState withEpoch(long other) {
    return new ParticipantState(other, lock, finished, decision, released, predecessors);
  }

  public ParticipantState with(ShardLock other) {
    return new ParticipantState(
        epoch, Optional.of(other), finished, decision, released, predecessors);
  }

  /** Replaces the decision, and keeps the indices of that many batches before the new one. */
  public ParticipantState with(CommitDecision other, int kept) {
    List<Long> all = new ArrayList<>(predecessors.size() + 1);
    decision.ifPresent(last -> all.add(last.index()));
    all.addAll(predecessors);
    List<Long> indices = List.copyOf(all.subList(0, Math.min(kept, all.size())));
    return new ParticipantState(epoch, lock, finished, Optional.of(other), released, indices);
  }

  /** The index at which a batch was committed, if it is the decision or one of its predecessors. */
  public OptionalLong commitIndexOf(BatchId id) {
    CommitDecision last = decision.orElse(null);
    if (last == null || last.id().epoch() != id.epoch()) {
      return OptionalLong.empty();
    }
    long distance = last.id().count() - id.count();
    return distance < 0 || distance > predecessors.size()
        ? OptionalLong.empty()
        : OptionalLong.of(distance == 0 ? last.index() : predecessors.get((int) distance - 1));
  }

  public ParticipantState with(Released other) {
    return new ParticipantState(epoch, lock, finished, decision, Optional.of(other), predecessors);
  }
}
