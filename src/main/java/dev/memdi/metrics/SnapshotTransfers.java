package dev.memdi.metrics;

import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.raft.core.Progress.Mode.Installing;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Measures how fast the leader of one shard sends snapshots to new replicas. The replicator's
 * thread writes, and any thread reads.
 */
final class SnapshotTransfers {
  /** The speed is the mean over this time or up to twice as long. */
  private static final long SPAN_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** How many chunks a learner had at two times. */
  private record Readings(int earlier, long earlierAt, int later, long laterAt) {
    static Readings first(int chunks, long now) {
      return new Readings(chunks, now, chunks, now);
    }

    Readings next(int chunks, long now) {
      if (chunks < later) { // it has started again
        return first(chunks, now);
      }
      return now - laterAt < SPAN_NANOS ? this : new Readings(later, laterAt, chunks, now);
    }
  }

  private final int shard;
  private volatile SortedMap<NodeId, Readings> readings = Collections.emptySortedMap();

  SnapshotTransfers(int shard) {
    this.shard = shard;
  }

  void stepped(RaftCore core, Clock clock) {
    boolean isSending =
        core.role() instanceof Role.Leader leader
            && leader.snapshot() instanceof Role.SnapshotState.Ready;
    if (!isSending) {
      if (!readings.isEmpty()) {
        readings = Collections.emptySortedMap();
      }
      return;
    }
    long now = clock.nanos();
    TreeMap<NodeId, Readings> next = new TreeMap<>();
    learners(core)
        .forEach((learner, installing) -> {
          int chunks = installing.acknowledged();
          Readings before = readings.get(learner);
          next.put(
              learner, before == null ? Readings.first(chunks, now) : before.next(chunks, now));
        });
    readings = next;
  }

  /**
   * All transfers in progress.
   *
   * @param bytes the size of the shard
   */
  List<ReplicaCopy> of(RaftCore core, long bytes, long now) {
    int chunks =
        core.role() instanceof Role.Leader leader
                && leader.snapshot() instanceof Role.SnapshotState.Ready ready
            ? ready.chunks()
            : 0;
    double chunk = chunks == 0 ? 0 : (double) bytes / chunks;
    List<ReplicaCopy> copies = new ArrayList<>();
    SortedMap<NodeId, Readings> known = readings;
    learners(core)
        .forEach((learner, installing) -> {
          int held = installing.acknowledged();
          Readings read = known.getOrDefault(learner, Readings.first(held, now));
          double seconds = (double) (now - read.earlierAt) / TimeUnit.SECONDS.toNanos(1);
          double speed = seconds > 0 ? Math.max(0, held - read.earlier) * chunk / seconds : 0;
          copies.add(
              new ReplicaCopy(
                  shard, learner.name(), Math.round(held * chunk), bytes, Math.round(speed)));
        });
    return copies;
  }

  private static SortedMap<NodeId, Installing> learners(RaftCore core) {
    TreeMap<NodeId, Installing> learners = new TreeMap<>();
    if (core.role() instanceof Role.Leader leader) {
      leader
          .peers()
          .forEach((id, progress) -> {
            if (progress.mode() instanceof Installing installing
                && core.configuration().isMember(id)
                && !core.configuration().isVoter(id)) {
              learners.put(id, installing);
            }
          });
    }
    return learners;
  }
}
