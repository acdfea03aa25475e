package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.node.NodeGuardian;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** An operator has drained a node, and removes another one. */
class DrainedSpareTest {
  private static final Scenario SCENARIO = Scenario.withSpares().ofOneShard().withoutClients();
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final Duration VIEWS_ARRIVE = Duration.ofSeconds(1);

  @Test
  void replicaOfTheRemovedNodeGoesToTheSpareThatIsNotDrained() {
    try (World world = new World(1, RunTrace.ofHash())) {
      var watchers = new Watchers(world, new Coverage(), SCENARIO.bug().lossRules());
      Cluster cluster = new Cluster(world, SCENARIO, watchers);
      cluster.keepViewsInOrder();
      cluster.remind();
      assertThat(world.runUntil(() -> cluster.isWhole(SCENARIO.replicas()), WITHIN)).isTrue();
      // A leader takes the drained spare if its view still lacks the other one.
      world.run(VIEWS_ARRIVE);
      List<String> spares =
          world.nodes().stream()
              .map(SimNode::name)
              .filter(name -> !cluster.voters(0).contains(name))
              .toList();
      var drained =
          new NodeGuardian.AssignmentsChanged(Map.of(), new TreeSet<>(List.of(spares.get(0))));
      cluster.lives().forEach(life -> life.guardian().tell(drained));

      String removed = cluster.voters(0).first();
      cluster.unwant(cluster.life(world.node(removed)).orElseThrow().id());

      assertThat(world.runUntil(() -> cluster.voters(0).contains(spares.get(1)), WITHIN)).isTrue();
      assertThat(cluster.voters(0)).doesNotContain(spares.get(0));
    }
  }
}
