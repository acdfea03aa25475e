package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.invariant.Invariant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes that restart after a resharding, while their configuration still names the old shards. */
@Tag("long")
class ReplacedShardsTest {
  private static final Scenario MEMORY = Scenario.threeNodes().ofOneShard().withoutClients();
  private static final Key KEY = Key.utf8("k");
  private static final Operation SET = Operation.Set.of(KEY, Bytes.utf8("v"));

  @Test
  void absentAndEmptyNodesFindTheServingGeneration() {
    try (var run =
        new ReshardingRun(1, Scenario.withSpares().ofOneShard().withoutClients().onDisk())) {
      run.call(SET);
      run.reshard(2);
      run.runTo(Phase.READY);
      SimNode absent =
          run.nodeOtherThan(run.leaderOf(0), run.leaderOf(Keyspaces.SYSTEM_SHARD)).machine();
      absent.kill();
      run.runTo(Phase.DROPPED);

      for (SimNode machine : List.of(absent, run.cluster.addMachine("n6"))) {
        run.cluster.start(machine);
        run.await("it runs", () -> run.cluster.life(machine).isPresent());
        Cluster.Life life = run.cluster.life(machine).orElseThrow();
        var write = run.submit(life, Operation.Set.of(Key.utf8("early"), Bytes.EMPTY));
        assertThat(run.result(run.submit(life, new Operation.Get(KEY))))
            .isInstanceOf(Result.Found.class);
        run.result(write);
        run.await(
            "it has deleted the old shard",
            () ->
                run.reshardings
                    .inCatalog()
                    .equals(run.cluster.notes(machine).generations().get(0)));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RECORDED", "DROPPED"})
  void oldShardInMemoryStaysAwayAfterAllNodesRestart(Phase phase) {
    try (var run = new ReshardingRun(2, MEMORY.beside(Durability.SYNC))) {
      run.reshard(2);
      run.runTo(phase);
      restartWithoutShardZero(run, run.world.nodes());
    }
  }

  @Test
  void survivorGivesTheGenerationsToACatalogThatRestartsEmpty() {
    try (var run = new ReshardingRun(3, Scenario.withSpares().ofOneShard().withoutClients())) {
      run.reshard(2);
      run.runTo(Phase.DROPPED);
      SimNode survivor = run.cluster.addMachine("n6");
      run.cluster.start(survivor);
      run.runMillis(3_000);
      restartWithoutShardZero(
          run, run.world.nodes().stream().filter(it -> it != survivor).toList());
    }
  }

  private static void restartWithoutShardZero(ReshardingRun run, List<SimNode> machines) {
    machines.forEach(SimNode::kill);
    run.watchers.checkOnly(new Invariant() {});
    run.world.afterEachStep(
        _ -> assertThat(run.watchers.of(0)).as("replicas of shard 0").isEmpty());
    machines.forEach(run.cluster::start);
    run.await(
        "all nodes use the new shards",
        () ->
            run.cluster.lives().size() == run.world.nodes().size()
                && run.cluster.lives().stream()
                    .allMatch(life -> life.routers().byDefault().shards() == 2));
    run.call(SET);
    run.runMillis(2_000);
    assertThat(run.call(new Operation.Get(KEY))).isInstanceOf(Result.Found.class);
  }
}
