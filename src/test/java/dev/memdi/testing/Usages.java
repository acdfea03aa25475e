package dev.memdi.testing;

import dev.memdi.api.NodeId;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;

/** Usage reports for tests in which the load does not matter. */
public final class Usages {
  public static final NodeLoad IDLE =
      new NodeLoad(
          Duration.ofSeconds(1),
          0,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          Status.Memory.UNKNOWN);

  private Usages() {}

  /** A node that has no requests, and sends no snapshot. */
  public static NodeUsage idle(
      NodeId node, Status.Memory memory, long disk, List<NodeUsage.ShardSize> leads) {
    return new NodeUsage(node, memory, disk, leads, List.of(), IDLE);
  }
}
