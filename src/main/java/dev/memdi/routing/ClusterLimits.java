package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.feature.OldestRelease;
import dev.memdi.command.registry.FrozenOperations;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The cluster's feature level, the shards with a full heap or disk, and whether the cluster is a
 * standby, as this node knows them. Thread-safe.
 */
public final class ClusterLimits {
  /** The feature level while this node has not joined its cluster. */
  public static final int UNKNOWN = -1;

  public static final Refusal NOT_JOINED =
      new Refusal.Unavailable(
          "this node is not in its cluster yet: try again, or ask another node");

  private static final Refusal STANDBY =
      RefusalKind.STANDBY.with(
          ": write to the cluster that it follows, or promote it with memdi standby --promote");
  private static final Refusal NO_STANDBY =
      new Refusal.Unavailable("this node does not know its cluster as a standby");

  private final BooleanSupplier mayBeFull;
  private final IntFunction<Room> room;
  private volatile int level = UNKNOWN;
  private volatile boolean isStandby;

  /**
   * Creates the limits of a node that has not seen the cluster yet.
   *
   * @param mayBeFull false if no shard is full; cheaper than asking for each
   * @param room whether the shard of that number has free heap and disk space
   */
  public ClusterLimits(BooleanSupplier mayBeFull, IntFunction<Room> room) {
    this.mayBeFull = mayBeFull;
    this.room = room;
  }

  /** The limits of a cluster at the latest feature level whose shards are never full. */
  public static ClusterLimits none() {
    ClusterLimits limits = new ClusterLimits(() -> false, _ -> Room.FREE);
    limits.level = ClusterView.Node.LATEST;
    return limits;
  }

  public void setStandby(boolean standby) {
    isStandby = standby;
  }

  /** A standby takes only the writes of {@code memdi standby}, and other clusters take none. */
  Optional<Refusal> refuseWriter(Keyspace keyspace, Operation operation, Submission.Purpose of) {
    boolean follows = of == Submission.Purpose.STANDBY;
    if (follows == isStandby
        || Keyspace.isInternal(keyspace.name())
        || !FrozenOperations.stops(Freeze.State.WRITES_PAUSED, operation)) {
      return Optional.empty();
    }
    return Optional.of(follows ? NO_STANDBY : STANDBY);
  }

  public void viewChanged(ClusterView view) {
    level = levelOf(view);
  }

  static int levelOf(ClusterView view) {
    return view.nodes().stream().mapToInt(ClusterView.Node::level).min().orElse(UNKNOWN);
  }

  /** Whether any shard from {@code first} to below {@code end} has a full heap or disk. */
  boolean lacksCapacity(int first, int end) {
    return mayBeFull.getAsBoolean()
        && IntStream.range(first, end).anyMatch(shard -> room(shard) != Room.FREE);
  }

  Room room(int shard) {
    return room.apply(shard);
  }

  /**
   * The lowest feature level of all nodes, or {@link #UNKNOWN}. A node can't read log entries above
   * its level.
   */
  public int level() {
    return level;
  }

  /**
   * The feature level for new commands: {@link #level}, and one that all nodes have before that.
   */
  public int usableLevel() {
    return Math.max(level, OldestRelease.LEVEL);
  }
}
