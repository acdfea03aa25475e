package dev.memdi.api.feature;

import dev.memdi.api.ClusterView;

/**
 * The oldest release whose nodes may share a cluster with this one. An older node would get log
 * entries that stop its replicas, or that it reads differently. Stored data has no such limit.
 */
public final class OldestRelease {
  public static final String VERSION = "0.6.0";

  /** The feature level of that release. Every node in the view of a node's actors has it. */
  public static final int LEVEL = 11;

  private OldestRelease() {}

  public static boolean accepts(ClusterView.Node node) {
    return node.level() >= LEVEL;
  }

  /** Tells an operator why that node is not accepted, and what to do. */
  public static String refusal(ClusterView.Node node) {
    return ("node %1$s at %2$s runs a release before %3$s. Upgrade that node to %3$s first, or stop"
            + " all nodes and upgrade them together")
        .formatted(node.id().name(), node.address(), VERSION);
  }
}
