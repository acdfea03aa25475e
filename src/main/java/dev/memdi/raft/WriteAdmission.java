package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.PopReceipt;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.raft.RejectedBurst.Reason;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.request.SeenBursts;
import dev.memdi.store.BurstDryRun;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.Store;
import dev.memdi.store.WriteThrottle;
import dev.memdi.store.capacity.ShardPressure;
import dev.memdi.store.capacity.ShardPressure.Admission;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Decides whether a write of an edge enters the {@link RequestBatcher}, is rejected, or is marked
 * as lacking capacity. Writes that do not fit into memory yet wait in their order: see {@link
 * ShardPressure}.
 */
final class WriteAdmission {
  private static final Duration READMIT_AFTER = Duration.ofMillis(2);

  /** Entries of that size may take longer to commit than an edge waits. */
  private static final long LARGE_ENTRIES = 3 << 20;

  /** The disks get that long for a large entry, after it has arrived: 20 MB/s. */
  private static final long NANOS_PER_STORED_BYTE = 50;

  private static final int MIN_DRY_RUN = 1 << 10;
  private static final int MAX_DRY_RUN = 8 << 20;

  private static final long QUEUED = -1;

  /** Beside full disks, only a burst up to this size may be worth an entry: it may delete keys. */
  private static final int SMALL_BURST = 4 << 10;

  /** A write that waits for eviction, or for the store to apply the index {@code awaited}. */
  private record Delayed(Replicator.Write write, long since, long awaited) {}

  private final ReplicatorContext shared;
  private final ReplicaEnvironment environment;
  private final int shard;
  private final ActorRef<Store.Command> store;
  private final PublishedTable table;
  private final CoreDriver driver;
  private final RequestBatcher batcher;
  private final ShardPressure eviction;
  private final SeenBursts execs = new SeenBursts();
  private final Deque<Delayed> delayed = new ArrayDeque<>();
  private final ReplicaMemory memory;
  private long appliedAtRejection = -1;
  private long movedAt; // when a rejection first saw that index
  private long largeMovedAt; // when large entries were last in transit, or absent
  private long lastCopy; // no earlier than the index of the last copy, or QUEUED
  private boolean readmitting;
  private boolean isRecovering; // until the first write: the node may be fuller than it has counted
  private boolean evicted; // whether the policy did so at the last heartbeat

  WriteAdmission(ReplicatorContext shared, CoreDriver driver, RequestBatcher batcher) {
    this.shared = shared;
    this.environment = shared.environment;
    this.shard = shared.shard;
    this.isRecovering = shard < Keyspaces.SYSTEM_SHARD;
    this.store = shared.actors.store();
    this.table = shared.actors.publishedTable();
    this.driver = driver;
    this.memory = driver.pressure().memory;
    this.batcher = batcher;
    this.eviction =
        new ShardPressure(
            shard,
            environment.memory(),
            environment.use(),
            () -> store.tell(new Store.ReviewEviction()));
    table.evictOn(eviction);
    boolean isLogged = shard < Keyspaces.SYSTEM_SHARD && environment.log().isPresent();
    environment.memory().share(shard).logged(isLogged);
    environment.listener().counting(shard, shared.requests);
    environment.listener().limitedBy(shard, environment.use());
  }

  /** A coordinator's messages never wait, since its locks may keep keys from being evicted. */
  void write(Replicator.Write write) {
    RaftCore core = driver.core();
    isRecovering =
        isRecovering
            && environment.memory().mayFillByRecovery(driver.tableBytes() + core.log().bytes());
    long awaited =
        core.isLeader() && (isRecovering || isCapacityLimited()) ? lastPossiblyCommitted() : 0;
    int bytes = write.burst().size();
    if (delayed.isEmpty()
        && !isThrottled()
        && !lacksMemoryFor(write)
        && !isRecovering
        && !eviction.policy().evicts()
        && table.appliedIndex() >= awaited) {
      admit(markIfNearlyFull(markIfFull(write, awaited)));
      return;
    }
    long now = environment.clock().nanos();
    if (BurstContent.of(write.burst()) == BurstContent.COORDINATION) {
      admit(marked(write, eviction.admission(0, now), awaited));
    } else if (!delayed.isEmpty()
        && (memory.delayed.bytes() + bytes > environment.raft().pendingBytes()
            || !memory.canDelay(bytes)
            || (batcher.isTooLong(now - delayed.element().since) && !isCopying()))) {
      write.rejectTo().tell(new RejectedBurst(shard, write.number(), new Reason.Busy()));
    } else {
      delayed.add(new Delayed(write, now, awaited));
      memory.delayed.set(memory.delayed.bytes() + MemoryAccount.sizeOf(bytes));
      if (!isThrottled() && lacksMemoryFor(write)) {
        memory.waited();
      }
      admitDelayed();
    }
  }

  private boolean lacksMemoryFor(Replicator.Write write) {
    return memory.delays(write.burst().size()) || waitsForCopy(write);
  }

  /** A write that outruns a resharding waits like one that lacks memory. */
  private boolean isThrottled() {
    WriteThrottle throttle = table.throttle();
    return throttle != null && throttle.holds();
  }

  private boolean waitsForCopy(Replicator.Write write) {
    return isCopying() && mayCopy(write);
  }

  /**
   * Whether a write may add much more data than it brings, with little memory left. Each edge sends
   * one such write at a time, but together they could pass the limit by far.
   */
  private boolean mayCopy(Replicator.Write write) {
    return memory.isReservation(BurstDecoder.lastAllowance(write.burst()))
        && environment.memory().hasLittleCapacity(shard);
  }

  private boolean isCopying() {
    long lastIndex = driver.core().log().lastIndex();
    if (lastCopy == QUEUED && shared.writes.isEmpty()) {
      lastCopy = lastIndex;
    }
    return lastCopy == QUEUED || table.appliedIndex() < Math.min(lastCopy, lastIndex);
  }

  /**
   * A follower or an earlier leader may have acknowledged the writes up to this index. Until the
   * store has applied them, its size could refuse a write for which a delete has freed memory.
   */
  private long lastPossiblyCommitted() {
    RaftCore core = driver.core();
    return core.log().termAt(core.commit()) == core.term()
        ? Math.max(core.commit(), core.offered())
        : core.log().lastIndex();
  }

  void readmit() {
    readmitting = false;
    admitDelayed();
  }

  /** Rejects delayed writes without leadership: the log may lose the indices that they await. */
  void rejectIfDeposed() {
    if (!driver.core().isLeader()) {
      admitDelayed();
    }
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
    if (isRecovering && admission == Admission.CHECK_ROOM && isUncounted(delayed.element())) {
      admission = Admission.WAIT;
    }
    while (!delayed.isEmpty() && !mustWait(delayed.element(), admission)) {
      Replicator.Write write = delayed.element().write;
      int bytes = write.burst().size();
      boolean lacksMemory = batcher.takesWrites() && (isThrottled() || memory.delays(bytes));
      // A huge write of another node waits there, since that node has a copy anyway.
      boolean returns = memory.isHuge(bytes) && write.replyTo().path().address().hasGlobalScope();
      if ((lacksMemory && !returns && !batcher.isTooLong(2 * (now - delayed.element().since)))
          || (batcher.takesWrites() && waitsForCopy(write))) {
        admission = Admission.WAIT;
        break;
      }
      long awaited = delayed.remove().awaited;
      memory.delayed.set(memory.delayed.bytes() - MemoryAccount.sizeOf(bytes));
      isRecovering &= !batcher.takesWrites();
      if (lacksMemory) { // before its edge times out, with an unknown outcome
        movedAt = now;
        rejectAsBusy(write);
      } else {
        admit(marked(write, admission, awaited));
      }
    }

    if (!delayed.isEmpty() && !readmitting) {
      readmitting = true;
      ActorRef<Replicator.Command> self = shared.actor.getSelf();
      if (admission != Admission.WAIT && delayed.element().awaited <= driver.passedToStore()) {
        store.tell(new Store.Run(() -> self.tell(new Replicator.Readmit())));
      } else {
        var _ = shared.actor.scheduleOnce(READMIT_AFTER, self, new Replicator.Readmit());
      }
    }
  }

  /** The store makes an index unsized before its replay ends, so the indexes are asked last. */
  private boolean isUncounted(Delayed write) {
    return table.appliedIndex() < write.awaited
        || table.isReplayingFrom(write.awaited)
        || environment.memory().hasUnsizedIndexes();
  }

  private boolean mustWait(Delayed write, Admission admission) {
    return batcher.takesWrites()
        && (admission == Admission.WAIT
            || (admission == Admission.CHECK_ROOM && table.appliedIndex() < write.awaited));
  }

  /** Eviction frees no disk soon enough, and no memory for a copy, so these are still refused. */
  private Replicator.Write marked(Replicator.Write write, Admission admission, long awaited) {
    return admission == Admission.CHECK_ROOM
            || (shard < Keyspaces.SYSTEM_SHARD && environment.memory().room(shard) != Room.FREE)
        ? markIfNearlyFull(markIfFull(write, awaited))
        : markIfNearlyFull(write);
  }

  /**
   * Tells the waiting edges that large entries move, so that they keep waiting and do not retry.
   */
  void reportLargeEntries(boolean areInTransit) {
    long now = environment.clock().nanos();
    long bytes =
        driver.core().isLeader() ? driver.core().log().bytesAfter(driver.core().commit()) : 0;
    if (areInTransit || bytes < LARGE_ENTRIES) {
      largeMovedAt = now;
    }
    if (bytes >= LARGE_ENTRIES && now - largeMovedAt < bytes * NANOS_PER_STORED_BYTE) {
      movedAt = now;
      shared.writes.reportProgress();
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
    WriteThrottle throttle = table.throttle();
    if (throttle != null) {
      throttle.admitted(write.burst().size());
    }
    if (!batcher.takesWrites()) {
      write.rejectTo().tell(batcher.rejection(write.number()));
    } else if (environment.memory().lacksLog(shard) && !fitsReserve(write, content)) {
      write.rejectTo().tell(new RejectedBurst(shard, write.number(), new Reason.LogFull()));
    } else if (content != BurstContent.COORDINATION // its requests were counted
        && environment.use().limitsRate()
        && !PopReceipt.isAloneIn(write.burst())
        && !environment.use().admits(write.burst().count(), environment.clock().nanos())) {
      write.rejectTo().tell(new RejectedBurst(shard, write.number(), new Reason.OverRate()));
    } else if (content == BurstContent.EXECS) {
      long shardTime = driver.core().shardTime(environment.clock().nanos());
      if (execs.add(write.number(), write.burst(), shardTime)) {
        environment.coordinator().arrived(write.burst(), shardTime, write.replyTo());
      }
    } else if (batcher.write(write, !isCapacityLimited())) {
      shared.requests.add(write.burst().count());
      lastCopy = mayCopy(write) ? QUEUED : lastCopy;
    } else {
      rejectAsBusy(write);
    }
  }

  /**
   * Even a write that its store refuses takes space in the log, and elections need the last of it.
   * A coordinator's messages always pass, since they release locks.
   */
  private boolean fitsReserve(Replicator.Write write, BurstContent content) {
    int bytes = write.burst().size();
    long logged = content == BurstContent.EXECS ? 0 : bytes + 256; // with the journal's headers
    return (content != BurstContent.PLAIN || bytes <= SMALL_BURST)
        && (environment.memory().takeLogAllowance(logged) || content == BurstContent.COORDINATION);
  }

  /** Empty answers tell the edge that the queue moves, though it may hold only others' writes. */
  private void rejectAsBusy(Replicator.Write write) {
    long now = environment.clock().nanos();
    if (table.appliedIndex() != appliedAtRejection) {
      appliedAtRejection = table.appliedIndex();
      movedAt = now;
    }
    if (now - movedAt < environment.raft().suspectAfter().min().toNanos()) {
      environment.sender().send(write.replyTo(), new Answers(shard, Answers.Progress.QUEUE), 0);
    }
    write.rejectTo().tell(new RejectedBurst(shard, write.number(), new Reason.Busy()));
  }

  /**
   * Whether admission depends on the sizes of this node's tables. Followers then get no offers,
   * since the next write would have to wait for the leader's store anyway.
   */
  private boolean isCapacityLimited() {
    return environment.use().limitsData() || roomOnNodes() != Room.FREE;
  }

  /** Operators need the catalog to gain capacity: to add a node, or to move or drop data. */
  private Room roomOnNodes() {
    return shard < Keyspaces.SYSTEM_SHARD
        ? environment.memory().roomWithoutEviction(shard)
        : Room.FREE;
  }

  /** A large burst is not worth the copy: it brings its data, and has no short commands. */
  private Replicator.Write markIfNearlyFull(Replicator.Write asked) {
    return environment.memory().hasLittleCapacity(shard) && asked.burst().size() < LARGE_ENTRIES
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
  private Replicator.Write markIfFull(Replicator.Write asked, long awaited) {
    Room room = roomOnNodes();
    if (room == Room.FREE && !environment.use().isFull()) {
      return asked;
    }
    Burst burst = BurstEncoder.without(room == Room.FREE ? Room.OVER_QUOTA : room, asked.burst());
    PublishedTable.View view = awaited > 0 && isWorthDryRun(burst) ? table.lookAgainSoon() : null;
    if (view != null && view.appliedIndex() >= awaited) {
      long shardTime = driver.core().shardTime(environment.clock().nanos());
      burst = BurstDryRun.withoutRefused(burst, view, shardTime);
    }
    return new Replicator.Write(
        asked.number(), burst, List.of(), asked.replyTo(), asked.rejectTo());
  }

  /** A dry run copies the burst's values on the event loop, and without a reservation. */
  private boolean isWorthDryRun(Burst burst) {
    int bytes = burst.size();
    return bytes >= MIN_DRY_RUN
        && bytes <= MAX_DRY_RUN
        && !memory.isHuge(bytes)
        && BurstContent.of(burst) == BurstContent.PLAIN
        && Feature.OMITTED_WRITES.isIn(shared.view);
  }
}
