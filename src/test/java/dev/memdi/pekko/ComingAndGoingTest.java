package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applications whose nodes hold data, and drain when they stop. */
@Tag("cluster")
@Tag("long")
class ComingAndGoingTest {
  private final List<Integer> ports = Stream.generate(Ports::free).limit(4).toList();
  private final List<ActorSystem<?>> systems = new ArrayList<>();

  private Memdi start(int n) {
    var system =
        Applications.start(
            """
            pekko.actor.typed.extensions += "dev.memdi.pekko.MemdiNode"
            memdi.node { name = n%d, http.enabled = off, drain-on-stop = 1m30s }
            memdi.cluster { port = %d, shards = 1, durability = memory, seeds = ["127.0.0.1:%d"] }
            memdi.placement.report-interval = 1s
            """
                .formatted(n, ports.get(n), ports.getFirst()));
    systems.add(system);
    return Memdi.get(system);
  }

  @AfterEach
  void stop() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(Applications::stop);
  }

  private static List<String> members(ClusterAdministration cluster) {
    return await(cluster.placement()).shards().getFirst().members();
  }

  private static boolean canTakeReplicas(ClusterPlacement.Node node) {
    return node.state().equals("in") && node.reachable() && node.holdsData();
  }

  @Test
  void spareNodeHandsOverItsReplicasAndANeededOneKeepsThem() {
    List<Memdi> nodes = List.of(start(0), start(1), start(2));
    nodes.forEach(node -> await(node.whenReady()));
    ClusterAdministration cluster = nodes.getFirst().clusterAdministration();
    nodes.getFirst().keyValues().texts().set("k", "v");
    assertThatThrownBy(() -> await(nodes.get(2).drain(Duration.ofMinutes(1))))
        .hasMessageContaining("3 replicas need as many other nodes with data");
    await(start(3).whenReady());
    Await.value(
        "four nodes",
        () -> await(nodes.get(2).clusterAdministration().placement()).nodes(),
        all -> all.size() == 4 && all.stream().allMatch(ComingAndGoingTest::canTakeReplicas));

    Applications.stop(systems.get(2));
    await(nodes.get(2).whenTerminated());

    assertThat(members(cluster)).containsExactlyInAnyOrder("n0", "n1", "n3");
    Await.value(
        "the removal",
        () -> await(cluster.placement()).nodes().stream().map(ClusterPlacement.Node::name).toList(),
        names -> !names.contains("n2"));
    Await.value("a safe stop", () -> await(cluster.stopObstacle()), Optional::isEmpty);

    Applications.stop(systems.get(3));

    assertThat(members(cluster)).contains("n3");
    assertThat(await(cluster.stopObstacle()).orElseThrow())
        .contains("without n0, shard", "wait for n3 to be ready");
    assertThat(nodes.get(1).keyValues().texts().get("k")).contains("v");
  }
}
