package dev.memdi.metrics;

import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The metrics of the placement of replicas. Their names in Prometheus:
 *
 * <pre>
 *   memdi_placement_moves   the moves under way of shards that this node leads
 * </pre>
 */
public final class PlacementMeters {

  private PlacementMeters() {}

  /**
   * @param node the state of this node's replicas
   * @param seats the nodes that should hold the replicas of each shard
   */
  public static void register(
      Supplier<Status.Node> node, Supplier<Map<Integer, Seats>> seats, MeterRegistry registry) {
    Gauge.builder("memdi.placement.moves", () -> moves(node.get(), seats.get())).register(registry);
  }

  private static long moves(Status.Node node, Map<Integer, Seats> seats) {
    return node.replicas().stream()
        .filter(replica -> replica.role() == Status.Role.LEADER)
        .filter(replica -> isMoving(replica, Optional.ofNullable(seats.get(replica.shard()))))
        .count();
  }

  private static boolean isMoving(Status.Replica replica, Optional<Seats> seats) {
    TreeSet<String> voters = new TreeSet<>();
    replica.peers().stream()
        .filter(Status.Peer::voter)
        .forEach(voter -> voters.add(voter.node().name()));
    return seats.filter(wanted -> !wanted.nodes().equals(voters)).isPresent();
  }
}
