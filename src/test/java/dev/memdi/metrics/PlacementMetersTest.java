package dev.memdi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlacementMetersTest {
  private static final NodeId SELF = new NodeId("a", 1);

  private static Status.Replica replica(int shard, Status.Role role, String... voters) {
    return new Status.Replica(
        shard,
        role,
        Status.Recall.COMPLETE,
        1,
        Optional.empty(),
        Optional.empty(),
        0,
        0,
        0,
        0,
        Stream.of(voters)
            .map(name -> new Status.Peer(new NodeId(name, 1), true, Optional.empty()))
            .toList());
  }

  private static Seats assignments(String... names) {
    return new Seats(new TreeSet<>(List.of(names)));
  }

  /** So the sum over all nodes is the number of moves in the cluster. */
  @Test
  void leaderCountsTheShardsWhoseVotersAreNotWhereTheyBelong() {
    List<Status.Replica> replicas =
        List.of(
            replica(0, Status.Role.LEADER, "a", "b"),
            replica(1, Status.Role.LEADER, "a", "b"),
            replica(2, Status.Role.FOLLOWER, "a", "b"),
            replica(3, Status.Role.LEADER, "a", "b"));
    Map<Integer, Seats> assignments =
        Map.of(0, assignments("a", "c"), 1, assignments("a", "b"), 2, assignments("a", "c"));
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    PlacementMeters.register(
        () -> new Status.Node(SELF, "", Duration.ZERO, true, "", replicas),
        () -> assignments,
        registry);

    assertThat(registry.scrape()).contains("memdi_placement_moves 1.0\n");
  }
}
