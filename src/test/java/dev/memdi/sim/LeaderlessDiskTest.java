package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.durable.disk.Disk;
import dev.memdi.sim.disk.SimDisk;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Partitions without a leader that keep their data on disk. A kill is a loss of power. */
@Tag("long")
class LeaderlessDiskTest {
  private static final Key KEPT = Key.utf8("a");
  private static final Key DELETED = Key.utf8("b");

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
  void acknowledgedWritesSurvive(long seed, Durability durability) {
    try (LeaderlessCluster cluster = cluster(seed, durability)) {
      cluster.run();
    }
  }

  /** Injects power losses and disk faults while the replicas move between nodes. */
  @ParameterizedTest(name = "seed {0}, {1}")
  @MethodSource("runs")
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
}
