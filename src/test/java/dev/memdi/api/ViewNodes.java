package dev.memdi.api;

import java.util.Optional;

/** Nodes for the cluster views of tests. */
public final class ViewNodes {
  private ViewNodes() {}

  /** A node of this version that holds data, and has no limits and no ports for clients. */
  public static ClusterView.Node of(NodeId id, String address, boolean reachable, boolean leaving) {
    return new ClusterView.Node(
        id,
        address,
        Optional.empty(),
        Optional.empty(),
        reachable,
        leaving,
        Long.MAX_VALUE,
        false,
        ClusterView.Node.LATEST,
        true,
        Long.MAX_VALUE);
  }
}
