package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** What the cluster can't take at the moment, as far as this node knows. Thread-safe. */
public final class ClusterLimits {
  private final BooleanSupplier memoryFull;
  private final CompletableFuture<Void> known = new CompletableFuture<>();
  private volatile int level;

  /** Creates the limits of a node that has not seen the cluster yet. */
  public ClusterLimits(BooleanSupplier memoryFull) {
    this(memoryFull, 0);
  }

  private ClusterLimits(BooleanSupplier memoryFull, int level) {
    this.memoryFull = memoryFull;
    this.level = level;
  }

  /** A cluster of this version that always has memory. */
  public static ClusterLimits none() {
    ClusterLimits limits = new ClusterLimits(() -> false, ClusterView.Node.LATEST);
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

  /** Whether the memory for data is full. */
  boolean isMemoryFull() {
    return memoryFull.getAsBoolean();
  }

  /** The lowest level of all nodes. Earlier versions can't read a log with what is above theirs. */
  public int level() {
    return level;
  }

  /** Whether all nodes know collections. */
  public boolean allowsCollections() {
    return level >= ClusterView.Node.COLLECTIONS;
  }

  /** Whether all nodes can have leaderless keyspaces that are created at run time. */
  public boolean createsLeaderless() {
    return level >= ClusterView.Node.CREATES_LEADERLESS;
  }
}
