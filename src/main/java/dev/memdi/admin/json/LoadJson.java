package dev.memdi.admin.json;

import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The response of {@code GET /cluster/load}. It has only the nodes that have answered. */
public record LoadJson(List<Node> nodes) {
  public static LoadJson of(List<NodeUsage> nodes) {
    return new LoadJson(nodes.stream().map(Node::of).toList());
  }

  public record Node(
      String node,
      double seconds,
      double requestsPerSecond,
      Latency latencyMillis,
      double processors,
      Status.Memory heap,
      Status.Memory memory,
      long disk,
      List<NodeUsage.ShardSize> leads) {
    static Node of(NodeUsage usage) {
      NodeLoad load = usage.load();
      return new Node(
          usage.node().name(),
          twoDigits(load.window().toMillis() / 1e3),
          twoDigits(load.requestRate()),
          new Latency(millis(load.median()), millis(load.p99())),
          twoDigits(load.processors()),
          load.heap(),
          usage.memory(),
          usage.disk(),
          usage.leads());
    }
  }

  public record Latency(Optional<Double> median, Optional<Double> p99) {}

  private static Optional<Double> millis(Duration latency) {
    return latency.isZero() ? Optional.empty() : Optional.of(latency.toNanos() / 1e6);
  }

  private static double twoDigits(double number) {
    return Math.round(number * 100) / 100.0;
  }
}
