package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.placement.core.PrimaryPlan;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.routing.Primary;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The choice of the primary, and where the leaders go when a node or a link fails. */
class PrimarySimulationTest {
  private static final Scenario THREE = Scenario.threeNodes().ofShards(3).withoutClients();
  private static final Scenario FIVE = Scenario.withSpares().ofShards(3).withoutClients();
  private static final Duration AFTER_KILL = Duration.ofSeconds(3);
  private static final Duration AFTER_CUT = Duration.ofSeconds(7);
  private static final Duration AFTER_BROKEN_LINK = Duration.ofSeconds(6);
  private static final Duration SETTLED = Duration.ofSeconds(6);

  private static final Duration RETURN = Duration.ofMillis(PrimaryPlan.RETURN_MILLIS);

  private static final Bug STAYS_AT_BROKEN_LINK =
      Bug.of(
          "a leader stays although it can't reach a live node",
          new SafetyRules() {
            @Override
            public boolean avoidsBrokenLinks() {
              return false;
            }
          });

  static LongStream seeds() {
    return Seeds.any(1, 4, 20);
  }

  static Stream<Arguments> clusters() {
    return seeds()
        .boxed()
        .flatMap(seed ->
            Stream.of(
                Arguments.of(seed, 3, "auto"),
                Arguments.of(seed, 3, "spread"),
                Arguments.of(seed, 5, seed % 2 == 0 ? "auto" : "primary")));
  }

  @ParameterizedTest(name = "seed {0}, {1} nodes, leaders = {2}")
  @MethodSource("clusters")
  @Tag("long")
  void everyNodeServesSoonAfterALinkOfALeaderBreaks(long seed, int nodes, String leaders) {
    try (Run run = new Run(seed, nodes == 3 ? THREE : FIVE, leaders)) {
      run.breakLinkOfLeader(0);
      run.breakLinkOfLeader(Keyspaces.SYSTEM_SHARD);
    }
  }

  @Test
  void itIsNoticedIfLeadersStayAtABrokenLink() {
    try (Run run = new Run(1, THREE.with(STAYS_AT_BROKEN_LINK), "spread")) {
      assertThatThrownBy(() -> run.breakLinkOfLeader(0)).hasMessageContaining("every node serves");
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void leadersFollowThePrimaryWhichChangesOnlyForAReason(long seed) {
    try (Run run = new Run(seed, THREE, "auto")) {
      assertThat(run.areGathered()).as("gathered at the first start").isTrue();
      assertThat(run.changes).isEmpty();

      SimNode killed = run.primary();
      killed.kill();
      run.awaitSuccessor(killed, AFTER_KILL);
      run.cluster.start(killed);
      run.staysAfterReturn();

      SimNode isolated = run.primary();
      Disturbance cut = run.world.network().split(List.of(isolated));
      run.awaitSuccessor(isolated, AFTER_CUT);
      assertThat(run.at(isolated).name()).as("the node that is cut off").hasValue(isolated.name());
      cut.heal();
      run.staysAfterReturn();

      SimNode asked = run.primary();
      CompletableFuture<Boolean> done =
          run.at(run.other(asked)).handOver(asked.name()).toCompletableFuture();
      run.awaitSuccessor(asked, Duration.ofSeconds(1));
      assertThat(done).isCompletedWithValue(true);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void returningNodeMovesThePrimaryAndItsLeadersOnlyIfTheirLinkStaysBroken(long seed) {
    try (Run run = new Run(seed, THREE, "auto")) {
      run.world.run(RETURN);
      SimNode primary = run.primary();
      SimNode returning = run.other(primary);
      returning.kill();
      run.world.run(AFTER_KILL);
      run.cluster.start(returning);
      run.await("the node returns", () -> run.cluster.isWhole(3), Duration.ofSeconds(5));

      run.world.network().cut(primary, returning);
      assertThat(run.world.runUntil(() -> !run.leadsAll(primary.name()), RETURN.dividedBy(2)))
          .as("a leader leaves the primary")
          .isFalse();
      assertThat(run.changes).isEmpty();

      run.world.run(RETURN.dividedBy(2).plus(AFTER_BROKEN_LINK));
      assertThat(run.primary()).isNotIn(primary, returning);
      assertThat(run.areGathered()).isTrue();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void restartedNodeTakesOverIfTheLinkBetweenTheOthersBreaks(long seed) {
    try (Run run = new Run(seed, THREE, "auto")) {
      run.world.run(RETURN);
      SimNode primary = run.primary();
      SimNode third = run.other(primary);
      third.kill();
      run.world.run(AFTER_KILL);
      run.cluster.start(third);
      run.await("the node returns", () -> run.cluster.isWhole(3), Duration.ofSeconds(5));

      List<SimNode> ends = run.world.nodes().stream().filter(node -> node != third).toList();
      run.world.network().cut(ends.getFirst(), ends.getLast());
      run.world.run(AFTER_BROKEN_LINK);

      assertThat(run.primary()).isSameAs(third);
      assertThat(run.world.runUntil(() -> !run.leadsAll(third.name()), SETTLED))
          .as("a leader leaves the new primary")
          .isFalse();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void operationsNameEachCrashAndNewPrimary(long seed) {
    try (Run run = new Run(seed, THREE, "auto", Cluster::keepViewsInOrder)) {
      SimNode killed = run.primary();
      killed.kill();
      run.awaitSuccessor(killed, AFTER_KILL);
      run.cluster.start(killed);
      run.staysAfterReturn();

      SimNode successor = run.primary();
      assertThat(run.recorded("crash")).containsExactly(killed.name());
      assertThat(run.recorded("leave")).isEmpty();
      assertThat(run.recorded("new-primary"))
          .singleElement()
          .asString()
          .startsWith("%s replaces %s: ".formatted(successor.name(), killed.name()));

      Disturbance cut = run.world.network().split(List.of(successor));
      run.awaitSuccessor(successor, AFTER_CUT);
      cut.heal();
      run.staysAfterReturn();
      assertThat(run.recorded("crash")).as("a partition is no crash").hasSize(1);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void aPausedFollowerMovesNeitherThePrimaryNorALeader(long seed) {
    try (Run run = new Run(seed, THREE, "auto")) {
      SimNode paused = run.cluster.leaderOf(Keyspaces.SYSTEM_SHARD).orElseThrow();
      paused = paused == run.primary() ? run.other(paused) : paused;
      paused.pause();
      assertThat(run.world.runUntil(() -> !run.areGathered(), SETTLED)).isFalse();
      paused.resume();
      run.world.run(SETTLED);

      assertThat(run.changes).isEmpty();
      assertThat(run.areGathered()).isTrue();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void fourNodesGatherAtThePrimaryAndOneOtherNode(long seed) {
    Scenario four =
        new Scenario(4, 3, 8, 0, Duration.ZERO, Durability.SYNC, Optional.empty(), Bug.NONE);
    try (Run run = new Run(seed, four, "auto")) {
      SimNode killed = run.primary();
      List<SimNode> nodes = new ArrayList<>(run.world.nodes());
      nodes.remove(killed);
      nodes.add(killed); // the first shard is without the node that would succeed by its name
      for (int shard = 0; shard < 8; shard++) {
        List<String> seats = new ArrayList<>(nodes.stream().map(SimNode::name).toList());
        seats.remove(shard % 4);
        run.assign(shard, seats, seats.get(shard / 4 + 1));
      }
      IntPredicate hasMoved =
          shard ->
              run.cluster.voters(shard).size() == 3
                  && !run.cluster.voters(shard).contains(nodes.get(shard % 4).name());
      run.await(
          "the replicas move",
          () -> IntStream.range(0, 8).allMatch(hasMoved),
          Duration.ofSeconds(30));
      run.staysGatheredOnFour(killed);

      killed.kill();
      run.world.run(AFTER_KILL);
      SimNode successor = run.world.node(run.at(nodes.getFirst()).name().orElseThrow());
      assertThat(run.cluster.leaderOf(0)).contains(successor);
      run.staysGatheredOnFour(successor);

      run.cluster.start(killed);
      run.await("the node returns", () -> run.cluster.isWhole(3), Duration.ofSeconds(30));
      run.world.run(SETTLED);
      run.staysGatheredOnFour(successor);
      assertThat(run.primary()).isSameAs(successor);
    }
  }

  @Test
  void shardsThatThePrimaryLacksGatherInALargeClusterIfTheSettingSaysSo() {
    try (Run run = new Run(1, FIVE, "primary")) {
      List<String> seats = new ArrayList<>(run.world.nodes().stream().map(SimNode::name).toList());
      seats.remove(run.primary().name());
      IntStream.range(0, 3)
          .forEach(shard -> run.assign(shard, seats.subList(0, 3), seats.get(shard)));

      run.await(
          "the replicas move",
          () ->
              IntStream.range(0, 3)
                  .allMatch(shard ->
                      run.cluster.voters(shard).size() == 3
                          && seats.subList(0, 3).containsAll(run.cluster.voters(shard))),
          Duration.ofSeconds(30));
      run.await("one node leads", () -> run.leadsAll(seats.getFirst()), Duration.ofSeconds(30));
      assertThat(run.world.runUntil(() -> !run.leadsAll(seats.getFirst()), SETTLED)).isFalse();
    }
  }

  @Test
  void singleShardIsLedByThePrimaryOnAnyNumberOfNodes() {
    try (Run run = new Run(1, FIVE.ofOneShard(), "auto")) {
      List<String> seats = List.copyOf(run.cluster.voters(0));
      String primary = run.primary().name();
      run.assign(0, seats, seats.get((seats.indexOf(primary) + 1) % 3));

      assertThat(run.world.runUntil(() -> !run.leadsAll(primary), SETTLED)).isFalse();
    }
  }

  private static final class Run implements AutoCloseable {
    final World world;
    final Cluster cluster;
    final List<String> changes = new ArrayList<>();

    Run(long seed, Scenario scenario, String leaders) {
      this(seed, scenario, leaders, _ -> {});
    }

    Run(long seed, Scenario scenario, String leaders, Consumer<Cluster> beforeStart) {
      world = new World(seed, RunTrace.ofHash());
      cluster =
          new Cluster(
              world,
              scenario,
              new Watchers(world, new Coverage(), scenario.bug().lossRules()),
              true,
              ConfigFactory.parseString("memdi.cluster.leaders = " + leaders));
      beforeStart.accept(cluster);
      cluster.requireCatalog();
      cluster.remind();
      await("the cluster starts", () -> cluster.isWhole(3), Duration.ofSeconds(30));
      IntStream.range(0, cluster.shards()).forEach(this::adopt);
      adopt(Keyspaces.SYSTEM_SHARD);
      world.run(SETTLED);
      world.nodes().forEach(node -> at(node).listen((_, now) -> changes.add(now.id().name())));
    }

    /** Writes the assignment that the balancer would, which simulated nodes do not run. */
    private void adopt(int shard) {
      assign(shard, List.copyOf(cluster.voters(shard)), "");
    }

    void assign(int shard, List<String> seats, String lead) {
      CatalogEntry entry =
          CatalogEntry.EMPTY.with("seats", String.join(",", seats)).with("lead", lead);
      Operation write = Operation.Set.of(ClusterCatalog.keyOfShard(shard), entry.toBytes());
      Cluster.Life life = cluster.lives().iterator().next();
      life.catalog().orElseThrow().router().submit(ClusterCatalog.request(write), _ -> {});
    }

    Primary at(SimNode node) {
      return cluster.life(node).orElseThrow().catalog().orElseThrow().primary();
    }

    SimNode primary() {
      List<Optional<String>> named =
          world.nodes().stream().map(node -> at(node).name()).distinct().toList();
      assertThat(named).as("all nodes name one primary").hasSize(1);
      return world.node(named.getFirst().orElseThrow());
    }

    /** The targets of the recorded operations with that action. */
    List<String> recorded(String action) {
      Cluster.Life life = cluster.life(primary()).orElseThrow();
      return life.catalog().orElseThrow().cached().get().operations(0).stream()
          .filter(operation -> operation.action().equals(action))
          .map(ClusterOperation::target)
          .toList();
    }

    SimNode other(SimNode than) {
      List<SimNode> others = world.nodes().stream().filter(node -> node != than).toList();
      return others.get(world.random().nextInt(others.size()));
    }

    boolean areGathered() {
      return leadsAll(primary().name());
    }

    private boolean leadsAll(String node) {
      return IntStream.range(0, cluster.shards())
          .allMatch(shard -> cluster.leaderOf(shard).map(SimNode::name).equals(Optional.of(node)));
    }

    /** The primary leads six of eight shards, and the first other node the rest, for good. */
    void staysGatheredOnFour(SimNode primary) {
      Optional<SimNode> deputy =
          world.nodes().stream()
              .filter(node -> node != primary && cluster.life(node).isPresent())
              .findFirst();
      await(
          "two nodes lead",
          () ->
              Collections.frequency(leaders(), Optional.of(primary)) == 6
                  && Collections.frequency(leaders(), deputy) == 2,
          SETTLED);
      List<Optional<SimNode>> before = leaders();
      assertThat(world.runUntil(() -> !leaders().equals(before), SETTLED))
          .as("a leader moves")
          .isFalse();
    }

    private List<Optional<SimNode>> leaders() {
      return IntStream.range(0, cluster.shards()).mapToObj(cluster::leaderOf).toList();
    }

    /** All other nodes name one successor, which leads all shards. */
    void awaitSuccessor(SimNode former, Duration within) {
      List<SimNode> others = world.nodes().stream().filter(node -> node != former).toList();
      await(
          "the leaders gather at a successor",
          () ->
              others.stream().map(node -> at(node).name()).distinct().count() == 1
                  && at(others.getFirst())
                      .name()
                      .filter(name -> !name.equals(former.name()) && leadsAll(name))
                      .isPresent(),
          within);
    }

    void staysAfterReturn() {
      SimNode successor = cluster.leaderOf(0).orElseThrow();
      await("the node returns", () -> cluster.isWhole(3), Duration.ofSeconds(30));
      world.run(SETTLED);
      assertThat(primary()).isSameAs(successor);
      assertThat(areGathered()).isTrue();
    }

    /** The link breaks while transactions are in flight, so that keys are locked. */
    void breakLinkOfLeader(int shard) {
      world.run(RETURN);
      SimNode one = cluster.leaderOf(shard).orElseThrow();
      SimNode other = other(one);
      submitEverywhere(AFTER_BROKEN_LINK.dividedBy(2));
      world.run(Duration.ofMillis(world.random().nextInt(8)));
      Disturbance cut = world.network().cut(one, other);
      world.run(AFTER_BROKEN_LINK);
      for (int round = 0; round < 3; round++) {
        List<CompletableFuture<Outcome>> outcomes = submitEverywhere(Duration.ofSeconds(1));
        world.run(Duration.ofMillis(1_200));
        assertThat(outcomes.stream().map(outcome -> outcome.getNow(null)))
            .as("every node serves in round %d, without the link %s - %s", round, one, other)
            .allMatch(Outcome.Done.class::isInstance);
      }
      assertThat(primary()).isNotIn(one, other);
      cut.heal();
      world.run(SETTLED);
    }

    /** At each node: a transaction over all shards, a read of each key, and one of the catalog. */
    private List<CompletableFuture<Outcome>> submitEverywhere(Duration timeout) {
      List<Key> keys =
          IntStream.range(0, cluster.shards())
              .mapToObj(shard -> TransactionClients.keyIn("k", shard, cluster.shards()))
              .toList();
      List<Operation> operations = new ArrayList<>();
      operations.add(
          new Operation.Batch(
              List.of(),
              keys.stream().<Operation.Change>map(k -> Operation.Set.of(k, Bytes.EMPTY)).toList()));
      keys.forEach(key -> operations.add(new Operation.Get(key)));
      List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
      for (Cluster.Life life : cluster.lives()) {
        for (Operation operation : operations) {
          outcomes.add(new CompletableFuture<>());
          life.routers()
              .byDefault()
              .submit(request(operation, timeout), outcomes.getLast()::complete);
        }
        outcomes.add(new CompletableFuture<>());
        life.catalog()
            .orElseThrow()
            .router()
            .submit(request(operations.getLast(), timeout), outcomes.getLast()::complete);
      }
      return outcomes;
    }

    private static Request request(Operation operation, Duration timeout) {
      return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, timeout);
    }

    private void await(String what, BooleanSupplier condition, Duration within) {
      boolean holds = world.runUntil(condition, within);
      assertThat(holds).as("%s%n%s", what, cluster.describe()).isTrue();
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
