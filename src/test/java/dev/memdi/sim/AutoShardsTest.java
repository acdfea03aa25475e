package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.CatalogFollower;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The shards with which a keyspace begins if it has {@code shards = auto}. */
class AutoShardsTest {
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final Scenario MEMORY = Scenario.threeNodes().withoutClients();
  private static final ShardGeneration ONE = new ShardGeneration(Keyspaces.FIRST_CREATED, 1);
  private static final ShardGeneration EIGHT = new ShardGeneration(0, 8);
  private static final int LATEST = ClusterView.Node.LATEST;
  private static final Key KEY = Key.utf8("k");
  private static final Operation SET = Operation.Set.of(KEY, Bytes.utf8("v"));

  private static final class Run implements AutoCloseable {
    final World world;
    final Watchers watchers;
    final Cluster cluster;
    final Set<Integer> started = new TreeSet<>();

    Run(long seed, Scenario scenario, String shards) {
      world = new World(seed, RunTrace.ofHash());
      watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      watchers.checkAlso(
          new Invariant() {
            @Override
            public void applied(int shard, String node, long index, StateMachine state) {
              started.add(shard);
            }
          });
      cluster =
          new Cluster(
              world,
              scenario,
              watchers,
              true,
              ConfigFactory.parseString("memdi.cluster.shards = " + shards));
      cluster.requireCatalog();
      cluster.keepViewsInOrder();
      cluster.remind();
      await(() -> cluster.lives().size() == 3);
    }

    void restart(SimNode machine, String shards) {
      if (machine.alive()) {
        machine.kill();
      }
      cluster.restartsWith(machine.name(), "memdi.cluster.shards = " + shards);
      cluster.start(machine);
      await(() -> cluster.life(machine).isPresent());
    }

    Result call(SimNode machine, Operation operation) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      cluster
          .life(machine)
          .orElseThrow()
          .routers()
          .byDefault()
          .submit(
              TransactionClients.request(operation).within(Duration.ofSeconds(15)),
              outcome::complete);
      await(outcome::isDone);
      assertThat(outcome.resultNow()).isInstanceOf(Outcome.Done.class);
      return ((Outcome.Done) outcome.resultNow()).result();
    }

    /** Checks that all nodes find the key in one generation, and that the other never served. */
    ShardGeneration agreed() {
      world
          .nodes()
          .forEach(machine ->
              assertThat(call(machine, new Operation.Get(KEY))).isInstanceOf(Result.Found.class));
      List<ShardGeneration> used =
          cluster.lives().stream()
              .map(life -> ShardGeneration.of(life.routers().byDefault().keyspace()))
              .distinct()
              .toList();
      assertThat(used).hasSize(1);
      assertThat(started)
          .allMatch(shard -> shard == Keyspaces.SYSTEM_SHARD || used.getFirst().holds(shard));
      return used.getFirst();
    }

    void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, WITHIN)).as(cluster::describe).isTrue();
    }

    @Override
    public void close() {
      world.close();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "SYNC"})
  @Tag("long")
  void newClusterHasOneShardAndKeepsItInARollingRestart(Durability durability) {
    try (Run run = new Run(1, MEMORY.with(durability), "auto")) {
      run.call(run.world.node("n2"), SET);
      for (SimNode machine : run.world.nodes()) {
        run.await(() -> run.cluster.isWhole(3));
        run.restart(machine, "auto");
        assertThat(run.agreed()).isEqualTo(ONE);
      }
    }
  }

  @Test
  @Tag("long")
  void existingClusterInMemoryKeepsItsShardsInARollingChangeToAuto() {
    try (Run run = new Run(2, MEMORY, "8")) {
      run.call(run.world.node("n1"), SET);
      for (SimNode machine : run.world.nodes()) {
        run.await(() -> run.cluster.isWhole(3));
        run.restart(machine, "auto");
      }
      run.restart(run.cluster.addMachine("n4"), "auto");

      assertThat(run.agreed()).isEqualTo(EIGHT);
    }
  }

  @Test
  @Tag("long")
  void existingClusterOnDiskKeepsItsShardsIfAllNodesUpgradeAtOnce() {
    try (Run run = new Run(3, MEMORY.onDisk(), "8")) {
      run.call(run.world.node("n1"), SET);
      run.await(() -> run.cluster.isWhole(3));
      run.world.nodes().forEach(SimNode::kill);
      run.world.nodes().forEach(machine -> run.restart(machine, "auto"));
      run.await(() -> run.cluster.keyspaces().generations().containsKey(0));

      assertThat(run.agreed()).isEqualTo(EIGHT);
    }
  }

  @Test
  @Tag("long")
  void numberOfOneNodeIsRespected() {
    try (Run run = new Run(4, MEMORY, "auto")) {
      run.restart(run.world.node("n2"), "8");
      run.call(run.world.node("n1"), SET);

      assertThat(run.agreed()).isEqualTo(EIGHT);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("long")
  void shardStartsIfItsInitialVotersCrashBeforeTheyHaveIt(int crashes) {
    try (Run run = new Run(5, MEMORY.onDisk(), "auto")) {
      run.await(() -> run.cluster.keyspaces().isResharded());
      run.world.nodes().subList(0, crashes).forEach(machine -> run.restart(machine, "auto"));
      run.await(() -> run.cluster.isWhole(3));
      run.call(run.world.node("n1"), SET);

      assertThat(run.agreed()).isEqualTo(ONE);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"8", "auto"})
  @Tag("long")
  void nodeWithoutDataFollowsACatalogThatRestartsEmpty(String firstSetting) {
    try (Run run = new Run(6, MEMORY, "auto")) {
      List<SimNode> holders = List.copyOf(run.world.nodes());
      run.restart(holders.getLast(), firstSetting);
      SimNode survivor = run.cluster.addWithoutData("n4", true);
      run.cluster.start(survivor);
      run.await(() -> run.cluster.life(survivor).isPresent());
      run.call(survivor, SET);
      run.world.run(Duration.ofSeconds(2));

      holders.forEach(SimNode::kill);
      run.watchers.checkOnly(new Invariant() {});
      holders.forEach(machine -> run.restart(machine, "auto"));
      run.call(holders.getFirst(), SET);
      run.world.run(Duration.ofSeconds(1));
      var catalog = run.cluster.life(holders.getFirst()).orElseThrow().catalog().orElseThrow();
      var write =
          ReshardingEntries.write(
              catalog.cached().get(), "default", ReshardingRecord.NONE.requested(2));
      catalog.router().submit(ClusterCatalog.request(write), _ -> {});
      run.await(() ->
          run.cluster.life(holders.getFirst()).orElseThrow().routers().byDefault().shards() == 2);

      run.await(() -> run.cluster.life(survivor).orElseThrow().routers().byDefault().shards() == 2);
      assertThat(run.call(survivor, new Operation.Get(KEY))).isInstanceOf(Result.Found.class);
    }
  }

  @Test
  @Tag("long")
  void newNodeFindsTheShardWhileTheCatalogDoesNotAnswer() {
    try (Run run = new Run(7, MEMORY, "auto")) {
      run.call(run.world.node("n1"), SET);
      var outage =
          run.world.withhold(
              (_, _, message) -> message.getClass().getEnclosingClass() == CatalogFollower.class);
      SimNode added = run.cluster.addWithoutData("n4", true);
      run.cluster.start(added);
      run.await(() -> run.cluster.life(added).isPresent());

      assertThat(run.agreed()).isEqualTo(ONE);

      var cached = run.cluster.life(added).orElseThrow().catalog().orElseThrow().cached();
      assertThat(cached.get().isKnown()).isFalse();
      outage.heal();
      run.await(() -> cached.get().isKnown());
      assertThat(run.agreed()).isEqualTo(ONE);
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("sim.seeds", TestProfile.count(1, 100)))
        .map(i -> TestProfile.firstSeed() + i);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesAgreeIfTheyCrashWhileTheyChoose(long seed) {
    try (Run run = new Run(seed, MEMORY.onDisk(), "auto")) {
      RandomGenerator random = run.world.random();
      run.await(() -> run.started.contains(Keyspaces.SYSTEM_SHARD));
      for (int round = 0; round < 2; round++) {
        run.world.run(Duration.ofMillis(random.nextInt(1 << random.nextInt(4, 10))));
        List<SimNode> victims =
            run.world.nodes().stream().filter(_ -> random.nextInt(3) > 0).toList();
        victims.forEach(SimNode::kill);
        for (SimNode machine : victims) {
          boolean hasNumber = machine.name().equals("n3") && random.nextBoolean();
          run.restart(machine, hasNumber ? "8" : "auto");
        }
      }
      run.await(() -> run.cluster.isWhole(3));
      run.call(run.world.node("n1"), SET);

      assertThat(run.agreed()).isIn(ONE, EIGHT);
    }
  }
}
