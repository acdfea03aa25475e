package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.node.NodeGuardian;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What becomes of a replica's stores when it stops, fails, is damaged or is dropped. */
class EngineRestartsTest {
  private static final String DEFAULT = Keyspace.DEFAULT;
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final int KEYS = 100; // more than fit between two snapshots

  @ParameterizedTest
  @EnumSource(names = {"SYNC", "ASYNC"})
  @Tag("long")
  void orderlyStopLeavesNothingToReplay(Durability durability) {
    try (Run run = new Run(durability)) {
      run.fill(DEFAULT);
      run.world.run(Duration.ofSeconds(2));
      for (SimNode node : run.world.nodes()) {
        long commit = run.core(node).orElseThrow().commit();
        List<String> stores = run.stores(node);
        run.stop(node);
        run.cluster.start(node);
        run.await("it recovers", () -> run.core(node).isPresent());

        assertThat(run.core(node).orElseThrow().log().baseIndex()).isGreaterThanOrEqualTo(commit);
        run.awaitWhole();
        assertThat(run.stores(node)).hasSize(1).isEqualTo(stores);
      }
      run.hasAllKeys(DEFAULT);
    }
  }

  @Test
  @Tag("long")
  void orderlyStopEndsIfTheEngineFailsMeanwhile() {
    try (Run run = new Run(Durability.SYNC)) {
      run.fill(DEFAULT);
      run.world.run(Duration.ofSeconds(2));
      SimNode node = run.follower();
      run.cluster.engines().setFaults(node, failing(SimEngine.Call.VIEW));

      run.stop(node);

      assertThat(run.coverage.of("engine failed")).isOne();
    }
  }

  @Test
  void powerCutOfAllNodesKeepsTheirStoresAndAllKeys() {
    try (Run run = new Run(Durability.SYNC)) {
      run.fill(DEFAULT);
      List<List<String>> stores = run.world.nodes().stream().map(run::stores).toList();

      run.world.nodes().forEach(SimNode::kill);
      run.world.nodes().forEach(run.cluster::start);

      run.awaitWhole();
      run.hasAllKeys(DEFAULT);
      assertThat(run.world.nodes().stream().map(run::stores)).isEqualTo(stores);
    }
  }

  @Test
  void failedReadsAreAnsweredByAnotherLeader() {
    try (Run run = new Run(Durability.SYNC)) {
      run.fill(DEFAULT);
      SimNode leader = run.cluster.leaderOf(0).orElseThrow();
      run.cluster.engines().setFaults(leader, failing(SimEngine.Call.READ));

      run.hasAllKeys(DEFAULT);

      assertThat(run.coverage.of("engine failed")).isPositive();
      assertThat(run.coverage.of("log set aside")).isZero();
    }
  }

  @Test
  @Tag("long")
  void damagedStoreStaysUntilItsReplicaIsFilled() {
    try (Run run = new Run(Durability.SYNC)) {
      run.fill(DEFAULT);
      SimNode node = run.follower();
      List<SimNode> others = run.world.nodes().stream().filter(other -> other != node).toList();
      String damaged = run.stores(node).getFirst();
      others.forEach(SimNode::kill);
      run.cluster.engines().damage(damaged);

      for (int i = 0; i < 2; i++) {
        node.kill();
        run.cluster.start(node);
        run.world.run(Duration.ofSeconds(10));
        assertThat(run.coverage.of("store given up")).isOne();
        assertThat(run.stores(node)).containsExactly(damaged);
      }
      others.forEach(run.cluster::start);

      run.awaitWhole();
      run.await("the store is deleted", () -> !run.stores(node).contains(damaged));
      assertThat(run.stores(node)).hasSize(1);
      run.hasAllKeys(DEFAULT);
    }
  }

  @Test
  @Tag("long")
  void nodeWithAnEmptyDiskGetsANewStore() {
    try (Run run = new Run(Durability.SYNC)) {
      run.fill(DEFAULT);
      SimNode node = run.follower();
      node.kill();
      var _ = run.cluster.takeOut(node);
      assertThat(run.stores(node)).isEmpty();

      run.cluster.start(node);

      run.awaitWhole();
      assertThat(run.stores(node)).hasSize(1);
      run.hasAllKeys(DEFAULT);
    }
  }

  @Test
  @Tag("long")
  void droppedKeyspaceLeavesNoStore() {
    try (Run run = new Run(Durability.SYNC)) {
      int first = Keyspaces.FIRST_CREATED;
      Keyspace archive =
          new Keyspace(
              "archive",
              first,
              1,
              Durability.SYNC,
              OnMajorityLoss.WAIT,
              Ack.QUORUM,
              Consistency.LINEARIZABLE);
      List<CreatedKeyspace.InitialVoter> voters =
          run.cluster.lives().stream()
              .map(life -> new CreatedKeyspace.InitialVoter(life.id(), life.id().name() + ":7355"))
              .toList();
      run.announce(
          new CreatedKeyspaces("a", first + 1, List.of(new CreatedKeyspace(archive, voters))));
      run.fill("archive");
      run.hasAllKeys("archive");
      assertThat(run.world.nodes()).allMatch(node -> run.hasStore(node, first));

      run.announce(new CreatedKeyspaces("a", first + 1, List.of()));

      assertThat(run.world.nodes()).noneMatch(node -> run.hasStore(node, first));
      assertThat(run.cluster.engines().areTidy()).isTrue();
    }
  }

  private static SimEngine.Faults failing(SimEngine.Call failing) {
    return (call, _) -> {
      if (call == failing) {
        throw EngineException.failure("the disk does not answer", null);
      }
    };
  }

  /** Three nodes with one shard, and without faults. */
  private static final class Run implements AutoCloseable {
    final World world = new World(1, RunTrace.ofHash());
    final Coverage coverage = new Coverage();
    final Watchers watchers = new Watchers(world, coverage, Bug.NONE.lossRules());
    final Cluster cluster;

    Run(Durability durability) {
      Scenario scenario =
          Scenario.threeNodes().ofOneShard().with(durability).with(Scenario.Tables.IN_ENGINE);
      cluster = new Cluster(world, scenario, watchers);
      cluster.remind();
      awaitWhole();
    }

    void await(String what, BooleanSupplier condition) {
      assertThat(world.runUntil(condition, WITHIN)).as("%s%n%s", what, cluster.describe()).isTrue();
    }

    void awaitWhole() {
      await("the shard is whole", () -> cluster.lives().size() == 3 && cluster.isWhole(3));
    }

    void announce(CreatedKeyspaces keyspaces) {
      cluster
          .lives()
          .forEach(life -> life.guardian().tell(new NodeGuardian.KeyspacesChanged(keyspaces)));
      world.run(Duration.ofSeconds(5));
    }

    void stop(SimNode node) {
      cluster.stop(node, () -> {});
      await("the stop ends", () -> !node.alive());
    }

    SimNode follower() {
      return world.nodes().get((cluster.leaderOf(0).orElseThrow().index() + 1) % 3);
    }

    Optional<RaftCore> core(SimNode node) {
      for (Invariant.Replica replica : watchers.of(0)) {
        if (replica.core().self().name().equals(node.name())) {
          return Optional.of(replica.core());
        }
      }
      return Optional.empty();
    }

    List<String> stores(SimNode node) {
      return cluster.engines().of(node).names();
    }

    boolean hasStore(SimNode node, int shard) {
      return stores(node).stream().anyMatch(name -> name.startsWith("r" + shard + "."));
    }

    void fill(String keyspace) {
      for (int i = 0; i < KEYS; i++) {
        ask(keyspace, Operation.Set.of(Key.utf8("k" + i), Bytes.utf8("v" + i)));
      }
      assertThat(coverage.of("flush")).isPositive();
    }

    void hasAllKeys(String keyspace) {
      for (int i = 0; i < KEYS; i++) {
        Result result = ask(keyspace, new Operation.Get(Key.utf8("k" + i)));
        assertThat(result instanceof Result.Found found ? found.value().utf8() : result)
            .isEqualTo("v" + i);
      }
    }

    private Result ask(String keyspace, Operation operation) {
      List<Outcome> answer = new ArrayList<>();
      cluster
          .lives()
          .iterator()
          .next()
          .routers()
          .home(keyspace)
          .submit(
              new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, WITHIN), answer::add);
      await("the request ends", () -> !answer.isEmpty());
      assertThat(answer.getFirst()).isInstanceOf(Outcome.Done.class);
      return ((Outcome.Done) answer.getFirst()).result();
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
