package dev.memdi.sim.invariant;

import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An entry that any replica held committed is committed at its index on every replica that commits
 * there, and is in the log of every later leader (State Machine Safety and Leader Completeness,
 * Raft paper §5.4.3).
 */
public final class CommittedNeverLost implements Invariant {
  /** An entry, and the term of the leader that committed it: the first to know. */
  private record Committed(Entry entry, long inTerm) {}

  private final Map<Integer, TreeMap<Long, Committed>> committed = new HashMap<>();
  private final Map<Integer, Long> counts = new HashMap<>();

  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas replicas) {
    TreeMap<Long, Committed> known = committed.computeIfAbsent(shard, s -> new TreeMap<>());
    RaftCore core = step.next();
    if (core.commit() > before.commit()) {
      long from = Math.max(before.commit(), core.log().baseIndex());
      for (Entry entry : core.log().between(from, core.commit())) {
        Committed other = known.putIfAbsent(entry.last(), new Committed(entry, core.term()));
        if (other == null) {
          counts.merge(
              shard,
              entry.payload() instanceof Payload.Skip ? 1 : entry.payload().count(),
              Long::sum);
        }
        Invariant.require(
            other == null
                || (other.entry().term() == entry.term() && other.entry().first() == entry.first()),
            "shard %d: %s commits %s where %s was committed",
            shard,
            core.self(),
            entry,
            other);
      }
    }
    for (Effect effect : step.now()) {
      if (effect instanceof Effect.BecameLeader) {
        lastCommittedBefore(core.term(), known)
            .ifPresent(last ->
                Invariant.require(
                    core.log().holds(last.last())
                        && (last.last() <= core.log().baseIndex()
                            || core.log().termAt(last.last()) == last.term()),
                    "shard %d: %s leads term %d without committed %s (its log is %s)",
                    shard,
                    core.self(),
                    core.term(),
                    last,
                    core.log()));
      }
    }
  }

  /** A leader of an old term that is elected late need not have the commits of later terms. */
  private static Optional<Entry> lastCommittedBefore(long term, TreeMap<Long, Committed> known) {
    return known.descendingMap().values().stream()
        .filter(committed -> committed.inTerm() < term)
        .map(Committed::entry)
        .findFirst();
  }

  /** How many indices were ever committed in a shard, without those that were skipped. */
  public long count(int shard) {
    return counts.getOrDefault(shard, 0L);
  }
}
