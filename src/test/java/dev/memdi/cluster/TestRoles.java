package dev.memdi.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.util.Optional;

/** Roles for members that run no whole node. */
public final class TestRoles {
  private TestRoles() {}

  /** A node of this release that holds data. */
  public static NodeRole of(NodeId id, Optional<String> http, Optional<String> resp) {
    return new NodeRole(id, http, resp, 5, ClusterView.Node.LATEST, true, 9);
  }
}
