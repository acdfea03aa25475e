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
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of one shard's replica on this node, each with the tags {@code shard} and {@code
 * keyspace}.
 */
final class ShardMeters {
  private static final String READS =
      "Groups of linearizable reads, confirmed by lease (at once) or by index (a round trip)";

  private final MeterRegistry registry;

  /** An Iterable, since the Micrometer of Spring Boot 3 has no methods for {@link Tags}. */
  private final Iterable<Tag> tags;

  private final ReplicaBoard replica;
  private final Counter elections;
  private final Counter leadershipChanges;
  private final Counter lossyElections;
  private final Counter proposals;
  private final Counter snapshotsInstalled;
  private final Counter readsByLease;
  private final Counter readsByIndex;
  private final Map<CoordinatorEvent, Counter> coordinator = new EnumMap<>(CoordinatorEvent.class);

  ShardMeters(
      int shard,
      Keyspace keyspace,
      ReplicaBoard replica,
      BooleanSupplier isServing,
      MeterRegistry registry) {
    this.registry = registry;
    this.replica = replica;
    this.tags = Tags.of("shard", Integer.toString(shard), "keyspace", keyspace.name());
    registerGauges(keyspace);
    gauge(
        "memdi.raft.standby",
        "1 while the shard is loading or retired, so that it serves no client",
        _ -> isServing.getAsBoolean() ? 0 : 1);
    FunctionCounter.builder("memdi.raft.lost.writes", replica, r -> r.losses().lost())
        .description("Writes that were lost in a change of leader")
        .tags(tags)
        .register(registry);
    elections = counter("memdi.raft.elections", "Elections in which the replica was a candidate");
    leadershipChanges =
        counter(
            "memdi.raft.leadership.changes",
            "Times that the replica became leader or stepped down");
    lossyElections =
        counter(
            "memdi.raft.lossy.elections",
            "Elections won although acknowledged writes may be missing");
    proposals =
        counter("memdi.raft.proposals", "Operations that the replica has appended as leader");
    snapshotsInstalled =
        counter(
            "memdi.raft.snapshots.installed",
            "Snapshots of a leader that replaced the data of the replica");
    readsByLease = counter("memdi.raft.reads", READS, "by", "lease");
    readsByIndex = counter("memdi.raft.reads", READS, "by", "index");
    for (CoordinatorEvent event : CoordinatorEvent.values()) {
      Counter counter =
          switch (event) {
            case REQUEST ->
                counter(
                    "memdi.coordinator.requests",
                    "Scripts and transactions that the coordinator answered");
            case BATCH ->
                counter(
                    "memdi.coordinator.batches",
                    "Batches of scripts and transactions that were committed, or answered as reads");
            case RERUN ->
                counter(
                    "memdi.coordinator.reruns",
                    "Batches that ran again, as when other writes changed their keys");
            case ABORT ->
                counter(
                    "memdi.coordinator.aborts",
                    "Batches that were given up, as when a shard did not answer");
          };
      coordinator.put(event, counter);
    }
  }

  private void registerGauges(Keyspace keyspace) {
    gauge(
        "memdi.raft.role",
        "0 not initialised, 1 learner, 2 follower, 3 candidate, 4 leader",
        r -> number(r.role()));
    flag(
        "memdi.raft.failed",
        "1 if the replica has stopped permanently",
        r -> r.faults().failure().isPresent());
    flag(
        "memdi.raft.forgetful",
        "1 while the replica may lack acknowledged writes after a crash",
        r -> r.isForgetful());
    flag(
        "memdi.raft.set.aside",
        "1 until the replica has recovered from a damaged log",
        r -> r.faults().hasSetAside());
    flag(
        "memdi.raft.majority.lost",
        "1 while electing a leader could lose acknowledged writes",
        r -> r.faults().hasLostMajority());
    flag(
        "memdi.raft.leader.missing",
        "1 while the shard has had no leader for longer than elections take",
        r -> r.faults().leaderMissing().isPresent());
    gauge("memdi.raft.term", "Raft term of the replica", ReplicaBoard::term);
    gauge(
        "memdi.raft.commit.index",
        "Last log index known to be committed",
        ReplicaBoard::commitIndex);
    gauge(
        "memdi.raft.applied.index",
        "Last log index that the replica has applied",
        ReplicaBoard::appliedIndex);
    if (keyspace.isOnDisk()) {
      gauge(
          "memdi.raft.persisted.index",
          "Last log index written to disk; with async, its fsync may still be due",
          ReplicaBoard::persistedIndex);
      flag("memdi.raft.saving", "1 while the replica saves a snapshot", ReplicaBoard::isSaving);
    }
    gauge(
        "memdi.raft.log.bytes",
        "Size of the log in memory, without snapshots",
        ReplicaBoard::logBytes);
    gauge(
        "memdi.store.keys",
        "Keys of the replica; 0 while it is loading or retired",
        ReplicaBoard::servedKeys);
    gauge(
        "memdi.store.bytes",
        "Size of the keys and values of the replica, before compression",
        ReplicaBoard::bytes);
    flag("memdi.store.frozen", "1 while the keyspace is frozen", ReplicaBoard::isFrozen);
    gauge(
        "memdi.store.lock.seconds",
        "Time for which a batch of transactions has locked keys, or 0",
        r -> r.lockAge().toMillis() / 1000.0);
  }

  void coordinated(CoordinatorEvent event, int times) {
    Objects.requireNonNull(coordinator.get(event)).increment(times);
  }

  private Counter counter(String name, String description, String... moreTags) {
    return Counter.builder(name)
        .description(description)
        .tags(tags)
        .tags(moreTags)
        .register(registry);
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

  private void flag(String name, String description, Predicate<ReplicaBoard> isSet) {
    gauge(name, description, board -> isSet.test(board) ? 1 : 0);
  }

  private void gauge(String name, String description, ToDoubleFunction<ReplicaBoard> value) {
    Gauge.builder(name, replica, value)
        .description(description)
        .tags(tags)
        .strongReference(true)
        .register(registry);
  }
}
