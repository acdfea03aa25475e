package dev.memdi.coordination;

import dev.memdi.api.Assurance;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A shard of the {@link CommitModel}: a log, a leader that applies it at once, and a follower. */
final class PerfectShard {
  private static final long HISTORY_BYTES = 1 << 20;
  private static final long LOSS_SKIPS = 1_000;

  /** An entry, which takes the indices up to {@code lastIndex}. */
  private record Logged(long stamp, Burst burst, long lastIndex) {}

  private final int number;
  private final StoreRules rules;
  private final Consumer<Consumer<Invariant>> invariants;
  private final List<Logged> log = new ArrayList<>();
  private StateMachine leader;
  private StateMachine follower;
  private int replicated;
  WriteBounds.Room room = WriteBounds.Room.FREE;
  long memory = WriteBounds.BY_WORK;
  long awayUntil;
  private long latest;

  /** At first the shards' clocks are hours apart, so the time of the wrong shard shows in a TTL. */
  long clockOffset;

  PerfectShard(int number, StoreRules rules, Consumer<Consumer<Invariant>> invariants) {
    this.number = number;
    this.rules = rules;
    this.clockOffset = 10_000_000L * (1 + (number + 1) % CommitModel.SHARDS);
    this.invariants = invariants;
    this.leader = empty();
    this.follower = empty();
  }

  private StateMachine empty() {
    return new StateMachine(number, HISTORY_BYTES, rules, new MemoryTable());
  }

  long time(long now) {
    latest = Math.max(latest, now + clockOffset);
    return latest;
  }

  long keys() {
    return leader.keys();
  }

  /** The size of all entries. */
  long logBytes() {
    return log.stream().mapToLong(entry -> entry.burst.bytes().length()).sum();
  }

  /** The size of the effects that it keeps for a later coordinator. */
  long decisionBytes() {
    return leader.transactions().decision().orElseThrow().effects().values().stream()
        .mapToLong(Bytes::length)
        .sum();
  }

  boolean isUsed() {
    return leader.transactions().isUsed();
  }

  /** Messages of coordinators share one session, which keeps snapshots small. */
  Burst burst(long session, Operation.Write write) {
    boolean ofCoordinator = write instanceof Operation.Coordination;
    var bounds = new WriteBounds(1 << 20, 1 << 20, memory, room);
    BurstEncoder encoder = new BurstEncoder(ofCoordinator ? Long.MAX_VALUE : session, bounds);
    long sequence = ofCoordinator ? session : 1;
    encoder.add(sequence, write);
    return encoder.build(sequence);
  }

  /** A write that meets a lock gets no reply. */
  void write(long session, Operation.Write write, long now, Consumer<Outcome> reply) {
    Burst burst = burst(session, write);
    invariants.accept(invariant -> invariant.proposed(number, burst));
    append(new Logged(time(now), burst, leader.appliedIndex() + 1), reply);
  }

  void expire(long now) {
    if (leader.nextDeadline() <= time(now)) {
      append(
          new Logged(time(now), BurstEncoder.expire(time(now)), leader.appliedIndex() + 1),
          _ -> {});
    }
  }

  /** A read that meets a lock gets no reply. */
  void read(Operation.Read read, long now, Consumer<Outcome> reply) {
    if (leader.touchesDue(read, time(now))) {
      expire(now);
    }
    if (!StateMachines.isLocked(leader, read)) {
      reply.accept(
          new Outcome.Done(
              leader.read(read, time(now), Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE),
              new Assurance.Linearizable()));
    }
  }

  private void append(Logged entry, Consumer<Outcome> reply) {
    log.add(entry);
    StateMachines.apply(leader, entry.stamp, entry.burst, entry.lastIndex, reply);
    checkLeader();
  }

  private void checkLeader() {
    invariants.accept(
        invariant -> invariant.applied(number, "leader", leader.appliedIndex(), leader));
  }

  /** The follower applies all but the last entries. */
  void replicate(int behind) {
    for (; replicated < log.size() - behind; replicated++) {
      Logged entry = log.get(replicated);
      StateMachines.apply(follower, entry.stamp, entry.burst, entry.lastIndex, _ -> {});
    }
  }

  /** The leader starts again from a snapshot. */
  void restart() {
    ShardSnapshot snapshot = StateMachines.inMemory(leader.capture(1 << 16));
    leader = empty();
    leader.install(snapshot);
    checkLeader();
  }

  /** An accepted loss: the last entries are gone, and their indices are not used again. */
  void loseTail(int entries) {
    long next = leader.appliedIndex() + LOSS_SKIPS;
    log.subList(Math.max(0, log.size() - entries), log.size()).clear();
    log.add(new Logged(0, BurstEncoder.expire(0), next));
    follower = empty();
    replicated = 0;
    replicate(0);
    leader = follower;
    restart();
  }

  PublishedTable atLeader() {
    return StateMachines.published(leader);
  }

  PublishedTable atFollower() {
    return StateMachines.published(follower);
  }
}
