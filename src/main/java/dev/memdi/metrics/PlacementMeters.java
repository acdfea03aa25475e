package dev.memdi.metrics;

import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import dev.memdi.routing.Primary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The metrics of the placement of replicas. */
public final class PlacementMeters {

  private PlacementMeters() {}

  /**
   * @param node the state of this node's replicas
   * @param assignments the nodes that should hold the replicas of each shard
   */
  public static void register(
      Supplier<Status.Node> node,
      Supplier<Map<Integer, Seats>> assignments,
      MeterRegistry registry) {
    Gauge.builder("memdi.placement.moves", () -> moves(node.get(), assignments.get()))
        .description("Moving replicas of the shards that this node leads")
        .register(registry);
  }

  /** Registers whether the node {@code self} takes itself for the primary. */
  public static void register(Primary primary, String self, MeterRegistry registry) {
    Gauge.builder("memdi.primary", () -> primary.name().filter(self::equals).isPresent() ? 1 : 0)
        .description("1 if this node is the primary")
        .register(registry);
  }

  private static long moves(Status.Node node, Map<Integer, Seats> assignments) {
    return node.replicas().stream()
        .filter(replica -> replica.role() == Status.Role.LEADER)
        .filter(replica -> isMoving(replica, Optional.ofNullable(assignments.get(replica.shard()))))
        .count();
  }

  private static boolean isMoving(Status.Replica replica, Optional<Seats> assignments) {
    TreeSet<String> voters = new TreeSet<>(Status.Peer.voters(replica.peers()));
    return assignments.filter(wanted -> !wanted.nodes().equals(voters)).isPresent();
  }
}
