package dev.memdi.cluster.discovery;

import java.util.Optional;
import java.util.function.Consumer;

/** Reads from a node's disk in which cluster the node was before. */
@FunctionalInterface
public interface ClusterMemory {
  /**
   * @param problem why the node's log of the catalog's shard can't be read; empty if all was read
   */
  record Answer(FormerCluster former, Optional<String> problem) {}

  /** For a node without a disk. */
  ClusterMemory NONE =
      receiver -> receiver.accept(new Answer(FormerCluster.NONE, Optional.empty()));

  /**
   * Reads it. That may take minutes, while the node does everything else.
   *
   * @param receiver called once, perhaps on another thread
   */
  void read(Consumer<Answer> receiver);
}
