package dev.memdi.raft;

import dev.memdi.api.Burst;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.RequestCounter;
import dev.memdi.raft.maintenance.MaintenancePlan;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.store.Store;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Collects the requests of edges while the replica is busy, and passes them to its core as one
 * step.
 */
final class RequestBatcher {
  private final ReplicaEnvironment environment;
  private final int shard;
  private final ActorRef<Store.Command> store;
  private final WriteQueue writes;
  private final ReadQueue reads;
  private final EffectExecutor effects;
  private final Optional<LogWriter> log;
  private final CoreDriver driver;
  private final Runnable askToFlush;
  private final RequestCounter requests;
  private boolean flushing;

  /**
   * @param askToFlush makes {@link #flush} run once the other messages in the mailbox have arrived
   */
  RequestBatcher(
      ReplicaEnvironment environment,
      int shard,
      ReplicaActors actors,
      WriteQueue writes,
      ReadQueue reads,
      EffectExecutor effects,
      Optional<LogWriter> log,
      CoreDriver driver,
      Runnable askToFlush) {
    this.environment = environment;
    this.shard = shard;
    this.store = actors.store();
    this.writes = writes;
    this.reads = reads;
    this.effects = effects;
    this.log = log;
    this.driver = driver;
    this.askToFlush = askToFlush;
    this.requests = new RequestCounter(actors.reads()::served);
    environment.listener().counting(shard, requests);
    environment.listener().limitedBy(shard, environment.use());
  }

  void write(Replicator.Write asked) {
    Replicator.Write write = withinRoom(asked);
    if (!core().isLeader() || MaintenancePlan.isTransferring(core())) {
      write.rejectTo().tell(rejection(write.number()));
    } else if (!environment.use().admits(write.burst().count(), environment.clock().nanos())) {
      write
          .rejectTo()
          .tell(new RejectedBurst(shard, write.number(), new RejectedBurst.Reason.OverRate()));
    } else if (!writes.add(write, pendingBytes())) {
      write
          .rejectTo()
          .tell(new RejectedBurst(shard, write.number(), new RejectedBurst.Reason.Busy()));
    } else {
      requests.add(write.replyTo(), write.burst().count());
      flushLater();
    }
  }

  private Replicator.Write withinRoom(Replicator.Write asked) {
    // operators need the catalog to make room: to add a node, or to move or drop data
    if (shard < Keyspaces.SYSTEM_SHARD && environment.memory().isFull(shard)) {
      return without(WriteBounds.Room.FULL, asked);
    }
    return environment.use().isFull() ? without(WriteBounds.Room.OVER_QUOTA, asked) : asked;
  }

  /**
   * When there is no room, writes that add data are rejected as they are applied, by an entry in
   * the log, so that every replica does the same. The result is not known before, so {@code
   * ack=leader} does not apply.
   */
  private static Replicator.Write without(WriteBounds.Room room, Replicator.Write asked) {
    return new Replicator.Write(
        asked.number(),
        BurstEncoder.without(room, asked.burst()),
        List.of(),
        asked.replyTo(),
        asked.rejectTo());
  }

  /** A command of the store itself. */
  void propose(Burst burst) {
    if (core().isLeader()) {
      writes.addOwn(burst);
      flushLater();
    }
  }

  void read(Replicator.Read read) {
    long count = 0;
    for (NumberedRead one : read.reads()) {
      count += RequestCounter.weight(one.read());
    }
    requests.add(read.replyTo(), count);
    read(new ReadQueue.OfEdge(read));
  }

  void read(ReadQueue.Waiting read) {
    if (core().isLeader()) {
      reads.add(read);
      flushLater();
    } else {
      read.reject(this::rejection);
    }
  }

  void readLocal(Replicator.ReadLocal read) {
    long now = environment.clock().nanos();
    store.tell(
        new Store.ReadLocal(
            read.replyTo(),
            read.reads(),
            core().shardTime(now),
            effects.readPermit(core()).staleness(now)));
  }

  private void flushLater() {
    if (!flushing) {
      flushing = true;
      askToFlush.run();
    }
  }

  void flush() {
    flushing = false;
    if (!writes.isEmpty()) {
      List<Burst> bursts = writes.bursts();
      if (core().isLeader()) {
        driver.step(new Input.Propose(bursts));
      }
      writes.rejectRest(this::rejection);
    }
    if (reads.hasWaiting()) {
      driver.step(new Input.Read(reads.token(), environment.clock().resumedAt()));
    }
  }

  /**
   * The size of the entries that are not committed yet, or committed but not on this node's disk,
   * which may be the slowest.
   */
  private long pendingBytes() {
    return core().log().bytesAfter(core().commit()) + log.map(LogWriter::waitingBytes).orElse(0L);
  }

  private RejectedBurst rejection(long number) {
    if (core().leader().isPresent()) {
      effects.leaderAwaited();
    }
    return effects.rejection(number, core());
  }

  private RaftCore core() {
    return driver.core();
  }
}
