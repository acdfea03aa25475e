package dev.memdi.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Siblings;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.testkit.MemdiTestKit;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("cluster")
@Tag("long")
class LeaderlessMetersTest {
  private static final LeaderlessKeyspace CARTS =
      new LeaderlessKeyspace(
          "carts",
          0,
          Durability.MEMORY,
          Ack.QUORUM,
          Consistency.ONE,
          Siblings.HIDDEN,
          LeaderlessKeyspace.EVERYWHERE);

  private static <T> T now(CompletionStage<T> answer) throws Exception {
    return answer.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static Map<String, Double> values(MeterRegistry registry, String name) {
    return registry.find(name).gauges().stream()
        .collect(Collectors.toMap(gauge -> gauge.getId().getTag("keyspace"), Gauge::value));
  }

  @Test
  void metersFollowTheKeyspacesThatAreThere() throws Exception {
    try (MemdiTestKit cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                """
                memdi.cluster.shards = 1
                memdi.keyspaces = [ { name = default }, { name = presence, mode = leaderless } ]
                """))) {
      ClusterAdministration administration = cluster.node(0).clusterAdministration();
      MeterRegistry registry = new SimpleMeterRegistry();
      LeaderlessMeters meters = new LeaderlessMeters(cluster.node(0).routers(), registry);
      meters.refresh();
      assertThat(values(registry, "memdi.leaderless.keys")).isEqualTo(Map.of("presence", 0.0));

      assertThat(
              now(
                  administration.execute(
                      new AdminCommand.CreateLeaderlessKeyspace(CARTS, EngineNames.MEMORY))))
          .isInstanceOf(Verdict.Accepted.class);
      meters.refresh();
      now(cluster.node(0).keyspace("carts").set(Key.utf8("k"), Bytes.utf8("12")));
      assertThat(values(registry, "memdi.leaderless.keys"))
          .isEqualTo(Map.of("presence", 0.0, "carts", 1.0));
      assertThat(values(registry, "memdi.leaderless.bytes")).containsEntry("carts", 3.0);

      now(administration.execute(new AdminCommand.DropKeyspace("carts")));

      meters.refresh();
      assertThat(values(registry, "memdi.leaderless.keys")).containsOnlyKeys("presence");
    }
  }
}
