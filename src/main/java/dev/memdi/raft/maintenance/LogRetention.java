package dev.memdi.raft.maintenance;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.raft.storage.WrittenLog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries that a leader's members still need after a snapshot or a delay, and slows down
 * writes within a {@link LagLimit} so that these members catch up. The entries stay on disk if they
 * can, and else in the heap.
 *
 * <p>In the heap, three quarters of the budget open with the chunks of a snapshot, and the rest
 * while the member stores it. Then the member must catch up, so writes get half of what it
 * acknowledges. A member that makes no progress blocks no writes, and loses its entries instead.
 *
 * <p>Snapshots take turns once one blocks writes. If n of them were sent at once, each would have
 * an nth of the budget for n times as long.
 */
public final class LogRetention {
  /** Each write waits for at most an election timeout divided by this. */
  private static final int HOLDS_PER_TIMEOUT = 4;

  /** The disk keeps this many logs for a member, and twice as many if writes wait for it. */
  private static final int LOGS_ON_DISK = 2;

  /** A member that lacks less after its snapshot gets that at once. */
  private static final long MIN_BYTES = 64 << 10;

  /** Well below the time after which the balancer cancels a move without progress. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** The bytes of the log that may be kept for a snapshot or a member. */
  private static final class Allowance {
    double bytes;
    long position; // the chunk or the index that was reached
    long progressAt; // or when writes last had free memory
    boolean stuck;

    void progressed(long to, double opened, long now) {
      position = to;
      bytes += opened;
      progressAt = now;
      stuck = false;
    }
  }

  private final int shard;
  private final CacheBudget caches;
  private final Optional<LogWriter> writer;
  private final BooleanSupplier isDiskTight;
  private final Set<NodeId> installing = new HashSet<>();
  private final Map<NodeId, Allowance> catchingUp = new HashMap<>();
  private final LagLimit lags;
  private final Allowance transfer = new Allowance();
  private Role.SnapshotState.@Nullable Ready snapshot;
  private long begunAt;
  private long lastChunkAt;
  private long reviewedAt;
  private long room = Long.MAX_VALUE;
  private long needsAfter = Long.MAX_VALUE;
  private long onDiskAfter = Long.MAX_VALUE; // the disk keeps the entries after it, if needed
  private long neededOnDisk;
  private long snapshotBytes; // of the last transfer, until no member needs the disk
  private boolean usesBudget;
  private boolean waits;
  private boolean mayWait; // only once, so that each snapshot is sent in the end
  private long waitsSince;
  private int overruns; // snapshots in a row that the writes have outrun

  /**
   * @param writer empty if the log is only in memory
   */
  public LogRetention(
      int shard, CacheBudget caches, Optional<LogWriter> writer, BooleanSupplier isDiskTight) {
    this.writer = writer;
    this.isDiskTight = isDiskTight;
    this.shard = shard;
    this.caches = caches;
    this.lags = new LagLimit(caches.share().log().chunkBytes());
  }

  public LagLimit lags() {
    return lags;
  }

  /** The bytes of writes that may be appended now, apart from those that have waited too long. */
  public long room() {
    return Math.min(room, lags.room());
  }

  /**
   * Writes that have waited this many nanoseconds are appended without room. It doubles with each
   * snapshot that the writes outrun, so that one arrives in the end.
   */
  public long longestHold(RaftCore core) {
    return (core.parameters().quorumNanos() / HOLDS_PER_TIMEOUT)
        << Math.max(overruns, lags.doublings());
  }

  /** Whether another shard has the turn. */
  public boolean withholdsChunks() {
    return waits;
  }

  /** The log in the heap must not be compacted beyond this index. */
  public long needsAfter() {
    return needsAfter;
  }

  /** Whether the disk keeps the entries after the leader's snapshot. */
  public boolean keepsOnDisk(RaftCore core) {
    return core.role() instanceof Role.Leader leader
        && leader.snapshot() instanceof Role.SnapshotState.Ready ready
        && ready.base().index() >= onDiskAfter;
  }

  /**
   * Call it after each step. Returns false if the leader must give up its snapshot.
   *
   * @param heartbeat whether a learner that has caught up is promoted after this step
   * @param applied no later snapshot for a member has a lower index
   */
  public boolean review(RaftCore core, long now, boolean heartbeat, long applied) {
    room = Long.MAX_VALUE;
    needsAfter = Long.MAX_VALUE;
    boolean usesDisk = writer.isPresent() && core.isLeader() && !isDiskTight.getAsBoolean();
    onDiskAfter = usesDisk ? writer.get().written().after() : Long.MAX_VALUE;
    boolean keeps = true;
    if (!(core.role() instanceof Role.Leader leader)) {
      installing.clear();
      catchingUp.clear();
      snapshot = null;
    } else if (usesBudget || leader.snapshot() instanceof Role.SnapshotState.Ready) {
      installing.retainAll(leader.peers().keySet());
      catchingUp.keySet().retainAll(leader.peers().keySet());
      leader.peers().forEach((id, member) -> review(core, id, member, now, heartbeat));
      keeps = reviewSnapshot(core, leader, now);
    }
    reviewLags(core, now, heartbeat, applied);
    if (snapshot == null || transfer.stuck) {
      caches.endTurn(shard);
    }
    boolean uses =
        snapshot != null
            || !catchingUp.isEmpty()
            || core.log().bytesAfter(needsAfter) > caches.share().log().memoryLogBytes();
    if (uses != usesBudget) {
      usesBudget = uses;
      caches.retains(shard, uses);
    }
    reviewedAt = now;
    return keeps;
  }

  private void reviewLags(RaftCore core, long now, boolean heartbeat, long applied) {
    lags.begin(core);
    neededOnDisk = Long.MAX_VALUE;
    if (core.role() instanceof Role.Leader leader) {
      keepOnDisk(Math.max(applied, onDiskAfter), 1, heartbeat);
      leader.peers().forEach((id, member) -> reviewLag(core, id, member, now, heartbeat));
    }
    if (writer.isPresent() && (heartbeat || !core.isLeader())) {
      writer.get().written().keepAfter(neededOnDisk);
      snapshotBytes = neededOnDisk < core.log().baseIndex() ? snapshotBytes : 0;
    }
  }

  private void reviewLag(RaftCore core, NodeId id, Progress member, long now, boolean heartbeat) {
    long position = LagLimit.position(member);
    if (position >= onDiskAfter && position != Long.MAX_VALUE) {
      long limit = caches.share().log().logBytes();
      boolean slows = lags.review(core, id, member, it -> bytesAfter(core.log(), it), limit, now);
      keepOnDisk(position, slows ? 2 : 1, heartbeat);
    } else if (position == Long.MAX_VALUE || (position == 0 && member.next() > onDiskAfter)) {
      keepOnDisk(onDiskAfter, 1, heartbeat); // its snapshot or its first answer is still to come
    } else {
      reviewVoter(core, id, member, now);
    }
  }

  private long bytesAfter(Log log, long index) {
    long onDisk = index < log.baseIndex() ? writer.orElseThrow().written().bytesAfter(index) : 0;
    return Math.max(log.bytesAfter(index), onDisk);
  }

  /** Beyond twice the table and some logs, a new snapshot is cheaper than the entries. */
  private void keepOnDisk(long after, int factor, boolean heartbeat) {
    if (!heartbeat || after == Long.MAX_VALUE) {
      return;
    }
    var limits = caches.share().log();
    WrittenLog written = writer.orElseThrow().written();
    long bytes = Math.max(written.bytesAfter(after), writer.get().retainedBytes());
    if ((bytes - 2 * snapshotBytes) / LOGS_ON_DISK / factor <= limits.logBytes()
        && (factor > 1
            || snapshotBytes > 0
            || written.eventsAfter(after) / LOGS_ON_DISK <= limits.logEntries())) {
      neededOnDisk = Math.min(neededOnDisk, after);
    }
  }

  private void reviewVoter(RaftCore core, NodeId id, Progress member, long now) {
    Log log = core.log();
    long match = member.match();
    if (match == log.lastIndex()
        || match < log.baseIndex()
        || catchingUp.containsKey(id)
        || !core.configuration().isVoter(id)) {
      return;
    }
    long limit = Math.max(caches.share().log().memoryLogBytes(), (long) quarter());
    if (lags.review(core, id, member, log::bytesAfter, limit, now)
        && match < log.middle(core.commit()) // a compaction drops no more
        && log.bytesAfter(match + 1) - log.bytesAfter(core.commit()) <= 2 * limit) {
      needsAfter = Math.min(needsAfter, match);
    }
  }

  private boolean reviewSnapshot(RaftCore core, Role.Leader leader, long now) {
    if (!(leader.snapshot() instanceof Role.SnapshotState.Ready ready)) {
      snapshot = null;
      return true;
    }
    snapshotBytes = (long) ready.chunks() * caches.share().log().chunkBytes();
    if (keepsOnDisk(core) || ready.base().index() < core.log().baseIndex()) {
      snapshot = null;
      waits = false;
      return keepsOnDisk(core);
    }
    long kept = core.log().bytesAfter(ready.base().index());
    if (waits && now - waitsSince < MAX_WAIT_NANOS && !caches.takeTurn(shard)) {
      return kept <= caches.share().log().memoryLogBytes(); // a newer snapshot needs no log
    }
    if (!ready.equals(snapshot)) { // it stays stuck, so that writes do not wait at each attempt
      snapshot = ready;
      mayWait = !waits;
      waits = false;
      transfer.bytes = (double) kept + caches.share().log().memoryLogBytes();
      transfer.position = 0;
      transfer.progressAt = begunAt = lastChunkAt = reviewedAt = now;
    }
    for (Progress member : leader.peers().values()) {
      if (member.mode() instanceof Progress.Mode.Installing it
          && it.acknowledged() > transfer.position) {
        double part = (double) (it.acknowledged() - transfer.position) / ready.chunks();
        transfer.progressed(it.acknowledged(), 3 * quarter() * part, now);
        lastChunkAt = now;
      }
    }
    transfer.stuck |=
        leader.peers().entrySet().stream()
            .filter(peer -> peer.getValue().mode() instanceof Progress.Mode.Installing)
            .allMatch(peer -> lags.isSick(peer.getKey()));
    // the last chunk is acknowledged when all is on disk, which may take as long as the sending
    long storing = Math.max(core.parameters().storingNanos(), lastChunkAt - begunAt);
    if (transfer.position >= ready.chunks() - 1 && now - lastChunkAt < storing && !transfer.stuck) {
      double before = Math.sqrt((double) Math.max(0, reviewedAt - lastChunkAt) / storing);
      double opened = Math.sqrt((double) (now - lastChunkAt) / storing); // it is usually quick
      transfer.progressed(transfer.position, quarter() * (opened - before), now);
    }
    if (kept >= transfer.bytes && !transfer.stuck) {
      var _ = caches.takeTurn(shard);
    }
    // also if it has free memory: a client that waits for the other shard sends no writes to this
    // one
    if (mayWait && caches.isTurnOfAnother(shard) && transfer.position < ready.chunks() / 2) {
      waits = true;
      waitsSince = now;
      snapshot = null;
      return false;
    }
    return keeps(core, transfer, kept, now);
  }

  private void review(RaftCore core, NodeId id, Progress member, long now, boolean heartbeat) {
    if (member.mode() instanceof Progress.Mode.Installing) {
      installing.add(id);
    }
    if (member.match() >= onDiskAfter) {
      installing.remove(id);
    }
    if (member.match() < core.log().baseIndex() || member.match() >= onDiskAfter) {
      catchingUp.remove(id);
      return;
    }
    long lacks = core.log().bytesAfter(member.match());
    long own = caches.share().log().memoryLogBytes();
    double mayLack = Math.max((double) own, quarter());
    if (installing.remove(id)) {
      if (lacks <= MIN_BYTES) {
        overruns = 0;
      } else if (catchingUp.putIfAbsent(id, new Allowance()) == null) {
        catchingUp.get(id).progressed(member.match(), Math.max((double) lacks, mayLack), now);
      }
    } else if (heartbeat
        && lacks <= own / 2
        && core.log().lastIndex() - member.match() <= core.parameters().caughtUpIndices()) {
      overruns = catchingUp.remove(id) == null ? overruns : 0;
    }
    Allowance allowance = catchingUp.get(id);
    if (allowance != null && member.match() > allowance.position) {
      long acknowledged = core.log().bytesAfter(allowance.position) - lacks;
      allowance.progressed(member.match(), -acknowledged / 2.0, now);
    }
    if (allowance != null
        && (now - member.heardAt() >= core.parameters().quorumNanos() || lags.isSick(id))) {
      allowance.stuck = true;
    }
    if (allowance != null && keeps(core, allowance, lacks, now)) {
      needsAfter = Math.min(needsAfter, member.match());
    }
  }

  private boolean keeps(RaftCore core, Allowance allowance, long kept, long now) {
    if (kept < allowance.bytes) {
      allowance.progressAt = now;
    }
    allowance.stuck |=
        now - allowance.progressAt > LagLimit.PATIENCE * core.parameters().quorumNanos();
    if (!allowance.stuck && kept > Math.max(allowance.bytes + quarter(), 4 * quarter())) {
      overruns = Math.min(overruns + 1, LagLimit.MAX_DOUBLINGS);
      allowance.stuck = true; // so that this counts once
      return false;
    } else if (!allowance.stuck) {
      room = Math.min(room, (long) Math.ceil(allowance.bytes) - kept);
    } else if (kept > Math.max(allowance.bytes, quarter())) {
      return false;
    } else {
      allowance.bytes = Math.max(allowance.bytes, (double) kept); // debt would stop writes later
    }
    return true;
  }

  private double quarter() {
    return caches.retainedBytes() / 4.0;
  }
}
