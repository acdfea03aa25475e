package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.api.WriteBounds.Room;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The cluster's feature level and the shards with a full heap or disk, as this node knows them.
 * Thread-safe.
 */
public final class ClusterLimits {
  private final BooleanSupplier mayBeFull;
  private final IntFunction<Room> room;
  private final CompletableFuture<Void> known = new CompletableFuture<>();
  private volatile int level;

  /**
   * Creates the limits of a node that has not seen the cluster yet.
   *
   * @param mayBeFull false if all shards have room; cheaper than asking for each
   * @param room whether the shard of that number has room for more data
   */
  public ClusterLimits(BooleanSupplier mayBeFull, IntFunction<Room> room) {
    this.mayBeFull = mayBeFull;
    this.room = room;
  }

  /** A cluster of this version that always has room. */
  public static ClusterLimits none() {
    ClusterLimits limits = new ClusterLimits(() -> false, _ -> Room.FREE);
    limits.level = ClusterView.Node.LATEST;
    limits.known.complete(null);
    return limits;
  }

  public void viewChanged(ClusterView view) {
    level = view.nodes().stream().mapToInt(ClusterView.Node::level).min().orElse(0);
    if (!view.nodes().isEmpty()) {
      known.complete(null);
    }
  }

  /** Completes when the node has seen the cluster. */
  public CompletionStage<Void> whenKnown() {
    return known.minimalCompletionStage();
  }

  /** Whether any shard from {@code first} to below {@code end} has no room for more data. */
  boolean lacksRoom(int first, int end) {
    return mayBeFull.getAsBoolean()
        && IntStream.range(first, end).anyMatch(shard -> room(shard) != Room.FREE);
  }

  Room room(int shard) {
    return room.apply(shard);
  }

  /** The lowest feature level of all nodes. A node can't read log entries above its level. */
  public int level() {
    return level;
  }

  /** Whether all nodes know collections. */
  public boolean allowsCollections() {
    return level >= ClusterView.Node.COLLECTIONS;
  }

  /** Whether all nodes can read a log that skips indices. */
  boolean allowsSkips() {
    return level >= ClusterView.Node.SKIPS;
  }
}
