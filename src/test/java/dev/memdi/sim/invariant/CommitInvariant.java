package dev.memdi.sim.invariant;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.store.StateMachine;
import dev.memdi.store.transaction.CommitDecision;
import dev.memdi.store.transaction.ParticipantState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * An invariant of two-phase commit in the first keyspace. It follows the replica of each shard that
 * is furthest ahead. So it sees each lock and decision before a coordinator can act on it.
 */
public abstract class CommitInvariant implements Invariant {
  /** A shard's state after that index. */
  record StateAt(long index, ParticipantState state) {}

  private static final StateAt FIRST = new StateAt(0, ParticipantState.UNUSED);

  final Map<Integer, StateAt> latest = new TreeMap<>();
  private final Set<ShardGeneration> successors = new LinkedHashSet<>();

  public static List<Invariant> all() {
    return List.of(
        new EffectsAppliedOnce(),
        new LockedKeysStay(),
        new NoCommitAfterLaterBegin(),
        new DecisionsAreCompleted(),
        new RequestsCommitOnce(),
        new NoLockRemains());
  }

  @Override
  public final void applied(int shard, String node, long index, StateMachine state) {
    state.lifecycle().successor().ifPresent(successors::add);
    StateAt before = latest.getOrDefault(shard, FIRST);
    if (index >= before.index) { // the same index again shows what a snapshot has lost
      latest.put(shard, new StateAt(index, state.transactions()));
      advanced(shard, before, state);
    }
  }

  /** The first shard of that shard's generation. Coordinators count shards from there. */
  final int firstOf(int shard) {
    return successors.stream()
        .filter(each -> each.holds(shard))
        .mapToInt(ShardGeneration::first)
        .findAny()
        .orElse(0);
  }

  abstract void advanced(int shard, StateAt before, StateMachine after);

  /** The decision of {@code after}, if {@code before} had another one. */
  static Optional<CommitDecision> newDecision(StateAt before, StateMachine after) {
    Optional<Long> known = before.state.decision().map(CommitDecision::index);
    return after.transactions().decision().filter(last -> !known.equals(Optional.of(last.index())));
  }
}
