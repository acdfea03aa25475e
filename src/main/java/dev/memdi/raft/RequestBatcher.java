package dev.memdi.raft;

import dev.memdi.api.Burst;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.environment.GroupCommit;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.maintenance.LogRetention;
import dev.memdi.raft.maintenance.MaintenancePlan;
import dev.memdi.raft.request.AskedFollowers;
import dev.memdi.raft.storage.LogWriter;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Collects admitted requests while the replica is busy, and passes them to its core as one step.
 * Writes wait in their order for {@link BackPressure}, and under load for the next {@link
 * GroupCommit}.
 */
final class RequestBatcher {
  private final ReplicatorContext shared;
  private final ReplicaEnvironment environment;
  private final WriteQueue writes;
  private final ReadQueue reads;
  private final CoreDriver driver;
  private final BackPressure pressure;
  private final AskedFollowers followers = new AskedFollowers();
  private final GroupCommit.Member group;
  private boolean lingers; // its writes wait for the next group
  private long proposedAt = RaftCore.NEVER;
  private boolean deferring; // its timer runs
  private boolean flushing;

  RequestBatcher(ReplicatorContext shared, CoreDriver driver) {
    this.shared = shared;
    this.environment = shared.environment;
    this.writes = shared.writes;
    this.reads = shared.reads;
    this.driver = driver;
    this.pressure = driver.pressure();
    ActorRef<Replicator.Command> self = shared.actor.getSelf();
    this.group = environment.groups().join(() -> self.tell(new Replicator.Flush()));
  }

  /**
   * Queues a write, or returns false if the queue is full or stalled.
   *
   * @param mayOffer whether the follower on the edge's node may answer the write
   */
  boolean write(Replicator.Write write, boolean mayOffer) {
    if (isStalled()
        || !writes.add(
            write,
            followers.of(write.burst(), core()),
            mayOffer,
            pendingBytes() + pressure.entries.bytes(),
            environment.clock().nanos())) {
      return false;
    }
    if (writes.areUrgent()) {
      driver.countMemory();
    }
    proposeLater();
    return true;
  }

  /** Proposes a command of the store itself, such as an expiry. */
  void propose(Burst burst) {
    if (core().isLeader() && !isStalled()) {
      writes.addOwn(burst, environment.clock().nanos());
      proposeLater();
    }
  }

  private void proposeLater() {
    if (!lingers || writes.areUrgent()) {
      flushLater();
    }
  }

  /** Whether a further write would probably time out in the queue. */
  private boolean isStalled() {
    return isTooLong(writes.waited(environment.clock().nanos()));
  }

  boolean isTooLong(long waited) {
    return waited > environment.settings().get().requests().timeout().toNanos();
  }

  /** Queues a linearizable read, or rejects it if this replica does not lead. */
  void read(ReadQueue.Waiting read) {
    if (core().isLeader()) {
      reads.add(read);
      flushLater();
    } else {
      read.reject(this::rejection);
    }
  }

  /** Lets writes that were held back proceed, if there is free memory or no leadership any more. */
  void resume() {
    if (writes.takeRelease(core().commit())) {
      driver.step(new Input.AnnounceCommit()); // the coordinator reads the replica on its node
    }
    group.committed(core().commit(), core().isLeader());
    if (!flushing && !writes.isEmpty() && (!takesWrites() || (!lingers && room() > 0))) {
      flushLater();
    }
  }

  boolean takesWrites() {
    return core().isLeader() && !MaintenancePlan.isTransferring(core());
  }

  private long room() {
    LogRetention retention = driver.retention();
    long room = retention.room();
    if (room != Long.MAX_VALUE
        && writes.waited(environment.clock().nanos()) >= retention.longestHold(core())) {
      room = Long.MAX_VALUE;
    }
    return Math.min(room, pressure.room(this::pendingBytes));
  }

  private void flushLater() {
    if (!flushing) {
      flushing = true;
      shared.actor.getSelf().tell(new Replicator.Flush()); // behind the requests in the mailbox
    }
  }

  void flush() {
    flushing = false;
    if (reads.hasWaiting()) { // first, so that they need not wait for the new entry
      boolean conflicts = reads.conflictsWith(driver.offered());
      driver.step(new Input.Read(reads.token(), environment.clock().resumedAt(), conflicts));
    }
    boolean joinsGroup = !writes.isEmpty() && takesWrites() && !writes.areUrgent();
    lingers = joinsGroup && !group.mayPropose(writes.count());
    if (!writes.isEmpty() && !lingers) {
      if (core().isLeader()) {
        proposeWaiting(joinsGroup);
      }
      if (!takesWrites()) {
        writes.rejectRest(this::rejection);
      }
    }
  }

  private void proposeWaiting(boolean joinsGroup) {
    long now = environment.clock().nanos();
    Duration interval = environment.raft().deferFor();
    boolean defers =
        core().configuration().voterCount() > 2
            && proposedAt != RaftCore.NEVER
            && now - proposedAt < interval.toNanos()
            && !hasSickVoter();
    Input.Propose proposal =
        writes.proposal(room(), defers, environment.turns().get().saving(core(), now));
    if (proposal.bursts().isEmpty()) {
      return;
    }
    proposedAt = now;
    driver.step(proposal);
    if (joinsGroup && core().commit() < core().log().lastIndex()) {
      group.proposed(core().log().lastIndex());
    }
    if (proposal.defers() && !deferring) {
      deferring = true;
      Duration due = HeartbeatSchedule.untilMultiple(interval, now); // with all other shards

      var _ = shared.actor.scheduleOnce(due, shared.actor.getSelf(), new Replicator.SendDeferred());
    }
  }

  /** The majority that gets entries at once could include that voter, and would wait for it. */
  private boolean hasSickVoter() {
    return !shared.view.sick().isEmpty()
        && core().configuration().voters().stream()
            .anyMatch(it -> shared.view.isSick(it.id().name()));
  }

  void sendDeferred() {
    deferring = false;
    driver.step(new Input.SendDeferred());
  }

  /** The catalog's followers have no session to answer, so they get no offers. */
  void viewChanged(ClusterView view) {
    if (shared.shard < Keyspaces.SYSTEM_SHARD) {
      followers.viewChanged(view);
    }
  }

  /**
   * The size of the entries that are not committed yet, or committed but not on this node's disk,
   * which may be the slowest.
   */
  private long pendingBytes() {
    return core().log().bytesAfter(core().commit())
        + shared.log.map(LogWriter::waitingBytes).orElse(0L);
  }

  RejectedBurst rejection(long number) {
    if (core().leader().isPresent()) {
      driver.leaderAwaited();
    }
    return driver.rejection(number);
  }

  private RaftCore core() {
    return driver.core();
  }
}
