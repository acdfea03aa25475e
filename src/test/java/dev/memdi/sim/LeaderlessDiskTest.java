package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.durable.disk.Disk;
import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.log.PartitionReplay;
import dev.memdi.sim.disk.ActiveDiskFaults;
import dev.memdi.sim.disk.SimDisk;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Partitions without a leader that keep their data on disk. A kill is a loss of power. */
class LeaderlessDiskTest {
  private static final Key KEPT = Key.utf8("a");
  private static final Key DELETED = Key.utf8("b");
  private static final Operation SET = Operation.Set.of(KEPT, Bytes.EMPTY);
  private static final Operation GET = new Operation.Get(KEPT);
  private static final Duration SLOW = Duration.ofSeconds(3);

  private static LeaderlessCluster cluster(long seed, Durability durability) {
    return new LeaderlessCluster(LeaderlessRun.of(seed).on(new LeaderlessDisks(durability)));
  }

  static Stream<Arguments> runs() {
    return Stream.concat(
        Seeds.fixed(1, 2, 4).mapToObj(seed -> Arguments.of(seed, Durability.SYNC)),
        Seeds.fixed(1, 1, 3).mapToObj(seed -> Arguments.of(seed, Durability.ASYNC)));
  }

  /** Any node may lose power at any time, also all at once. Disks fail, and are full. */
  @ParameterizedTest(name = "seed {0}, {1}")
  @MethodSource("runs")
  @Tag("long")
  void acknowledgedWritesSurvive(long seed, Durability durability) {
    try (LeaderlessCluster cluster = cluster(seed, durability)) {
      cluster.run();
    }
  }

  /** Injects power losses and disk faults while the replicas move between nodes. */
  @ParameterizedTest(name = "seed {0}, {1}")
  @MethodSource("runs")
  @Tag("long")
  void acknowledgedWritesSurviveMoves(long seed, Durability durability) {
    LeaderlessRun run = LeaderlessRun.of(seed).nodes(5).copies(3);
    try (LeaderlessCluster cluster =
        new LeaderlessCluster(run.on(new LeaderlessDisks(durability)))) {
      cluster.run();
    }
  }

  private static void deleteSnapshots(SimNode node) throws IOException {
    SimDisk disk = node.disks().all().getFirst();
    List<String> snapshots =
        disk.names().stream().filter(name -> name.startsWith("snapshot-")).toList();
    assertThat(snapshots).isNotEmpty();
    Disk open = disk.open();
    for (String name : snapshots) {
      open.delete(name);
    }
    disk.release();
  }

  /** Writes until there is a snapshot. Then the first nodes lose theirs, and start again. */
  private static List<SimNode> damage(LeaderlessCluster cluster, int count) throws IOException {
    World world = cluster.world();
    List<SimNode> damaged = world.nodes().subList(0, count);
    world.run(Duration.ofSeconds(2));
    long before = cluster.done();
    for (int i = 0; i < 30; i++) {
      cluster.submit(damaged.getFirst(), Operation.Set.of(KEPT, Bytes.utf8("x".repeat(1000))));
      world.run(Duration.ofMillis(100));
    }
    assertThat(cluster.done() - before).isEqualTo(30);
    for (SimNode node : damaged) {
      node.kill();
      deleteSnapshots(node);
    }
    damaged.forEach(cluster::start);
    world.run(Duration.ofSeconds(10));
    return damaged;
  }

  private static boolean hasQuarantinedLog(SimNode node, String number) throws IOException {
    SimDisk disk = node.disks().all().getFirst();
    boolean has = disk.open().hasDirectory("damaged-" + node.name() + number);
    disk.release();
    return has;
  }

  @Test
  void nodeWithoutItsSnapshotGetsItsDataFromTheOthers() throws IOException {
    try (LeaderlessCluster cluster = cluster(2, Durability.SYNC)) {
      SimNode node = damage(cluster, 1).getFirst();

      assertThat(cluster.checks().states().get(node.name()))
          .satisfies(state -> assertThat(LeaderlessChecks.dots(state, KEPT)).hasSize(1));
      assertThat(cluster.checks().isNobodyBehind()).isTrue();
      node.kill();
      assertThat(hasQuarantinedLog(node, "")).isFalse();
    }
  }

  /** Two of three logs may be the only ones with a write that a quorum has acknowledged. */
  @Test
  void quarantinedLogsStayIfAMajorityWasDamaged() throws IOException {
    try (LeaderlessCluster cluster = cluster(2, Durability.SYNC)) {
      List<SimNode> damaged = damage(cluster, 2);
      assertThat(cluster.checks().isNobodyBehind()).isTrue();
      for (SimNode node : damaged) {
        node.kill();
        cluster.start(node);
        cluster.world().run(Duration.ofSeconds(5));
      }
      damage(cluster, 2);

      for (SimNode node : damaged) {
        node.kill();
        assertThat(hasQuarantinedLog(node, "")).isTrue();
        assertThat(hasQuarantinedLog(node, "-2")).isTrue();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNC", "ASYNC"})
  void allIsThereAfterAllNodesHaveLostPower(Durability durability) {
    try (LeaderlessCluster cluster = cluster(2, durability)) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      cluster.submit(nodes.get(0), Operation.Set.of(KEPT, Bytes.EMPTY));
      cluster.submit(nodes.get(1), Operation.Set.of(DELETED, Bytes.EMPTY));
      world.run(Duration.ofSeconds(1));
      cluster.submit(nodes.get(2), Operation.Delete.of(DELETED));
      assertThat(world.runUntil(() -> cluster.done() == 3, Duration.ofSeconds(1))).isTrue();
      nodes.forEach(SimNode::kill);
      nodes.forEach(cluster::start);
      world.run(Duration.ofSeconds(5));
      assertThat(cluster.checks().states())
          .hasSize(3)
          .allSatisfy((node, state) -> {
            assertThat(LeaderlessChecks.dots(state, KEPT)).hasSize(1);
            assertThat(LeaderlessChecks.dots(state, DELETED)).isEmpty();
          });
      assertThat(cluster.checks().isNobodyBehind()).isTrue();
    }
  }

  private static void delay(Duration delay, World world, String names) {
    for (String name : names.split(" ")) {
      world.node(name).disks().troubles().delays(delay, delay);
    }
  }

  @ParameterizedTest(name = "{0}, slow: {1}")
  @CsvSource({"ONE, n1 n2 n3", "QUORUM, n1 n2", "QUORUM, n2 n3", "ALL, n1", "ALL, n3"})
  void syncWriteWaitsForAsManyDisksAsItsAckNeeds(Ack ack, String slow) {
    try (LeaderlessCluster cluster = cluster(2, Durability.SYNC)) {
      World world = cluster.world();
      world.run(Duration.ofSeconds(2));
      delay(SLOW, world, slow);
      long begin = world.nanos();

      cluster.ask(world.node("n1"), SET, ack);

      assertThat(Duration.ofNanos(world.nanos() - begin)).isGreaterThanOrEqualTo(SLOW);
    }
  }

  /** The quorum of the read shares only the restarted node with that of the write. */
  @ParameterizedTest(name = "in order: {0}")
  @ValueSource(booleans = {false, true})
  void asyncReplicaCountsAfterARestartOnlyIfItHasStoppedInOrder(boolean inOrder) {
    try (LeaderlessCluster cluster = cluster(2, Durability.ASYNC)) {
      World world = cluster.world();
      SimNode restarted = world.node("n2");
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(world.node("n3")));
      cluster.ask(restarted, SET, Ack.QUORUM);
      world.node("n1").kill();
      if (inOrder) {
        delay(SLOW, world, "n2");
        boolean[] stopped = {false};
        var shutdown = new PartitionLogMessage.Shutdown(() -> stopped[0] = true);
        cluster.replica(restarted).partition().tell(shutdown);
        assertThat(world.runUntil(() -> stopped[0], Duration.ofMinutes(1))).isTrue();
      }
      restarted.kill();
      delay(Duration.ZERO, world, "n2");
      cluster.start(restarted);
      cluster.heal();
      world.run(Duration.ofSeconds(2));

      Optional<Result> read = cluster.attempt(world.node("n3"), GET, Ack.DISK);

      assertThat(read.stream()).hasSize(inOrder ? 1 : 0).allMatch(Result.Found.class::isInstance);
    }
  }

  /** With a later write, the replica reports all earlier ones as on its disk. */
  @ParameterizedTest(name = "{0}, failing: {1}")
  @CsvSource({"SYNC, writes", "SYNC, fsyncs", "ASYNC, writes", "ASYNC, fsyncs"})
  void reopenedLogGetsAllThatTheFailedOneMayLack(Durability durability, String failing) {
    try (LeaderlessCluster cluster = cluster(2, durability)) {
      World world = cluster.world();
      SimNode node = world.node("n1");
      ActiveDiskFaults disk = node.disks().troubles();
      DoubleConsumer failures = failing.equals("writes") ? disk::failWrites : disk::failForces;
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(world.node("n3")));
      failures.accept(1);
      cluster.attempt(node, SET, Ack.ONE);
      world.run(Duration.ofSeconds(1));
      Operation later = Operation.Set.of(Key.utf8("later"), Bytes.EMPTY);
      cluster.submit(node, later);
      world.run(Duration.ofSeconds(2));
      assertThat(cluster.replica(node).table().failure()).isNotEmpty();
      failures.accept(0);
      cluster.ask(node, later, Ack.DISK);

      cluster.split(Set.of(node));
      cluster.restart(node);
      world.run(Duration.ofSeconds(2));

      assertThat(has(cluster, "n1")).isTrue();
    }
  }

  /** Only the first fsync fails, so the log could be moved to the quarantine afterwards. */
  @Test
  void logIsKeptIfItsDiskFailsOnceDuringTheStart() throws IOException {
    try (LeaderlessCluster cluster = cluster(2, Durability.SYNC)) {
      World world = cluster.world();
      SimNode node = world.node("n3");
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(node));
      cluster.ask(node, SET, Ack.ONE);
      delay(SLOW, world, "n3");
      node.disks().troubles().failForces(1);
      cluster.restart(node);
      world.run(SLOW.dividedBy(2));
      node.disks().troubles().failForces(0);
      delay(Duration.ZERO, world, "n3");

      assertThat(cluster.ask(node, GET, Ack.ONE)).isInstanceOf(Result.Found.class);
      node.kill();
      assertThat(hasQuarantinedLog(node, "")).isFalse();
    }
  }

  /** Five nodes that sync only when they must. The first three have the replicas. */
  private static LeaderlessCluster withSpareNodes() {
    LeaderlessRun run = LeaderlessRun.of(2).nodes(5).copies(3);
    var cluster = new LeaderlessCluster(run.on(new LeaderlessDisks(Durability.ASYNC)));
    cluster.world().run(Duration.ofSeconds(15));
    return cluster;
  }

  private static boolean has(LeaderlessCluster cluster, String node) {
    return !LeaderlessChecks.dots(cluster.checks().states().get(node), KEPT).isEmpty();
  }

  /** All lose power as soon as the node has dropped the key, and only the holders return. */
  private static void assertHandsOff(LeaderlessCluster cluster, String node, String holders) {
    World world = cluster.world();
    assertThat(has(cluster, node)).isTrue();
    assertThat(world.runUntil(() -> !has(cluster, node), Duration.ofMinutes(5))).isTrue();
    world.nodes().forEach(SimNode::kill);
    delay(Duration.ZERO, world, holders);
    for (String holder : holders.split(" ")) {
      cluster.start(world.node(holder));
      world.network().split(Set.of(world.node(holder)));
      world.run(Duration.ofSeconds(2));
      assertThat(has(cluster, holder)).as("on the disk of %s", holder).isTrue();
    }
  }

  @Test
  void hintIsDroppedOnlyWhenAllReplicasHaveItOnDisk() {
    try (LeaderlessCluster cluster = withSpareNodes()) {
      World world = cluster.world();
      cluster.split(Set.of(world.node("n4")));
      world.run(Duration.ofSeconds(4));
      cluster.ask(world.node("n4"), SET, Ack.ONE);
      delay(SLOW, world, "n3");
      cluster.heal();

      assertHandsOff(cluster, "n4", "n1 n2 n3");
    }
  }

  @Test
  void movedReplicaIsDroppedOnlyWhenItsSuccessorHasItOnDisk() {
    try (LeaderlessCluster cluster = withSpareNodes()) {
      cluster.ask(cluster.world().node("n1"), SET, Ack.DISK);
      ActiveDiskFaults disk = cluster.world().node("n4").disks().troubles();
      disk.failWrites(1);
      cluster.world().schedule(Duration.ofSeconds(20), () -> disk.failWrites(0));
      cluster.moveTo("n2", "n3", "n4");

      assertHandsOff(cluster, "n1", "n2 n3 n4");
    }
  }

  /** The node drops a key with its replica, and is unassigned when the key is deleted. */
  @Test
  void replicaThatMovesBackKeepsOnlyItsNewData() {
    try (LeaderlessCluster cluster = withSpareNodes()) {
      World world = cluster.world();
      SimNode node = world.node("n1");
      cluster.ask(node, Operation.Set.of(DELETED, Bytes.EMPTY), Ack.DISK);
      cluster.moveTo("n2", "n3", "n4");
      world.run(Duration.ofSeconds(20));
      cluster.ask(node, Operation.Delete.of(DELETED), Ack.DISK);
      cluster.split(Set.of(node));
      cluster.restart(node);
      world.run(Duration.ofSeconds(2));
      assertThat(cluster.checks().states().get("n1").versionVector().isEmpty()).isTrue();
      cluster.heal();
      cluster.moveTo("n1", "n2", "n3");
      world.run(Duration.ofSeconds(20));

      cluster.split(Set.of(world.node("n3")));
      cluster.ask(node, SET, Ack.DISK);
      cluster.split(Set.of(node));
      cluster.restart(node);
      world.run(Duration.ofSeconds(2));

      assertThat(has(cluster, "n1")).isTrue();
      assertThat(LeaderlessChecks.dots(cluster.checks().states().get("n1"), DELETED)).isEmpty();
    }
  }

  private static PartitionReplay replay(SimNode node, boolean inEngine) throws IOException {
    SimDisk disk = node.disks().all().getFirst();
    Disk files = disk.open();
    Optional<ReplicaStores> stores =
        inEngine
            ? Optional.of(
                new ReplicaStores(
                    "sim", disk.engine(), "salvage", node.random()::nextLong, FlushRules.SOUND))
            : Optional.empty();
    try (ReadOnlyLogs logs = new ReadOnlyLogs(files, files, (same, _) -> same)) {
      var log = logs.copiesOf(node.name()).getFirst().read(PartitionReplay.FORMAT);
      return new PartitionReplay(log.recovered(), stores, () -> {});
    }
  }

  /** The large value is in a snapshot, and the later changes are in the journal. */
  @ParameterizedTest(name = "in an engine: {0}")
  @ValueSource(booleans = {false, true})
  void salvageMergesTheWritesAndDeletionsThatOnlyOneDiskHas(boolean inEngine) throws IOException {
    LeaderlessDisks disks =
        inEngine ? LeaderlessDisks.inEngine(Durability.SYNC) : new LeaderlessDisks(Durability.SYNC);
    try (LeaderlessCluster cluster =
        new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd().on(disks))) {
      World world = cluster.world();
      SimNode first = world.node("n1");
      SimNode last = world.node("n3");
      world.run(Duration.ofSeconds(2));
      cluster.ask(first, Operation.Set.of(DELETED, Bytes.EMPTY), Ack.ALL);
      cluster.split(Set.of(last));
      cluster.ask(last, Operation.Set.of(KEPT, Bytes.wrap(new byte[5_000])), Ack.ONE);
      cluster.ask(last, Operation.Set.of(Key.utf8("last"), Bytes.EMPTY), Ack.ONE);
      world.run(Duration.ofSeconds(1));
      cluster.ask(last, Operation.Delete.of(DELETED), Ack.ONE);
      cluster.ask(first, Operation.Set.of(Key.utf8("first"), Bytes.EMPTY), Ack.ONE);
      world.nodes().forEach(SimNode::kill);

      PartitionReplay merged = replay(first, inEngine);
      merged.merge(replay(last, inEngine), () -> {});

      PartitionSnapshot keys = merged.snapshot(0, false);
      assertThat(keys.next().entries())
          .extracting(Result.Entry::key)
          .containsExactly(KEPT, Key.utf8("first"), Key.utf8("last"));
      keys.release();
    }
  }
}
