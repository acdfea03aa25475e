package dev.memdi.health;

import static dev.memdi.api.Sickness.HUNG_DISK;
import static dev.memdi.api.Sickness.SLOW_DISK;
import static dev.memdi.api.Sickness.STARVED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.Sickness;
import dev.memdi.health.MonitoredNodes.Node;
import dev.memdi.testing.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The core, with the exchange of its values and verdicts. */
class HealthMonitorTest {
  private static final long LIGHT = 100;
  private static final long HEAVY = 60_000;

  private static void forSeeds(int count, long load, Consumer<MonitoredNodes> test) {
    LongStream.range(0, TestProfile.count(3, 10, 300))
        .map(i -> TestProfile.firstSeed() + i)
        .forEach(seed -> {
          try {
            test.accept(new MonitoredNodes(seed, count, load));
          } catch (AssertionError e) {
            throw new AssertionError("seed " + seed, e);
          }
        });
  }

  private static void assertFirstGetsSick(MonitoredNodes nodes, Sickness cause, long millis) {
    assertThat(nodes.network.runUntil(nodes.first()::isSick)).isLessThan(millis);
    nodes.run(20);
    for (Node node : nodes.all) {
      assertThat(node.changes).containsExactly(Map.of(nodes.first().peers.self(), cause));
    }
  }

  private static void assertNobodyGetsSick(MonitoredNodes nodes) {
    nodes.run(25);
    nodes.all.forEach(node -> assertThat(node.changes).isEmpty());
  }

  @Test
  void hungDiskIsSickUntilItHasWorkedForAWhile() {
    forSeeds(
        3,
        LIGHT,
        nodes -> {
          Node node = nodes.first();
          node.hangs = true;
          assertFirstGetsSick(nodes, HUNG_DISK, 1600); // a note may be lost
          assertThat(node.meters.get("memdi.node.sick").tag("cause", "hung-disk").gauge().value())
              .isOne();
          assertThat(node.findings())
              .allMatch(finding -> finding.keyspaces().isEmpty())
              .extracting(Finding::kind)
              .containsExactly(Finding.Kind.NODE_SICK, Finding.Kind.LOG_STALLED);

          node.hangs = false;
          assertThat(nodes.network.runUntil(() -> !node.isSick())).isBetween(9_000L, 13_000L);
          nodes.run(2);
          nodes.all.forEach(each -> assertThat(each.changes).hasSize(2).last().isEqualTo(Map.of()));
          assertThat(node.findings()).isEmpty();
        });
  }

  @Test
  void hungLeaderIsSickThoughItsPeersGetNothingToWriteAfterAMoment() {
    forSeeds(
        3,
        LIGHT,
        nodes -> {
          nodes.first().hangs = true;
          nodes.network.run(20);
          nodes.all.forEach(node -> node.bytesPerMilli = 2_000_000);
          nodes.all.forEach(node -> node.loadPerMilli = 1_000_000);
          nodes.all.forEach(node -> node.fsync = 1);
          nodes.network.run(20);
          nodes.all.subList(1, 3).forEach(node -> node.monitor.wrote(48 << 20));
          nodes.all.forEach(node -> node.loadPerMilli = 0);
          assertFirstGetsSick(nodes, HUNG_DISK, 1600);
        });
  }

  @Test
  void diskWithATenthOfTheBandwidthIsSickAlsoWhileItSavesASnapshot() {
    forSeeds(
        3,
        HEAVY,
        nodes -> {
          nodes.first().bytesPerMilli /= 10;
          nodes.first().monitor.wrote(20 << 20);
          assertFirstGetsSick(nodes, SLOW_DISK, 10_000);
        });
  }

  @Test
  void slowFsyncsAreNotExcusedByTheBatchesThatGatherMeanwhile() {
    for (long fsync : List.of(300L, 2000L)) {
      forSeeds(
          3,
          LIGHT,
          nodes -> {
            nodes.all.forEach(node -> node.fsync = 12); // so they write without a break too
            nodes.first().fsync = fsync;
            assertThat(nodes.network.runUntil(nodes.first()::isSick)).isLessThan(10_000);
            nodes.run(25);
            assertThat(nodes.first().changes)
                .doesNotContain(Map.of())
                .last()
                .isEqualTo(Map.of(nodes.first().peers.self(), SLOW_DISK));
          });
    }
  }

  @Test
  void processThatIsMostlyStoppedIsSickWithOrWithoutLoad() {
    for (long load : List.of(0L, LIGHT)) {
      forSeeds(
          2,
          load,
          nodes -> {
            nodes.first().stopFor(300, 500);
            assertFirstGetsSick(nodes, STARVED, 15_000);
          });
    }
  }

  @Test
  void equallySlowNodesStayWell() {
    forSeeds(
        3,
        HEAVY,
        nodes -> {
          for (int round = 0; round < 6; round++) {
            long fsync = List.of(2L, 100L, 700L, 2000L).get(nodes.random.nextInt(4));
            long stop = nodes.random.nextBoolean() ? nodes.random.nextInt(400) : 0;
            long bandwidth = nodes.random.nextBoolean() ? 200_000 : 20_000;
            for (Node node : nodes.all) {
              node.fsync = fsync;
              node.bytesPerMilli = bandwidth;
              node.stopFor(stop, 500);
            }
            assertNobodyGetsSick(nodes);
          }
        });
  }

  @Test
  void stallOfAllDisksIsOnlyAFinding() {
    for (int count : List.of(1, 3)) {
      forSeeds(
          count,
          LIGHT,
          nodes -> {
            nodes.all.forEach(node -> node.hangs = true);
            nodes.run(4);
            assertThat(nodes.first().findings()).isEmpty();
            assertNobodyGetsSick(nodes);
            assertThat(nodes.first().findings())
                .singleElement()
                .returns(Finding.Kind.LOG_STALLED, Finding::kind)
                .returns(List.of("default"), Finding::keyspaces);
          });
    }
  }

  @Test
  void idlePeersProveNothingAboutADisk() {
    forSeeds(
        3,
        0,
        nodes -> {
          nodes.first().loadPerMilli = HEAVY;
          nodes.first().fsync = 300;
          assertNobodyGetsSick(nodes);
          nodes.first().hangs = true;
          assertNobodyGetsSick(nodes);
        });
  }

  @Test
  void nodeThatWritesFarMoreStaysWell() {
    forSeeds(
        3,
        2000,
        nodes -> {
          nodes.all.forEach(node -> node.bytesPerMilli = 40_000);
          nodes.first().loadPerMilli = HEAVY;
          assertNobodyGetsSick(nodes);
        });
  }

  @Test
  void largeWriteOfOneNodeMayTakeAsLongAsItWouldOnTheOthers() {
    forSeeds(
        3,
        LIGHT,
        nodes -> {
          nodes.all.forEach(node -> node.bytesPerMilli = 8000);
          nodes.all.forEach(node -> node.nextSegment = 16 << 20);
          assertNobodyGetsSick(nodes);
          nodes.first().nextSegment = 16 << 20;
          assertNobodyGetsSick(nodes);
          nodes.first().hangs = true;
          assertFirstGetsSick(nodes, HUNG_DISK, 1600);
        });
  }

  @Test
  void firstWritesOfAProcessMayTakeLongerButNotForEver() {
    forSeeds(
        3,
        LIGHT,
        nodes -> {
          Node cold = nodes.start("cold");
          cold.loadPerMilli = LIGHT;
          cold.hangs = true;
          assertThat(nodes.network.runUntil(cold::isSick)).isBetween(5000L, 7000L);
        });
  }

  @Test
  void oneLongPauseDuringAWriteIsNoSickness() {
    forSeeds(
        3,
        HEAVY,
        nodes -> {
          nodes.all.forEach(node -> node.fsync = 150); // so a write is open at any time
          long end = nodes.network.now() + 1000 + nodes.random.nextInt(20_000);
          Node node = nodes.first();
          node.runsAt = due -> Math.max(due, end);
          node.hangs = true;
          nodes.network.after(end + 300 - nodes.network.now(), () -> node.hangs = false);
          assertNobodyGetsSick(nodes);
          assertNobodyGetsSick(nodes);
        });
  }

  @Test
  void garbageCollectionIsNoSickness() {
    forSeeds(
        3,
        LIGHT,
        nodes -> {
          nodes.first().pausesToCollect = true;
          nodes.first().stopFor(300, 500);
          assertNobodyGetsSick(nodes);
        });
  }

  @Test
  void sicknessThatFollowsThePrimaryMovesItEverMoreSeldom() {
    MonitoredNodes nodes = new MonitoredNodes(TestProfile.firstSeed(), 3, 0);
    int primary = 0;
    int moves = 0;
    for (int second = 0; second < 1200; second++) {
      Node next = nodes.all.get((primary + 1) % 3);
      if (nodes.all.get(primary).isSick() && !next.isSick()) {
        nodes.all.get(primary).stopFor(0, 500);
        primary = (primary + 1) % 3;
        moves++;
      }
      nodes.all.get(primary).stopFor(300, 500);
      nodes.run(1);
    }
    assertThat(moves).as("about 100 with a fixed time to recover").isBetween(6, 24);
  }

  @Test
  void nodeThatWasForgottenDuringARecoveryLearnsOfIt() {
    MonitoredNodes nodes = new MonitoredNodes(TestProfile.firstSeed(), 3, LIGHT);
    Node node = nodes.first();
    node.hangs = true;
    nodes.network.runUntil(() -> !nodes.all.getLast().sick().isEmpty());
    node.peers.viewChanged(new ClusterView(nodes.network.view().nodes().subList(0, 2)));
    node.hangs = false;
    nodes.network.runUntil(() -> !node.isSick());
    node.peers.viewChanged(nodes.network.view());
    nodes.run(10);
    assertThat(nodes.all.getLast().sick()).isEmpty();
  }

  @Test
  void newNodeLearnsTheVerdictAndAllForgetANodeThatIsGone() {
    MonitoredNodes nodes = new MonitoredNodes(TestProfile.firstSeed(), 3, LIGHT);
    nodes.first().hangs = true;
    nodes.network.runUntil(nodes.first()::isSick);
    Node late = nodes.start("late");
    nodes.run(2);
    assertThat(late.sick()).containsOnlyKeys(nodes.first().peers.self());
    nodes.run(10);
    assertThat(late.meters.get("memdi.peer.round.trip").tag("peer", "n0").timer().count())
        .isPositive();

    late.peers.viewChanged(
        new ClusterView(
            nodes.network.view().nodes().stream()
                .filter(node -> !node.id().name().equals("n0"))
                .toList()));
    nodes.run(10);
    assertThat(late.sick()).isEmpty();
    assertThat(late.meters.find("memdi.peer.round.trip").tag("peer", "n0").timer()).isNull();
  }
}
