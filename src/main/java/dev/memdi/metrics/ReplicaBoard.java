package dev.memdi.metrics;

import dev.memdi.api.Clock;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.Status;
import dev.memdi.durable.LogHealth;
import dev.memdi.durable.disk.RecoveryProgress.Phase;
import dev.memdi.durable.disk.RecoveryProgress.Step;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.Space;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.loss.RemovedWriteRules;
import dev.memdi.raft.core.loss.RemovedWrites;
import dev.memdi.raft.environment.RequestCounter;
import dev.memdi.store.CommittedEntry;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreListener;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.capacity.KeyspaceUse;
import dev.memdi.store.search.IndexStatus;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.ShardLock;
import dev.memdi.table.TtlCounts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latest state of one replica. The threads of its replicator and its store write it; any thread
 * reads it.
 */
final class ReplicaBoard implements StoreListener {
  /**
   * A core with figures from its log. They were read on the owner's thread, since only that may
   * access the arrays that logs share.
   */
  private record Seen(RaftCore core, long lastIndex, long logBytes, SkippedIndices skips) {
    Status.Role role() {
      Configuration configuration = core.configuration();
      return switch (core.role()) {
        case Role.Leader _ -> Status.Role.LEADER;
        case Role.Candidate _ -> Status.Role.CANDIDATE;
        case Role.Follower _ when !configuration.isMember(core.self()) -> Status.Role.UNBORN;
        case Role.Follower _ ->
            configuration.isVoter(core.self()) ? Status.Role.FOLLOWER : Status.Role.LEARNER;
      };
    }

    /** The snapshot that is arriving, unless a later leader has sent entries instead. */
    Optional<Role.Arriving> arriving() {
      return core.role() instanceof Role.Follower follower
          ? follower.arriving().filter(it -> it.base().index() > core.commit())
          : Optional.empty();
    }

    List<Status.Peer> peers() {
      return core.configuration().members().stream()
          .map(member -> new Status.Peer(member.id(), member.voter(), lag(member.id())))
          .toList();
    }

    private Optional<Long> lag(NodeId member) {
      if (!(core.role() instanceof Role.Leader leader)) {
        return Optional.empty();
      }
      return member.equals(core.self())
          ? Optional.of(0L)
          : Optional.ofNullable(leader.peers().get(member))
              .map(progress -> skips.lag(progress.match(), lastIndex));
    }
  }

  /**
   * The batch that holds the shard's lock, and when this replica first saw that. {@code progress}
   * is {@link StateMachine#lockProgress}, which last grew at {@code movedNanos}.
   */
  private record Locked(BatchId by, long sinceNanos, long progress, long movedNanos) {}

  private static final long LONG_LOG_BYTES = 1 << 20; // less is applied within milliseconds

  private final int shard;
  private final Clock clock;
  private volatile @Nullable Locked locked;
  private volatile boolean hasRecovered;
  private volatile boolean frozen;
  private volatile boolean isOpen = true;
  private volatile boolean appliesUnderLock; // which may take long
  private volatile @Nullable Seen seen;
  private volatile @Nullable RequestCounter requests;
  private final AtomicReference<RemovedWrites> losses =
      new AtomicReference<>(RemovedWrites.empty(RemovedWriteRules.SOUND));
  private final ReplicaFaults faults;
  private volatile long replaysUntil; // the end of a long log that the replica has started with
  private volatile long replayBytes; // of that log
  private final AtomicLong replayedBytes = new AtomicLong();
  private volatile int arrivingChunks; // of the latest snapshot that was sent to this replica
  private volatile long startedWith; // entries up to this index were counted before a restart
  private volatile long persistedIndex;
  private volatile boolean saving;
  private volatile long appliedIndex;
  private volatile long keys;
  private volatile long bytes;
  private volatile TtlCounts ttls = new TtlCounts();
  private final LongAdder expired; // of the node
  private final LongAdder evicted;
  private long expiredBefore; // in the store, before its latest entries
  private long evictedBefore;
  private final DataMemory.Share memory;
  private final LogHealth log;
  private volatile @Nullable KeyspaceUse use;
  private final AtomicLong footprint = new AtomicLong(); // as counted in the node's memory
  private volatile Supplier<List<IndexStatus>> indexes = List::of;
  private final LeaderReports reports;
  private final SnapshotTransfers copies;

  ReplicaBoard(int shard, DataMemory memory, Clock clock, LongAdder expired, LongAdder evicted) {
    this.evicted = evicted;
    this.expired = expired;
    this.shard = shard;
    this.clock = clock;
    this.memory = memory.share(shard);
    this.log = new LogHealth(clock::nanos);
    this.faults = new ReplicaFaults(shard);
    this.reports = new LeaderReports(shard);
    this.copies = new SnapshotTransfers(shard);
  }

  TtlCounts ttls() {
    return ttls;
  }

  int shard() {
    return shard;
  }

  void stepped(RaftCore before, Input input, StepResult step) {
    RaftCore core = step.next();
    Seen last = seen;
    if (last == null) {
      startedWith = before.log().lastIndex();
      replaysUntil = before.log().bytes() > LONG_LOG_BYTES ? before.log().lastIndex() : 0;
      appliedIndex = replaysUntil > 0 ? 0 : appliedIndex; // it may be that of an earlier store
      replayBytes = before.log().bytes();
      replayedBytes.set(0);
    }
    if (input instanceof Input.Received(_, Message.SnapshotChunk chunk)) {
      arrivingChunks = chunk.chunks();
    }
    if (last == null || !last.core.configuration().equals(core.configuration())) {
      heldBy(core.configuration());
    }
    SkippedIndices skips = last == null ? SkippedIndices.of(before.log()) : last.skips;
    seen = new Seen(core, core.log().lastIndex(), core.log().bytes(), skips.after(step));
    copies.stepped(core, clock);
    if (core.leader().isPresent()) {
      faults.logFailure(null);
      log.works();
    }
    long millis = clock.epochMillis();
    losses.updateAndGet(ledger -> ledger.after(before, step, millis));
  }

  private void heldBy(Configuration configuration) {
    List<String> nodes = configuration.members().stream().map(each -> each.id().name()).toList();
    memory.heldBy(true, nodes::contains);
  }

  LogHealth log() {
    return log;
  }

  void limitedBy(KeyspaceUse keyspace) {
    use = keyspace;
    memory.relievedBy(keyspace::canEvict);
  }

  boolean isOverQuota() {
    KeyspaceUse keyspace = use;
    return keyspace != null && keyspace.isFull() && !keyspace.canEvict();
  }

  /** The writes that were removed from its log, also by earlier actors of this replica. */
  RemovedWrites losses() {
    return losses.get();
  }

  /**
   * The replica's state is unknown from now on.
   *
   * @param why the log is unusable, if the cause may pass by itself
   */
  void suspended(@Nullable String why) {
    seen = null;
    log.recovering(null);
    hasRecovered = false;
    faults.logFailure(why);
    if (why != null) {
      log.failed(why);
    }
  }

  ReplicaFaults faults() {
    return faults;
  }

  /** The replica has no data of its shard. */
  void becameBlank() {
    seen = null;
    log.recovering(null);
    hasRecovered = false;
    locked = null;
    frozen = false;
    persistedIndex = 0;
    appliedIndex = 0;
    keys = 0;
    ttls = new TtlCounts();
    bytes = 0;
    takes(0);
    memory.heldBy(false, _ -> false);
    log.works();
  }

  /**
   * Whether this replica's log is suspect: it may lack acknowledged entries until it has caught up.
   */
  boolean isForgetful() {
    Seen last = seen;
    return last != null && !last.core.logComplete();
  }

  @Override
  public void applying(StateMachine state) {
    if (locked != null) {
      appliesUnderLock = true;
    }
    expiredBefore = state.expired();
    evictedBefore = state.evictedKeys();
    if (losses.get().asks()) {
      losses.updateAndGet(ledger -> ledger.after(state.appliedIndex(), state::isSettled));
    }
  }

  /** The next large write is judged by the memory that this one has left. */
  @Override
  public void answering(StateMachine state) {
    takes(state.footprint());
  }

  @Override
  public void applied(long firstIndex, long lastIndex, StateMachine state) {
    boolean removed = state.expired() > expiredBefore || state.evictedKeys() > evictedBefore;
    if (removed && firstIndex > startedWith && role() == Status.Role.LEADER) {
      expired.add(state.expired() - expiredBefore);
      evicted.add(state.evictedKeys() - evictedBefore);
    }
    look(state);
  }

  /** Whether the replica has started with a long log, and has not applied all of that. */
  boolean isReplaying() {
    Seen latest = seen;
    return latest != null && appliedIndex < Math.min(replaysUntil, latest.lastIndex());
  }

  @Override
  public void appliedEntry(CommittedEntry entry) {
    if (entry.firstIndex() <= replaysUntil) {
      replayedBytes.addAndGet(Entry.bytesOf(entry.bursts()));
    }
  }

  void recovered() {
    hasRecovered = true;
    log.recovering(null);
  }

  boolean hasJustRecovered() {
    return hasRecovered && seen == null;
  }

  /**
   * Whether the replica needs a snapshot to catch up after its start. A later one does not count:
   * under load, each node may lag in some shard at the same time, and all of them still serve.
   */
  boolean isReceiving() {
    Seen last = seen;
    return last != null && last.core.commit() <= startedWith && last.arriving().isPresent();
  }

  /** How far the replica has got its data. Empty while it waits for a leader, and at the end. */
  Optional<Step> progress() {
    Seen last = seen;
    if (faults.failure().isPresent()) {
      return Optional.empty();
    } else if (last == null) {
      return log.recovery();
    }
    String name = Keyspaces.nameOf(shard);
    boolean replays = isReplaying() && replayedBytes.get() > 0 && last.core.commit() > appliedIndex;
    return last.arriving()
        .filter(_ -> last.core.leader().isPresent() && faults.leaderMissing().isEmpty())
        .map(it -> Step.of(name, Phase.RECEIVING, it.nextChunk(), arrivingChunks))
        .or(() ->
            Optional.of(Step.of(name, Phase.REPLAYING, replayedBytes.get(), replayBytes))
                .filter(_ -> replays));
  }

  @Override
  public void installed(StateMachine state) {
    takes(state.footprint());
    look(state);
  }

  @Override
  public void flushed(StateMachine state) {
    takes(state.footprint());
  }

  @Override
  public void indexing(Supplier<List<IndexStatus>> status) {
    indexes = status;
  }

  List<IndexStatus> indexes() {
    return indexes.get();
  }

  private void look(StateMachine state) {
    if (frozen != state.freeze().frozen()) {
      frozen = state.freeze().frozen();
    }
    if (isOpen != state.lifecycle().isOpen()) {
      isOpen = state.lifecycle().isOpen();
    }
    appliedIndex = state.appliedIndex();
    keys = state.keys();
    ttls = state.ttls();
    bytes = state.bytes();
    ShardLock lock = state.transactions().lock().orElse(null);
    Locked last = locked;
    if (lock == null ? last != null : last == null || !last.by.equals(lock.id())) {
      locked =
          lock == null
              ? null
              : new Locked(lock.id(), clock.nanos(), state.lockProgress(), clock.nanos());
    } else if (last != null && last.progress != state.lockProgress()) {
      locked = new Locked(last.by, last.sinceNanos, state.lockProgress(), clock.nanos());
    }
    if (appliesUnderLock) {
      appliesUnderLock = false;
    }
  }

  /** The shard whose coordinator holds the lock, by its number in the cluster. */
  int lockHome(Keyspace keyspace) {
    Locked last = locked;
    return last == null ? shard : keyspace.first() + last.by.home();
  }

  boolean isFrozen() {
    return frozen;
  }

  /** How long one batch has held the shard's lock; zero if none does. */
  Duration lockAge() {
    Locked last = locked;
    return last == null ? Duration.ZERO : Duration.ofNanos(clock.nanos() - last.sinceNanos);
  }

  /** How long the batch that holds the shard's lock has shown no work. */
  Duration lockStandstill() {
    Locked last = locked;
    return last == null || appliesUnderLock
        ? Duration.ZERO
        : Duration.ofNanos(clock.nanos() - last.movedNanos);
  }

  private void takes(long now) {
    memory.changed(now - footprint.getAndSet(now));
  }

  long term() {
    Seen last = seen;
    return last == null ? 0 : last.core.term();
  }

  long commitIndex() {
    Seen last = seen;
    return last == null ? 0 : last.core.commit();
  }

  long logBytes() {
    Seen last = seen;
    return last == null ? 0 : last.logBytes;
  }

  void persisted(long index) {
    persistedIndex = index;
  }

  long persistedIndex() {
    return persistedIndex;
  }

  void saving(boolean now) {
    saving = now;
  }

  boolean isSaving() {
    return saving;
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /** A resharding must not double the sum over all shards. */
  long servedKeys() {
    return isOpen ? keys : 0;
  }

  long bytes() {
    return bytes;
  }

  /**
   * The space of the replica: its table in memory and, if it has a log, about as much on disk. In
   * an engine only the disk counts. A delta comes and goes, and the balancer would follow it.
   */
  Space space(boolean onDisk) {
    if (memory.isInEngine()) {
      return new Space(0, memory.diskBytes() + logBytes());
    }
    long tableAndLog = footprint.get() + memory.indexBytes() + logBytes();
    return new Space(tableAndLog, onDisk ? bytes + logBytes() : 0);
  }

  void counting(RequestCounter counter) {
    requests = counter;
  }

  /** Adds this replica, and its shard if it leads that, to the node's report for the balancer. */
  PlacementReport addTo(PlacementReport report, boolean onDisk, long now) {
    Seen last = seen;
    RequestCounter counter = requests;
    Space space = space(onDisk);
    return report.with(
        space,
        last != null && counter != null && last.core.role() instanceof Role.Leader leader
            ? reports.report(last.core, leader, space, counter.total(), now)
            : Optional.empty());
  }

  /** The size of the shard if this replica leads it. */
  Optional<NodeUsage.ShardSize> led() {
    return role() == Status.Role.LEADER
        ? Optional.of(new NodeUsage.ShardSize(shard, keys, bytes))
        : Optional.empty();
  }

  /** The snapshots that this replica sends to new ones, if it leads. */
  List<ReplicaCopy> copies(long now) {
    Seen last = seen;
    return last == null ? List.of() : copies.of(last.core, bytes, now);
  }

  Status.Role role() {
    Seen last = seen;
    return last == null ? Status.Role.UNBORN : last.role();
  }

  Optional<Status.Replica> replica() {
    if (faults.failure().isPresent()) {
      return Optional.empty();
    }
    Optional<Seen> last = Optional.ofNullable(seen);
    Optional<RaftCore> core = last.map(Seen::core);
    return Optional.of(
        new Status.Replica(
            shard,
            last.map(Seen::role).orElse(Status.Role.UNBORN),
            faults.recall(isForgetful()),
            core.map(RaftCore::term).orElse(0L),
            core.flatMap(RaftCore::vote),
            core.flatMap(RaftCore::leader),
            core.map(RaftCore::commit).orElse(0L),
            appliedIndex,
            last.map(Seen::lastIndex).orElse(0L),
            keys,
            last.map(Seen::peers).orElse(List.of())));
  }
}
