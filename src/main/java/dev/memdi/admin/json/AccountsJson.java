package dev.memdi.admin.json;

import dev.memdi.api.Status;
import java.util.List;

/** The response of {@code GET /cluster/memory}. It has only the nodes that have answered. */
public record AccountsJson(List<Node> nodes) {
  public record Node(String node, Status.Memory data, List<Child> children) {}

  public record Child(String child, long used, long limit, long waits, long refusals) {}
}
