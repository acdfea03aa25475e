package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Quota;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.node.NodeGuardian;
import dev.memdi.routing.search.GatherRules;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.shard.Hit;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Searches equal those of {@link SearchModel}. {@code -Dsim.seed=SEED} runs one seed alone. */
class SearchSimulationTest {
  private static final Scenario THREE = Scenario.threeNodes().withoutClients();
  private static final ModelQuery RED = ModelQuery.hashesWith("red");
  private static final Bytes HASHES = Bytes.utf8(RED.index());

  /** With these bounds, a few documents overflow the dirty keys and need many slices. */
  private static final class SmallBounds implements StoreRules {
    int reconciliations;

    @Override
    public long maxDirtyBytes() {
      return 350;
    }

    @Override
    public int keysPerSlice() {
      return 2;
    }

    @Override
    public void reconciling(String node, int shard) {
      reconciliations++;
    }
  }

  private final SmallBounds bounds = new SmallBounds();
  private final Bug small = SearchRun.having(bounds);

  static LongStream seeds() {
    return Seeds.any(1, 1);
  }

  static LongStream seedsOfAllScenarios() {
    return Seeds.any(3, 7);
  }

  private Scenario scenarioOf(long seed) {
    return ReshardingSimulationTest.scenarioOf(seed)
        .withoutClients()
        .with(seed % 2 == 0 ? small : Bug.NONE);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seedsOfAllScenarios")
  @Tag("long")
  void searchesAreCurrentUnderAllFaults(long seed) {
    Config settings = ConfigFactory.parseString(SearchRequests.SETTINGS);
    try (Simulation simulation = new Simulation(seed, scenarioOf(seed), settings)) {
      var _ = simulation.with(SearchClients::new).run();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void searchesAreCurrentUnderFaultsAndReshardings(long seed) {
    try (Simulation simulation = Simulation.withReshardings(seed, scenarioOf(seed))) {
      var _ = simulation.with(SearchClients::new).run();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void searchesAreCurrentWhenIndexersLag(long seed) {
    var _ = traceWithSlowIndexers(seed);
  }

  @Test
  @Tag("long")
  void seedGivesTheSameRunAgain() {
    assertThat(traceWithSlowIndexers(1)).isEqualTo(traceWithSlowIndexers(1));
  }

  private String traceWithSlowIndexers(long seed) {
    try (SearchRun run = new SearchRun(seed, THREE.with(small))) {
      run.slowIndexers(Duration.ofMillis(10));
      noSearchFailsDuring(run, () -> run.nodes.runMillis(2_000));
      return run.world.trace().hash();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void noSearchFailsDuringReshardings(long seed) {
    try (SearchRun run = new SearchRun(seed, THREE.ofOneShard().with(small))) {
      noSearchFailsDuring(
          run,
          () -> {
            run.nodes.reshard(4);
            run.nodes.runTo(ReshardingRun.Phase.DROPPED);
            run.nodes.reshard(3);
            run.nodes.runTo(ReshardingRun.Phase.RECORDED);
          });
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void indexesFollowEvictionAndKeepTheirDefinitions(long seed) {
    try (SearchRun run =
        new SearchRun(seed, THREE, GatherRules.SOUND, "memdi.cluster.eviction = allkeys-lru")) {
      AtomicLong evicted = new AtomicLong();
      run.cluster.checkAlso(
          new Invariant() {
            @Override
            public void applied(int shard, String node, long index, StateMachine state) {
              evicted.accumulateAndGet(state.evictedKeys(), Math::max);
            }
          });
      var quotas = new NodeGuardian.QuotasChanged(Map.of("default", new Quota(0, 30, 0)));
      noSearchFailsDuring(
          run,
          () -> {
            for (int round = 0; round < 25; round++) { // a change of the catalog resets the quota
              run.cluster.lives().forEach(life -> life.guardian().tell(quotas));
              run.nodes.runMillis(200);
            }
          });
      assertThat(evicted).hasValueGreaterThan(5);
    }
  }

  private static void noSearchFailsDuring(SearchRun run, Runnable script) {
    SearchClients clients = new SearchClients(run.world, run.cluster, run.model);
    clients.play();
    run.nodes.runMillis(1_000);
    script.run();
    clients.finish();
    assertThat(clients.outages()).isEmpty();
  }

  @Test
  @Tag("long")
  void failoverNeedsNoRebuild() {
    try (SearchRun run = new SearchRun(1, THREE.with(small))) {
      run.writeEach(20, n -> "HSET a:" + n + " tag red");
      run.nodes.runMillis(1_000);
      int before = bounds.reconciliations;
      run.write("HSET a:last tag red");

      run.nodes.leaderOf(0).machine().kill();

      assertThat(run.search(RED).total()).isEqualTo(21);
      assertThat(bounds.reconciliations).isPositive().isEqualTo(before);
    }
  }

  @Test
  @Tag("long")
  void scanOfAnAggregationContinuesAfterAFailover() {
    try (SearchRun run = new SearchRun(1, THREE)) {
      run.writeEach(60, n -> "HSET a:" + n + " tag red");
      Cluster.Life leader = run.nodes.leaderOf(0);
      List<Hit> seen = new ArrayList<>();
      var scan =
          SearchRequests.reads(run.nodes.nodeOtherThan(leader), run.rules)
              .scan(
                  HASHES,
                  SearchRequests.parse("*", "LIMIT 0 1").search(),
                  page -> {
                    if (seen.isEmpty()) {
                      assertThat(page).hasSizeLessThan(10);
                      run.world.network().split(Set.of(leader.machine()));
                    }
                    return seen.addAll(page);
                  });

      assertThat(run.await(scan)).isEqualTo(60);
      assertThat(seen).map(Hit::key).hasSize(60).doesNotHaveDuplicates();
      assertThat(run.nodes.leaderOf(0)).isNotEqualTo(leader);
    }
  }

  @Test
  @Tag("long")
  void restrictedUserFindsAnIndexThatShardZeroHasLost() {
    try (SearchRun run = new SearchRun(1, THREE)) {
      run.writeEach(10, n -> "HSET a:" + n + " tag red");
      Cluster.Life edge = run.nodes.anyNode();
      var _ =
          run.nodes.result(
              run.nodes.submit(edge, Operation.Delete.of(StoredIndex.firstKey(HASHES))));

      var reads =
          new IndexReads(
              edge.routers().byDefault(),
              _ -> {},
              /* checksFirst= */ true,
              SearchRequests.options(edge, run.rules));

      assertThat(run.await(SearchRequests.search(reads, RED)).total()).isEqualTo(10);
      assertThatThrownBy(() -> run.await(reads.info(Bytes.utf8("absent"))))
          .hasMessageContaining("no such index");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"IN_MEMORY", "IN_ENGINE"})
  @Tag("long")
  void rebuildAfterPowerLossShowsProgressAndDelaysOnlySearches(Scenario.Tables tables) {
    try (SearchRun run = new SearchRun(1, THREE.ofOneShard().onDisk().with(tables).with(small))) {
      run.writeEach(100, n -> "HSET a:" + n + " tag red");
      run.world.nodes().forEach(SimNode::kill);
      run.world.nodes().forEach(run.cluster::start);
      run.slowIndexers(Duration.ofMillis(300));
      run.nodes.awaitWhole();

      run.write("HSET a:new tag red");
      double progress = run.info().progress();
      assertThatThrownBy(() -> run.search(RED)).hasMessageContaining("is being built");
      run.write("DEL a:0; DEL a:99");
      assertThat(run.info().progress()).isStrictlyBetween(progress, 1.0);

      run.slowIndexers(Duration.ZERO);
      assertThat(run.search(RED).total()).isEqualTo(99);
      assertThat(run.info().progress()).isOne();
      assertThat(run.info().documents()).isEqualTo(99);
    }
  }

  @Test
  @Tag("long")
  void indexIsRebuiltAfterItsEngineHasFailedARead() {
    try (SearchRun run =
        new SearchRun(1, THREE.ofOneShard().onDisk().with(Scenario.Tables.IN_ENGINE))) {
      for (int i = 0; i < 100; i++) { // enough entries for a flush
        run.write("HSET a:" + i + " tag red");
      }
      run.nodes.runMillis(1_000);
      SimNode leader = run.nodes.leaderOf(0).machine();
      run.cluster
          .engines()
          .setFaults(
              leader,
              (call, _) -> {
                if (call == SimEngine.Call.READ) {
                  throw EngineException.failure("planted failure", null);
                }
              });
      assertThatThrownBy(() -> run.search(RED)).hasMessageContaining("hashes has failed");

      run.cluster.engines().heal(leader);
      run.write("DEL a:0");
      run.nodes.runMillis(2_000);

      assertThat(run.search(RED).total()).isEqualTo(99);
    }
  }

  @Test
  @Tag("long")
  void indexThatIsCreatedAgainAfterAFlushHasOnlyNewDocuments() {
    try (SearchRun run = new SearchRun(1, THREE)) {
      run.writeEach(10, n -> "HSET a:" + n + " tag red");
      assertThat(run.search(RED).total()).isEqualTo(10);

      run.write("EVAL redis.call('FLUSHALL') 0; HSET b:1 tag red");

      assertThatThrownBy(() -> run.search(RED)).hasMessageContaining("no such index");
      run.write(SearchRequests.INDEXES.getFirst());
      assertThat(run.search(RED).total()).isOne();
    }
  }
}
