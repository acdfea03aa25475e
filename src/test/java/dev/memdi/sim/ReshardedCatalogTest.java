package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.rebuild.Generations;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.ShardReplica;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.SimNode;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The catalog is lost during a resharding, and rebuilt from caches of an earlier phase. */
@Tag("long")
class ReshardedCatalogTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofShards(2).onDisk();

  @ParameterizedTest
  @EnumSource
  void cacheFromBeforeTheReshardingLosesNoKeyAndReusesNoNumber(Phase lost) {
    try (Run run = new Run()) {
      run.cache();
      run.reshardUntil(3, lost);
      run.loseAndRebuild();
      run.assertRecovered();
    }
  }

  @ParameterizedTest
  @CsvSource({"CREATED, LOCKED", "CREATED, COMMITTED", "CREATED, DROPPED", "RECORDED, DROPPED"})
  void cacheOfAnEarlierPhaseLosesNoKeyAndKeepsNoOldShard(Phase cached, Phase lost) {
    try (Run run = new Run()) {
      run.reshardUntil(3, cached);
      run.cache();
      run.sim.runTo(lost);
      run.loseAndRebuild();
      run.assertRecovered();
    }
  }

  @Test
  void cacheThatLacksTwoReshardingsLosesNoKey() {
    try (Run run = new Run()) {
      run.cache();
      run.reshardUntil(1, Phase.DROPPED);
      run.reshardUntil(3, Phase.COMMITTED);
      run.loseAndRebuild();
      run.assertRecovered();
    }
  }

  @Test
  void nodesThatReportNoGenerationsAreNoticed() {
    try (Run run = new Run()) {
      run.cache();
      run.reshardUntil(3, Phase.DROPPED);
      var _ =
          run.sim.world.withhold((_, _, message) -> message instanceof CatalogWriter.KeyspacesHeld);
      run.loseAndRebuild();

      assertThatThrownBy(run::assertRecovered).hasMessageContaining("only the live shards");
    }
  }

  private static final class Run implements AutoCloseable {
    private static final List<Key> KEYS =
        IntStream.range(0, 8).mapToObj(number -> Key.utf8("key" + number)).toList();

    final ReshardingRun sim =
        new ReshardingRun(
            Seeds.any(1, 1).findFirst().orElseThrow(),
            SCENARIO,
            "memdi.resharding.drop-after = 2s");
    private final Cluster cluster = sim.cluster;
    private Bytes cached = Bytes.EMPTY;
    private int usedNumbers;
    private long count;

    void cache() {
      cached =
          CatalogCodec.encode(
              catalogs().max(Comparator.comparingLong(ClusterCatalog::epoch)).orElseThrow());
    }

    private Stream<ClusterCatalog> catalogs() {
      return cluster.lives().stream().map(life -> life.catalog().orElseThrow().cached().get());
    }

    void reshardUntil(int shards, Phase phase) {
      countInEachKey();
      sim.reshard(shards);
      sim.runTo(phase);
    }

    /** Each node must find all earlier counts. */
    private void countInEachKey() {
      for (Cluster.Life life : List.copyOf(cluster.lives())) {
        count++;
        for (Key key : KEYS) {
          var _ = sim.result(sim.submit(life, new Operation.Increment(key, 1)));
          assertThat(((Result.Found) sim.call(new Operation.Get(key))).value().utf8())
              .isEqualTo(Long.toString(count));
        }
      }
    }

    void loseAndRebuild() {
      if (sim.reshardings.inCatalog().loading().isEmpty()) {
        countInEachKey(); // only the new shards have these writes
      }
      usedNumbers = cluster.keyspaces().next();
      sim.reshardings.loseCatalog();
      sim.world.nodes().forEach(SimNode::kill);
      sim.allowSwitch();
      keepCatalogFromReadingItsLog();
      for (SimNode machine : sim.world.nodes()) {
        cluster.replaceCachedCatalog(machine, cached);
        cluster.start(machine);
      }
      sim.runMillis(5_000);
      countInEachKey(); // serving needs no catalog

      CompletableFuture<Verdict> verdict = new CompletableFuture<>();
      sim.anyNode()
          .catalog()
          .orElseThrow()
          .generations()
          .tell(new Generations.Rebuild(verdict::complete));
      sim.await("the verdict", verdict::isDone);
      assertThat(verdict.resultNow()).isInstanceOf(Verdict.Accepted.class);
      sim.await(
          "all follow the rebuilt catalog", () -> catalogs().allMatch(it -> it.generation() > 0));
    }

    private void keepCatalogFromReadingItsLog() {
      Set<SimNode> dropping = new HashSet<>();
      var _ =
          sim.world.withhold((node, actor, message) -> {
            boolean isCatalog = actor.equals(ReplicaRefs.replicaName(Keyspaces.SYSTEM_SHARD));
            if (isCatalog && message instanceof ShardReplica.Drop) {
              dropping.add(node);
            }
            return isCatalog && !dropping.contains(node);
          });
    }

    void assertRecovered() {
      countInEachKey();
      sim.await("the catalog and the nodes have only the live shards", this::hasOnlyLiveShards);
      reshardUntil(1, Phase.RECORDED);
      assertThat(sim.reshardings.live().first()).isGreaterThanOrEqualTo(usedNumbers);
      countInEachKey();
    }

    private boolean hasOnlyLiveShards() {
      Keyspace initial = cluster.settings().cluster().keyspaces().byDefault();
      return Stream.concat(
              Stream.of(cluster.keyspaces()), sim.world.nodes().stream().map(cluster::notes))
          .map(all -> all.shardsOf(initial))
          .allMatch(
              it -> it.listed().equals(List.of(sim.reshardings.live())) && it.unlisted().isEmpty());
    }

    @Override
    public void close() {
      sim.close();
    }
  }
}
