package dev.memdi.metrics;

import dev.memdi.api.Burst;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Status;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.environment.CoordinatorEvent;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of one shard's replica on this node, each with the tags {@code shard} and {@code
 * keyspace}. Their names in Prometheus:
 *
 * <pre>
 *   memdi_raft_role                        0 unborn, 1 learner, 2 follower, 3 candidate, 4 leader
 *   memdi_raft_failed                      1 if the replica has stopped for good
 *   memdi_raft_forgetful                   1 while its log is suspect: it may lack acknowledged writes
 *                                          after a crash; its vote does not count before they are back
 *   memdi_raft_set_aside                   1 while its damaged log is in quarantine
 *   memdi_raft_majority_lost               1 while so many logs are suspect that no leader can be
 *                                          elected without risking a loss
 *   memdi_raft_leader_missing              1 while it has had no leader for longer than elections take
 *   memdi_raft_term                        its term
 *   memdi_raft_commit_index                the last log index that it knows to be committed
 *   memdi_raft_applied_index               the last log index that its table includes
 *   memdi_raft_persisted_index             the last log index that its journal has written; only for
 *                                          shards on disk. With async, the fsync may still be due
 *   memdi_raft_log_bytes                   the size of its log, without snapshots
 *   memdi_store_keys                       the keys in its table
 *   memdi_store_bytes                      the bytes of its keys and values
 *   memdi_raft_elections_total             elections in which it was a candidate
 *   memdi_raft_leadership_changes_total    times that it became leader or stepped down
 *   memdi_raft_lossy_elections_total       times that it became leader although acknowledged
 *                                          writes may be missing
 *   memdi_raft_proposals_total             operations that it has appended as leader
 *   memdi_raft_snapshots_installed_total   leader's snapshots that replaced its table
 *   memdi_raft_lost_writes_total           writes removed from its log that are in no other log
 *   memdi_raft_reads_total                 groups of linearizable reads that it confirmed as leader:
 *                                          by="lease" at once, by="index" after asking a majority
 *   memdi_coordinator_requests_total       scripts and transactions that its coordinator answered
 *   memdi_coordinator_batches_total        batches of them that it committed
 *   memdi_coordinator_reruns_total         runs that it repeated after it had taken locks
 *   memdi_coordinator_aborts_total         batches that it gave up
 *   memdi_store_lock_seconds               how long the present batch has held its lock; else 0
 * </pre>
 */
final class ShardMeters {
  private final MeterRegistry registry;
  private final Tags tags;
  private final ReplicaBoard replica;
  private final Counter elections;
  private final Counter leadershipChanges;
  private final Counter lossyElections;
  private final Counter proposals;
  private final Counter snapshotsInstalled;
  private final Counter readsByLease;
  private final Counter readsByIndex;
  private final Map<CoordinatorEvent, Counter> coordinator = new EnumMap<>(CoordinatorEvent.class);

  ShardMeters(int shard, Keyspace keyspace, ReplicaBoard replica, MeterRegistry registry) {
    this.registry = registry;
    this.replica = replica;
    this.tags = Tags.of("shard", Integer.toString(shard), "keyspace", keyspace.name());
    gauge("memdi.raft.role", r -> number(r.role()));
    flag("memdi.raft.failed", r -> r.faults().failure().isPresent());
    flag("memdi.raft.forgetful", r -> r.isForgetful());
    flag("memdi.raft.set.aside", r -> r.faults().hasSetAside());
    flag("memdi.raft.majority.lost", r -> r.faults().hasLostMajority());
    flag("memdi.raft.leader.missing", r -> r.faults().leaderMissing().isPresent());
    gauge("memdi.raft.term", ReplicaBoard::term);
    gauge("memdi.raft.commit.index", ReplicaBoard::commitIndex);
    gauge("memdi.raft.applied.index", ReplicaBoard::appliedIndex);
    if (keyspace.isOnDisk()) {
      gauge("memdi.raft.persisted.index", ReplicaBoard::persistedIndex);
    }
    gauge("memdi.raft.log.bytes", ReplicaBoard::logBytes);
    gauge("memdi.store.keys", ReplicaBoard::keys);
    gauge("memdi.store.bytes", ReplicaBoard::bytes);
    FunctionCounter.builder("memdi.raft.lost.writes", replica, r -> r.losses().lost())
        .tags(tags)
        .register(registry);
    elections = counter(registry, "memdi.raft.elections", tags);
    leadershipChanges = counter(registry, "memdi.raft.leadership.changes", tags);
    lossyElections = counter(registry, "memdi.raft.lossy.elections", tags);
    proposals = counter(registry, "memdi.raft.proposals", tags);
    snapshotsInstalled = counter(registry, "memdi.raft.snapshots.installed", tags);
    readsByLease = counter(registry, "memdi.raft.reads", tags.and("by", "lease"));
    readsByIndex = counter(registry, "memdi.raft.reads", tags.and("by", "index"));
    gauge("memdi.store.lock.seconds", r -> r.lockAge().toMillis() / 1000.0);
    for (CoordinatorEvent event : CoordinatorEvent.values()) {
      String name =
          switch (event) {
            case REQUEST -> "memdi.coordinator.requests";
            case BATCH -> "memdi.coordinator.batches";
            case RERUN -> "memdi.coordinator.reruns";
            case ABORT -> "memdi.coordinator.aborts";
          };
      coordinator.put(event, counter(registry, name, tags));
    }
  }

  void coordinated(CoordinatorEvent event, int times) {
    Objects.requireNonNull(coordinator.get(event)).increment(times);
  }

  /** Takes an Iterable, since the Micrometer of Spring Boot 3 has no method for {@link Tags}. */
  private static Counter counter(MeterRegistry registry, String name, Iterable<Tag> tags) {
    return registry.counter(name, tags);
  }

  /** Removes all metrics of a shard that was dropped. */
  static void remove(int shard, MeterRegistry registry) {
    String number = Integer.toString(shard);
    registry.getMeters().stream()
        .filter(meter -> number.equals(meter.getId().getTag("shard")))
        .forEach(registry::remove);
  }

  void stepped(RaftCore before, Input input, StepResult step) {
    if (input instanceof Input.Propose propose && before.isLeader()) {
      for (Burst burst : propose.bursts()) {
        proposals.increment(burst.count());
      }
    }
    count(input, before, step.now());
    count(input, before, step.afterPersist());
  }

  private static boolean waitedUnderLease(RaftCore before, long token) {
    return before.role() instanceof Role.Leader leader
        && leader.reads().stream()
            .anyMatch(read -> read.token() == token && read.requestedAt() == RaftCore.NEVER);
  }

  private void count(Input input, RaftCore before, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.ServeReads serve) {
        // a lease answers the read that was asked for at once, unless it waits for an offer
        boolean byLease =
            before.parameters().leaseReads()
                && input instanceof Input.Read read
                && serve.tokens().equals(List.of(read.token()));
        for (long token : serve.tokens()) {
          (byLease || waitedUnderLease(before, token) ? readsByLease : readsByIndex).increment();
        }
      } else if (effect instanceof Effect.TermBegun) {
        elections.increment();
      } else if (effect instanceof Effect.BecameLeader || effect instanceof Effect.SteppedDown) {
        leadershipChanges.increment();
        if (effect instanceof Effect.BecameLeader elected && elected.lossy()) {
          lossyElections.increment();
        }
      } else if (effect instanceof Effect.InstallSnapshot) {
        snapshotsInstalled.increment();
      }
    }
  }

  private static int number(Status.Role role) {
    return switch (role) {
      case UNBORN -> 0;
      case LEARNER -> 1;
      case FOLLOWER -> 2;
      case CANDIDATE -> 3;
      case LEADER -> 4;
    };
  }

  private void flag(String name, Predicate<ReplicaBoard> isSet) {
    gauge(name, board -> isSet.test(board) ? 1 : 0);
  }

  private void gauge(String name, ToDoubleFunction<ReplicaBoard> value) {
    Gauge.builder(name, replica, value).tags(tags).strongReference(true).register(registry);
  }
}
