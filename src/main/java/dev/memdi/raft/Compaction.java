package dev.memdi.raft;

import dev.memdi.config.RaftSettings;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.store.ShardSnapshot;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Decides when to compact the log in memory. */
final class Compaction {
  /**
   * The log size that a shard with a single member keeps: no follower needs the log instead of a
   * snapshot.
   */
  private static final long ALONE = 1 << 20;

  /**
   * A log that no member is known to need keeps a quarter of its limit, or this if that is more.
   */
  private static final long UNNEEDED = 4 << 20;

  /** An entry above this size may be too large for the log by itself. */
  private static final long LARGE_ENTRY = 3 << 20;

  /** So is an entry above this size, if it exceeds the log's share. */
  private static final long MIN_LARGE_ENTRY = 1 << 20;

  /** A member is waited for during that many election timeouts of silence. */
  private static final int PATIENCE = 5;

  private long lastLarge; // the index of the last committed large entry
  private long lastAsked; // a snapshot in flight to followers may delay the compaction
  long dropsUpTo; // however short the log is
  private boolean isPinned; // by such a snapshot

  /** {@code share} is the size that the log may have in memory. */
  void committed(Entry entry, long share) {
    boolean isLarge = entry.bytes() > Math.clamp(share, MIN_LARGE_ENTRY, LARGE_ENTRY);
    lastLarge = isLarge ? entry.last() : lastLarge;
  }

  /** The end of a leader's snapshot allows the compaction that it has delayed. */
  void observe(Role role) {
    boolean pins =
        role instanceof Role.Leader leader
            && !(leader.snapshot() instanceof Role.SnapshotState.None);
    lastAsked = isPinned && !pins ? 0 : lastAsked;
    isPinned = pins;
  }

  /**
   * The index after which a leader keeps entries for the members that still receive large ones.
   * Otherwise the slower follower would need a snapshot after each of them.
   *
   * @param maxUnsent the bytes that may wait behind those in transit
   */
  long neededAfter(RaftCore core, long now, LongSupplier maxUnsent) {
    long needed = Long.MAX_VALUE;
    if (lastLarge > core.log().baseIndex() && core.role() instanceof Role.Leader leader) {
      for (Progress member : leader.peers().values()) {
        if (member.match() >= core.log().baseIndex()
            && member.match() < lastLarge
            && now - member.heardAt() < PATIENCE * core.parameters().quorumNanos()
            && core.log().bytesAfter(member.next() - 1) <= maxUnsent.getAsLong()) {
          needed = Math.min(needed, member.match());
        }
      }
    }
    return needed;
  }

  /**
   * Drops half of the log, if that is due and was not requested yet.
   *
   * @param passedToStore the index up to which the store has received the committed entries
   */
  Optional<Input.Compact> due(Log log, long passedToStore, RaftSettings.Snapshot limits) {
    boolean alone = log.configuration().members().size() == 1;
    long max = alone ? Math.min(ALONE, limits.memoryLogBytes()) : limits.memoryLogBytes();
    boolean large = log.bytes() > max || log.entryCount() > limits.logEntries();
    long middle = large ? log.middle(passedToStore) : 0;
    if (large && middle <= log.baseIndex() && lastLarge <= passedToStore && log.bytes() > 2 * max) {
      middle = lastLarge; // the last entry, which an idle shard would keep for good
    }
    middle = dropsUpTo <= passedToStore ? Math.max(middle, dropsUpTo) : middle;
    if (middle <= log.baseIndex() || middle == lastAsked) {
      return Optional.empty();
    }
    lastAsked = middle;
    return Optional.of(new Input.Compact(middle));
  }

  /** The limits for a log. It uses all of its share only for a member that lacks its older half. */
  static RaftSettings.Snapshot limits(Log log, Role role, RaftSettings.Snapshot share) {
    long usual = Math.max(UNNEEDED, share.memoryLogBytes() / 4);
    if (log.bytes() <= usual || share.memoryLogBytes() <= usual) {
      return share;
    }
    if (role instanceof Role.Leader leader) {
      long dropped = log.middle(log.lastIndex());
      for (Progress member : leader.peers().values()) {
        if (member.match() < dropped) {
          return share;
        }
      }
    }
    return new RaftSettings.Snapshot(
        share.logBytes(), usual, share.logEntries(), share.chunkBytes());
  }

  /**
   * False if the snapshot is from an earlier run and covers entries that this log does not have
   * yet.
   */
  static boolean isOfThisRun(ShardSnapshot snapshot, Log log) {
    return log.holds(snapshot.index()) || snapshot.index() <= log.baseIndex();
  }
}
