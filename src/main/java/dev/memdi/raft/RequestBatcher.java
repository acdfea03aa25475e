package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.config.Settings;
import dev.memdi.raft.RejectedBurst.Reason;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.environment.GroupCommit;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.RequestCounter;
import dev.memdi.raft.maintenance.EntryRetention;
import dev.memdi.raft.maintenance.MaintenancePlan;
import dev.memdi.raft.request.AskedFollowers;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.Store;
import dev.memdi.store.capacity.ShardPressure;
import dev.memdi.store.capacity.ShardPressure.Admission;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Collects the requests of edges while the replica is busy, and passes them to its core as one
 * step. Writes that do not fit into memory yet wait in their order: see {@link BackPressure} and
 * {@link ShardPressure}. Under load, they also wait for the next {@link GroupCommit}.
 */
final class RequestBatcher {
  /** An open snapshot may double the memory of the table, if every key changes meanwhile. */
  static final int MAX_EXPORTS = 4;

  private static final Duration READMIT_AFTER = Duration.ofMillis(2);

  /** Entries of that size may take longer to commit than an edge waits. */
  private static final long LARGE_ENTRIES = 3 << 20;

  /** The disks get that long for a large entry, after it has arrived: 20 MB/s. */
  private static final long NANOS_PER_STORED_BYTE = 50;

  /** A write that waits for eviction, or for the store to apply the index {@code awaited}. */
  private record Delayed(Replicator.Write write, long since, long awaited) {}

  private final ActorContext<Replicator.Command> context;
  private final ReplicaEnvironment environment;
  private final int shard;
  private final ActorRef<Store.Command> store;
  private final PublishedTable table;
  private final WriteQueue writes;
  private final ReadQueue reads;
  private final Optional<LogWriter> log;
  private final CoreDriver driver;
  private final RequestCounter requests;
  private final BackPressure pressure;
  private final ShardPressure eviction;
  private final Deque<Delayed> delayed = new ArrayDeque<>();
  private final AskedFollowers followers = new AskedFollowers();
  private final GroupCommit.Member group;
  private boolean lingers; // its writes wait for the next group
  private long proposedAt = RaftCore.NEVER;
  private boolean deferring; // its timer runs
  private long delayedBytes;
  private long appliedAtRejection = -1;
  private long movedAt; // when a rejection first saw that index
  private long largeMovedAt; // when large entries were last in transit, or absent
  private boolean readmitting;
  private boolean evicted; // whether the policy did so at the last heartbeat
  private boolean flushing;

  RequestBatcher(
      ActorContext<Replicator.Command> context,
      ReplicaEnvironment environment,
      int shard,
      ReplicaActors actors,
      WriteQueue writes,
      ReadQueue reads,
      Optional<LogWriter> log,
      CoreDriver driver) {
    this.context = context;
    this.environment = environment;
    this.shard = shard;
    this.store = actors.store();
    this.table = actors.publishedTable();
    this.writes = writes;
    this.reads = reads;
    this.log = log;
    this.driver = driver;
    this.pressure = driver.pressure();
    this.requests = new RequestCounter(actors.reads()::served);
    this.eviction =
        new ShardPressure(
            shard,
            environment.memory(),
            environment.use(),
            () -> store.tell(new Store.ReviewEviction()));
    ActorRef<Replicator.Command> self = context.getSelf();
    this.group = environment.groups().join(() -> self.tell(new Replicator.Flush()));
    table.evictOn(eviction);
    environment.listener().counting(shard, requests);
    environment.listener().limitedBy(shard, environment.use());
  }

  /** A coordinator's messages never wait, since its locks may keep keys from being evicted. */
  void write(Replicator.Write write) {
    long awaited = core().isLeader() && isCapacityLimited() ? lastPossiblyCommitted() : 0;
    if (delayed.isEmpty() && !eviction.policy().evicts() && table.appliedIndex() >= awaited) {
      admit(markIfNearlyFull(markIfFull(write)));
      return;
    }
    long now = environment.clock().nanos();
    int bytes = write.burst().bytes().length();
    if (BurstContent.of(write.burst()) == BurstContent.COORDINATION) {
      admit(marked(write, eviction.admission(0, now)));
    } else if (!delayed.isEmpty()
        && (delayedBytes + bytes > environment.raft().pendingBytes()
            || isTooLong(now - delayed.element().since))) {
      write.rejectTo().tell(new RejectedBurst(shard, write.number(), new Reason.Busy()));
    } else {
      delayed.add(new Delayed(write, now, awaited));
      delayedBytes += bytes;
      admitDelayed();
    }
  }

  /**
   * A follower or an earlier leader may have acknowledged the writes up to this index. Until the
   * store has applied them, its size could refuse a write for which a delete has freed memory.
   */
  private long lastPossiblyCommitted() {
    RaftCore core = core();
    return core.log().termAt(core.commit()) == core.term()
        ? Math.max(core.commit(), core.offered())
        : core.log().lastIndex();
  }

  void readmit() {
    readmitting = false;
    admitDelayed();
  }

  private void admitDelayed() {
    if (delayed.isEmpty()) {
      return;
    }
    long now = environment.clock().nanos();
    if (table.isBusy()) {
      eviction.awaitLongRun(now);
    }
    Admission admission = eviction.admission(now - delayed.element().since, now);
    while (!delayed.isEmpty() && !mustWait(delayed.element(), admission)) {
      Replicator.Write write = delayed.remove().write;
      delayedBytes -= write.burst().bytes().length();
      admit(marked(write, admission));
    }
    if (!delayed.isEmpty() && !readmitting) {
      readmitting = true;
      ActorRef<Replicator.Command> self = context.getSelf();
      if (admission != Admission.WAIT && delayed.element().awaited <= driver.passedToStore()) {
        store.tell(new Store.Run(() -> self.tell(new Replicator.Readmit())));
      } else {
        var _ = context.scheduleOnce(READMIT_AFTER, self, new Replicator.Readmit());
      }
    }
  }

  private boolean mustWait(Delayed write, Admission admission) {
    return takesWrites()
        && (admission == Admission.WAIT
            || (admission == Admission.CHECK_ROOM && table.appliedIndex() < write.awaited));
  }

  /** Eviction frees no disk soon enough, so a full one still refuses writes. */
  private Replicator.Write marked(Replicator.Write write, Admission admission) {
    return admission == Admission.CHECK_ROOM
            || environment.memory().room(shard) == WriteBounds.Room.DISK_FULL
        ? markIfNearlyFull(markIfFull(write))
        : markIfNearlyFull(write);
  }

  /**
   * Tells the waiting edges that large entries move, so that they keep waiting and do not retry.
   */
  void reportLargeEntries(boolean areInTransit) {
    long now = environment.clock().nanos();
    long bytes = core().isLeader() ? core().log().bytesAfter(core().commit()) : 0;
    if (areInTransit || bytes < LARGE_ENTRIES) {
      largeMovedAt = now;
    }
    if (bytes >= LARGE_ENTRIES && now - largeMovedAt < bytes * NANOS_PER_STORED_BYTE) {
      movedAt = now;
      writes.reportProgress();
    }
  }

  /** Lets an idle store notice a new policy, a smaller quota, or the growth of other shards. */
  void reviewEviction() {
    boolean evicts = eviction.policy().evicts();
    if (evicts || evicted) {
      store.tell(new Store.ReviewEviction());
    }
    evicted = evicts;
  }

  private void admit(Replicator.Write write) {
    BurstContent content = BurstContent.of(write.burst());
    if (!takesWrites()) {
      write.rejectTo().tell(rejection(write.number()));
    } else if (content != BurstContent.COORDINATION // its requests were counted
        && !environment.use().admits(write.burst().count(), environment.clock().nanos())) {
      write.rejectTo().tell(new RejectedBurst(shard, write.number(), new Reason.OverRate()));
    } else if (content == BurstContent.EXECS) {
      long shardTime = core().shardTime(environment.clock().nanos());
      environment.coordinator().arrived(write.burst(), shardTime, write.replyTo());
    } else if (isStalled()
        || !writes.add(
            write,
            isCapacityLimited() ? null : followers.of(write.burst(), core()),
            pendingBytes() + pressure.entries.bytes(),
            environment.clock().nanos())) {
      rejectAsBusy(write);
    } else {
      requests.add(write.burst().count());
      proposeLater();
    }
  }

  /** Empty answers tell the edge that the queue moves, though it may hold only others' writes. */
  private void rejectAsBusy(Replicator.Write write) {
    long now = environment.clock().nanos();
    if (table.appliedIndex() != appliedAtRejection) {
      appliedAtRejection = table.appliedIndex();
      movedAt = now;
    }
    if (now - movedAt < environment.raft().suspectAfter().min().toNanos()) {
      environment.sender().send(write.replyTo(), new Answers(shard, List.of()), 0);
    }
    write.rejectTo().tell(new RejectedBurst(shard, write.number(), new Reason.Busy()));
  }

  /**
   * Whether admission depends on the sizes of this node's tables. Followers then get no offers,
   * since the next write would have to wait for the leader's store anyway.
   */
  private boolean isCapacityLimited() {
    return environment.use().limitsData()
        || (shard < Keyspaces.SYSTEM_SHARD
            && environment.memory().roomInLog(shard) != WriteBounds.Room.FREE);
  }

  private Replicator.Write markIfFull(Replicator.Write asked) {
    // operators need the catalog to gain capacity: to add a node, or to move or drop data
    WriteBounds.Room room =
        shard < Keyspaces.SYSTEM_SHARD
            ? environment.memory().roomInLog(shard)
            : WriteBounds.Room.FREE;
    if (room != WriteBounds.Room.FREE) {
      return markFull(room, asked);
    }
    return environment.use().isFull() ? markFull(WriteBounds.Room.OVER_QUOTA, asked) : asked;
  }

  /** A large burst is not worth the copy: it brings its data, and has no short commands. */
  private Replicator.Write markIfNearlyFull(Replicator.Write asked) {
    return environment.memory().hasLittleCapacity(shard)
            && asked.burst().bytes().length() < LARGE_ENTRIES
        ? new Replicator.Write(
            asked.number(),
            BurstEncoder.nearlyFull(asked.burst()),
            asked.ackLeader(),
            asked.replyTo(),
            asked.rejectTo())
        : asked;
  }

  /**
   * When there is no free memory, writes that add data are rejected as they are applied, by an
   * entry in the log, so that every replica does the same. The result is not known before, so
   * {@code ack=leader} does not apply.
   */
  private static Replicator.Write markFull(WriteBounds.Room room, Replicator.Write asked) {
    return new Replicator.Write(
        asked.number(),
        BurstEncoder.without(room, asked.burst()),
        List.of(),
        asked.replyTo(),
        asked.rejectTo());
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

  private boolean isTooLong(long waited) {
    return waited > environment.settings().get().requests().timeout().toNanos();
  }

  void read(Replicator.Read read) {
    if (core().isLeader() && pressure.reads.isFull()) {
      read.rejectTo().tell(new RejectedBurst(shard, read.number(), new Reason.Busy()));
      return;
    }
    long count = 0;
    for (NumberedRead one : read.reads()) {
      count += RequestCounter.weight(one.read());
    }
    requests.add(count);
    read(new ReadQueue.OfEdge(read, pressure.reads, environment.clock().nanos()));
  }

  private void read(ReadQueue.Waiting read) {
    if (core().isLeader()) {
      reads.add(read);
      flushLater();
    } else {
      read.reject(this::rejection);
    }
  }

  /** Starts to export a snapshot as soon as a linearizable read is allowed. */
  void openSnapshot(Replicator.OpenSnapshot request) {
    read(
        new ReadQueue.Waiting() {
          @Override
          public void serve(ActorRef<Store.Command> store, long shardTime) {
            export(request, shardTime);
          }

          @Override
          public void reject(LongFunction<RejectedBurst> rejection) {
            request.rejectTo().tell(rejection.apply(request.number()));
          }
        });
  }

  private void export(Replicator.OpenSnapshot request, long shardTime) {
    if (context.getChildren().size() >= MAX_EXPORTS) { // a replicator has no other children
      request.rejectTo().tell(new RejectedBurst(shard, request.number(), new Reason.Busy()));
      return;
    }
    context.spawnAnonymous(
        SnapshotExporter.create(
            environment.sender(),
            environment.raft().snapshot().chunkBytes(),
            new SnapshotExporter.Origin(driver.lineage(), core().term(), shardTime),
            environment.stores().isPresent()
                ? SnapshotExporter.MAX_AGE_WITH_ENGINE
                : SnapshotExporter.MAX_AGE,
            store,
            request.replyTo()),
        environment.stores().isPresent()
            ? DispatcherSelector.fromConfig(Settings.ENGINE_TRANSFERS)
            : Props.empty());
  }

  /**
   * A learner, or a follower that may lack loads, passes the reads on. If it knows no leader, their
   * session retries them.
   */
  void readLocal(Replicator.ReadLocal read) {
    boolean mayLackLoads = table.mayLackLoads();
    if (mayLackLoads && core().isLeader()) {
      readWhenCurrent(read);
    } else if (driver.readPermit().servesLocalReads()
        && (core().isLeader() || !(mayLackLoads || table.lifecycle().isLoading()))) {
      readHere(read);
    } else {
      driver
          .otherLeader()
          .ifPresent(leader ->
              environment.sender().send(leader, read, OperationSize.ofReads(read.reads())));
    }
  }

  /** A leader may lack loads too, if it is new or deposed. */
  private void readWhenCurrent(Replicator.ReadLocal local) {
    read(
        new ReadQueue.Waiting() {
          @Override
          public void serve(ActorRef<Store.Command> store, long shardTime) {
            readHere(local);
          }

          @Override
          public void reject(LongFunction<RejectedBurst> rejection) {
            // the session retries the reads
          }
        });
  }

  void readHere(Replicator.ReadLocal read) {
    if (pressure.reads.isFull()) {
      Outcome busy = new Outcome.Refused(new Refusal.Busy("the queue of waiting reads"));
      var all = read.reads().stream().map(it -> new Answers.Answer(it.sequence(), busy)).toList();
      Answers answers = new Answers(shard, all);
      environment.sender().send(read.replyTo(), answers, MessageSize.of(answers));
      return;
    }
    long now = environment.clock().nanos();
    store.tell(
        new Store.ReadLocal(
            read.replyTo(),
            read.reads(),
            core().shardTime(now),
            driver.readPermit().staleness(now),
            now));
    pressure.reads.sent(OperationSize.ofReads(read.reads()));
  }

  /** Lets writes that were held back proceed, if there is free memory or no leadership any more. */
  void resume() {
    if (!core().isLeader()) {
      admitDelayed(); // rejects them: the log may lose the indices that they await
    }
    if (writes.takeRelease(core().commit())) {
      driver.step(new Input.AnnounceCommit()); // the coordinator reads the replica on its node
    }
    group.committed(core().commit(), core().isLeader());
    if (!flushing && !writes.isEmpty() && (!takesWrites() || (!lingers && room() > 0))) {
      flushLater();
    }
  }

  private boolean takesWrites() {
    return core().isLeader() && !MaintenancePlan.isTransferring(core());
  }

  private long room() {
    EntryRetention retention = driver.retention();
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
      context.getSelf().tell(new Replicator.Flush()); // behind the requests in the mailbox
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
            && now - proposedAt < interval.toNanos();
    Input.Propose proposal = writes.proposal(room(), defers);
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

      var _ = context.scheduleOnce(due, context.getSelf(), new Replicator.SendDeferred());
    }
  }

  void sendDeferred() {
    deferring = false;
    driver.step(new Input.SendDeferred());
  }

  /** The catalog's followers have no session to answer, so they get no offers. */
  void viewChanged(ClusterView view) {
    if (shard < Keyspaces.SYSTEM_SHARD) {
      followers.viewChanged(view);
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
      driver.leaderAwaited();
    }
    return driver.rejection(number);
  }

  private RaftCore core() {
    return driver.core();
  }
}
