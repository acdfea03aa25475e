package dev.memdi.edge.resp.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.StandInAdministration;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import dev.memdi.config.Settings;
import dev.memdi.routing.LeaderDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final NodeId SELF = new NodeId("self", 1);
  private static final Keyspace KEYSPACE = Keyspaces.single(2, Durability.MEMORY).byDefault();

  private final List<CompletableFuture<Status.Cluster>> queries = new ArrayList<>();
  private final Topology topology =
      new Topology(new WithoutReplicas(), SELF, new LeaderDirectory());

  @Test
  void requestsForTheSlotMapShareTheQueryInFlight() {
    CompletionStage<SlotMap> first = topology.slotMap(KEYSPACE, "h:1");
    CompletionStage<SlotMap> second = topology.slotMap(KEYSPACE, "h:1");
    assertThat(queries).hasSize(1);

    queries.getFirst().complete(new Status.Cluster(List.of(), List.of()));
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
    assertThat(topology.slotMap(KEYSPACE, "h:1")).isNotDone();
    assertThat(queries).hasSize(2);
  }

  @Test
  void slotMapAndSentinelsOmitASickNodeUnlessItLeads() {
    List<ClusterView.Node> nodes =
        Stream.of("self", "b", "c")
            .map(name ->
                new ClusterView.Node(
                    new NodeId(name, 1),
                    "h:1",
                    Optional.empty(),
                    Optional.of(name + ":1"),
                    true,
                    false,
                    1,
                    false,
                    ClusterView.Node.LATEST,
                    true,
                    1))
            .toList();
    ClusterView view = new ClusterView(nodes).withSick(Map.of("b", Sickness.SLOW_DISK));
    RedisNode self = RedisNode.self(view, "self", "h:1");
    var led = new Status.Shard(0, Optional.of(new NodeId("b", 1)), 1, 1, List.of());

    assertThat(SlotMap.of(KEYSPACE, List.of(), view, self).nodes())
        .extracting(RedisNode::name)
        .containsExactly("self", "c");
    assertThat(SlotMap.of(KEYSPACE, List.of(led), view, self).nodes()).hasSize(3);

    LeaderDirectory leaders = new LeaderDirectory();
    leaders.viewChanged(view);
    var settings = Settings.from(ConfigFactory.load()).node().sentinel();
    var sentinels =
        new Sentinels(
            settings, SELF, leaders, id -> Optional.of(id.name() + ":2"), Optional.empty());
    assertThat(sentinels.replicas(self))
        .extracting(Sentinels.Other::isUp)
        .containsExactly(false, true);
  }

  private final class WithoutReplicas extends StandInAdministration {
    @Override
    public CompletionStage<Status.Node> node() {
      return CompletableFuture.completedFuture(
          new Status.Node(SELF, "", Duration.ZERO, true, "", List.of()));
    }

    @Override
    public CompletionStage<Status.Cluster> cluster() {
      queries.add(new CompletableFuture<>());
      return queries.getLast();
    }
  }
}
