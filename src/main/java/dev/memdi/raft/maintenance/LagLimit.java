package dev.memdi.raft.maintenance;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Slows a leader's writes to the pace of a member that lags by a limit. While the member lags by
 * more, as after a restart, writes get half of what it acknowledges. No write waits for a member
 * that is sick or silent, or makes no progress.
 */
public final class LagLimit {
  /** Writes wait for a member that makes no progress for this many election timeouts. */
  static final int PATIENCE = 3;

  /** While writes outrun a member, their longest wait grows to two election timeouts at most. */
  static final int MAX_DOUBLINGS = 3;

  private static final class Lag {
    long allowed; // bytes
    long position;
    long match;
    long chunks;
    long progressAt;
    long activeAt; // or its claim of a save, if that is later
    long roomAt; // or its activity, if that is later
    long doublings;
    boolean stuck;
  }

  private final Map<NodeId, Lag> lags = new HashMap<>();
  private final long chunkBytes;
  private ClusterView view = ClusterView.EMPTY;
  private long room = Long.MAX_VALUE;
  private int doublings;

  public LagLimit(long chunkBytes) {
    this.chunkBytes = chunkBytes;
  }

  /** The member needs the entries after this index, now or after its snapshot. */
  static long position(Progress member) {
    return member.mode() instanceof Progress.Mode.Installing it
        ? it.snapshotIndex()
        : member.match();
  }

  public void viewChanged(ClusterView changed) {
    view = changed;
  }

  /**
   * A member that saves may lack the memory for entries until it is done. That counts as progress
   * only for a while, since a hung save need not make its node sick.
   */
  public void saves(RaftCore core, NodeId member, long now) {
    Lag lag = lags.get(member);
    if (lag != null && now - lag.progressAt < core.parameters().storingNanos()) {
      lag.activeAt = lag.roomAt = now;
      lag.stuck = false;
    }
  }

  public boolean isSick(NodeId member) {
    return view.isSick(member.name());
  }

  /** See {@link LogRetention#room}. */
  public long room() {
    return room;
  }

  /** How often the longest hold doubles, because writes that waited too long outrun a member. */
  public int doublings() {
    return doublings;
  }

  /** Call it before the members are reviewed. */
  public void begin(RaftCore core) {
    room = Long.MAX_VALUE;
    doublings = 0;
    if (!lags.isEmpty()) {
      lags.keySet()
          .removeIf(id -> !(core.role() instanceof Role.Leader it && it.peers().containsKey(id)));
    }
  }

  /**
   * Returns whether writes would wait for that member.
   *
   * @param bytesAfter the size of the log after an index
   */
  public boolean review(
      RaftCore core,
      NodeId id,
      Progress progress,
      LongUnaryOperator bytesAfter,
      long limit,
      long now) {
    long position = position(progress);
    long timeout = core.parameters().quorumNanos();
    boolean isSound = now - progress.heardAt() < timeout && !isSick(id);
    // without its next entry, or each huge one would delay the writes after it
    long lacks = bytesAfter.applyAsLong(position + 1);
    boolean installs = progress.mode() instanceof Progress.Mode.Installing;
    boolean votes = !installs && core.configuration().isVoter(id);
    if (lacks <= limit / 2 && !installs && (votes || !lags.containsKey(id))) {
      lags.remove(id);
      return isSound;
    }
    Lag lag = lags.get(id);
    if (lag == null) {
      lag = new Lag();
      lag.allowed = Math.max(limit, lacks + limit / 2);
      lag.position = position;
      lag.match = progress.match();
      lag.progressAt = lag.activeAt = now - timeout; // none yet: it may just have died
      lag.roomAt = now;
      lags.put(id, lag);
    }
    long chunks = progress.chunksHeld();
    if (chunks > lag.chunks || progress.match() > lag.match) {
      long gained = Math.max(0, chunks - lag.chunks) * chunkBytes;
      long acknowledged = Math.max(0, bytesAfter.applyAsLong(lag.position + 1) - lacks);
      // a learner is promoted only when it has caught up
      long least = votes ? limit : core.parameters().batchBytes();
      lag.allowed = Math.max(least, lag.allowed + (gained - acknowledged) / 2);
      lag.progressAt = lag.activeAt = lag.roomAt = now;
      lag.stuck = false;
    }
    lag.position = position;
    lag.match = progress.match();
    lag.chunks = chunks;
    lag.allowed = Math.min(lag.allowed, lacks + limit);
    lag.roomAt = lacks < lag.allowed ? now : lag.roomAt;
    lag.stuck |= now - lag.roomAt > PATIENCE * timeout;
    if (!isSound || lag.stuck) {
      lag.allowed = Math.max(lag.allowed, lacks + limit / 2); // debt would stop writes later
      lag.doublings = 0;
      return false;
    }
    room = Math.min(room, lag.allowed - lacks);
    if (!installs && now - lag.activeAt < timeout) {
      long quarters = 4 * (lacks - lag.allowed) / limit;
      // writes may outrun a learner by the limit; then they stay slow, since it must catch up fully
      lag.doublings = votes ? quarters : Math.max(lag.doublings, quarters - 4);
      doublings = Math.clamp(lag.doublings, doublings, MAX_DOUBLINGS);
    }
    return true;
  }
}
