package dev.memdi.edge.resp.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.admin.StandInAdministration;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.routing.LeaderDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
