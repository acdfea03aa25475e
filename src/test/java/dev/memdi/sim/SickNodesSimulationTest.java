package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Sickness;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A sick node gives way. {@link SickRun} checks all the time that the sound ones serve. */
class SickNodesSimulationTest {
  private static final Duration AIM = Duration.ofSeconds(30);
  private static final Duration SAMPLE = Duration.ofSeconds(3);

  private static final Bug HANDS_OVER_TO_SICK =
      Bug.of(
          "hands over to a sick node",
          new SafetyRules() {
            @Override
            public boolean mayTakeOver(boolean isSick) {
              return true;
            }
          });

  private static final Bug LEASE_OUTLIVES_HANDOVER =
      Bug.of(
          "keeps its lease when it hands over",
          new SafetyRules() {
            @Override
            public boolean holdsLease(
                long now, long majorityConfirmedAt, Parameters parameters, boolean forfeited) {
              return RAFT.holdsLease(now, majorityConfirmedAt, parameters, false);
            }
          });

  static LongStream seeds() {
    return Seeds.any(1, 1, 10);
  }

  static LongStream randomRuns() {
    return Seeds.any(1, 4, 60);
  }

  private static void print(String figures, Object... values) {
    System.out.println("Sick nodes: " + figures.formatted(values));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void primaryWithAHungDiskGivesWayAndTakesPartAgain(long seed) {
    try (SickRun run = new SickRun(seed, Bug.NONE, "primary")) {
      run.run(SAMPLE);
      SimNode first = run.leader();
      Disturbance hung = run.inflict(first, Sickness.HUNG_DISK);
      Duration took = run.await("a sound primary", AIM, () -> run.hasGivenWay(first));
      run.run(SAMPLE);
      print("hung disk: %s until a sound primary, pause %s", took, run.longestPause());

      hung.heal();
      run.await("it is well", AIM, () -> !run.isJudgedSick(first));
      assertThat(run.moves()).isOne();
      SimNode second = run.leader();
      var _ = run.inflict(second, Sickness.HUNG_DISK); // no commit without the first one now
      run.await("a sound primary", AIM, () -> run.hasGivenWay(second));
      assertThat(run.run(SAMPLE)).isPositive();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void rateReturnsIfThePrimaryHasATenthOfTheBandwidth(long seed) {
    try (SickRun run = new SickRun(seed, Bug.NONE, "primary")) {
      long before = run.run(SAMPLE);
      SimNode slow = run.leader();
      var _ = run.inflict(slow, Sickness.SLOW_DISK);
      Duration took = run.await("a sound primary", AIM, () -> run.hasGivenWay(slow));
      run.run(AIM.minus(took).minus(SAMPLE));
      long after = run.run(SAMPLE);
      print("slow disk: %s until a sound primary, %d of %d writes/s", took, after, before);

      assertThat(after).isGreaterThanOrEqualTo(before * 8 / 10);
      assertThat(run.moves()).isOne();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void starvedPrimaryGivesWay(long seed) {
    try (SickRun run = new SickRun(seed, Bug.NONE, "primary")) {
      SimNode starved = run.leader();
      var _ = run.inflict(starved, Sickness.STARVED);
      print("starved: %s", run.await("a sound primary", AIM, () -> run.hasGivenWay(starved)));
      run.run(AIM.dividedBy(2));

      assertThat(run.moves()).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW_DISK", "STARVED"})
  @Tag("long")
  void nothingMovesIfAllAreEquallySlow(Sickness sickness) {
    try (SickRun run = new SickRun(seeds().findFirst().orElseThrow(), Bug.NONE, "primary")) {
      run.run(SAMPLE);
      for (SimNode node : run.world.nodes()) {
        var _ = run.inflict(node, sickness);
        run.run(Duration.ofMillis(150));
      }
      for (int second = 0; second < 30; second++) {
        run.run(Duration.ofSeconds(1));
        assertThat(run.cluster.verdicts()).as("after %d s", second).isEmpty();
      }

      assertThat(run.moves()).isZero();
    }
  }

  /** With spread leaders, the shard returns to its node whenever that counts as well. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void sicknessThatComesAndGoesMovesLittle(long seed) {
    try (SickRun run = new SickRun(seed, Bug.NONE, "spread")) {
      run.slowDownClients(Duration.ofMillis(200));
      SimNode node = run.leader();
      int spells = 6;
      for (int i = 0; i < spells; i++) {
        Disturbance hung = run.inflict(node, Sickness.HUNG_DISK);
        run.run(Duration.ofSeconds(3));
        hung.heal();
        run.run(Duration.ofSeconds(15));
      }
      print("%d spells: %d moves", spells, run.moves());

      assertThat(run.moves()).isBetween(1, 3);
      run.await(
          "it leads again",
          AIM.multipliedBy(2),
          () -> run.cluster.leaderOf(0).orElse(null) == node);
    }
  }

  /** The verdict on a node lasts longer than its sickness. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void soundMajorityServesWhileTheSicknessWanders(long seed) {
    try (SickRun run = new SickRun(seed, Bug.NONE, "primary")) {
      List<Sickness> spells =
          List.of(Sickness.HUNG_DISK, Sickness.HUNG_DISK, Sickness.SLOW_DISK, Sickness.STARVED);
      run.run(SAMPLE);
      for (Sickness sickness : spells) {
        Disturbance fault = run.inflict(run.leader(), sickness);
        run.run(Duration.ofSeconds(8));
        fault.heal();
        run.run(SAMPLE);
      }
      print("wandering: pause %s, %d moves", run.longestPause(), run.moves());
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("randomRuns")
  @Tag("long")
  void safetyDependsOnNoVerdict(long seed) {
    Scenario scenario = seed % 4 == 3 ? Scenario.withSpares() : Scenario.threeNodes().onDisk();
    try (Simulation simulation = new Simulation(seed, scenario).withSickNodes()) {
      assertThat(simulation.run().done()).isPositive();
    }
  }

  private static void stopLeaderBesideStarvedNode(Bug bug) {
    try (SickRun run = new SickRun(1, bug, "spread")) {
      run.slowDownClients(Duration.ofDays(1)); // so that the starved node keeps up
      run.world.run(SAMPLE);
      SimNode starved = run.world.node("n2");
      var _ = run.inflict(starved, Sickness.STARVED);
      assertThat(run.world.runUntil(() -> run.isJudgedSick(starved), AIM)).isTrue();
      run.world.run(Duration.ofSeconds(1));
      run.cluster.stop(run.leader(), () -> {});
      run.world.run(SAMPLE);
      assertThat(run.leader().name()).isEqualTo("n3");
    }
  }

  @Test
  @Tag("long")
  void handOverToTheSickNodeIsCaught() {
    stopLeaderBesideStarvedNode(Bug.NONE);
    assertThatThrownBy(() -> stopLeaderBesideStarvedNode(HANDS_OVER_TO_SICK))
        .hasStackTraceContaining("NoTransferToSickNode");
  }

  /** The leader is paused just after it has told its successor to campaign. */
  private static void pauseDuringHandOver(Bug bug) {
    try (SickRun run = new SickRun(1, bug, "primary")) {
      run.run(Duration.ofSeconds(1));
      SimNode leader = run.leader();
      var _ = run.inflict(leader, Sickness.HUNG_DISK);
      assertThat(run.world.runUntil(run::hasToldSuccessor, AIM)).isTrue();
      var _ = run.inflict(leader, Sickness.STARVED);
      run.world.run(SAMPLE);
    }
  }

  @Test
  @Tag("long")
  void leaseThatOutlivesTheHandOverIsCaught() {
    pauseDuringHandOver(Bug.NONE);
    assertThatThrownBy(() -> pauseDuringHandOver(LEASE_OUTLIVES_HANDOVER))
        .hasStackTraceContaining("LeasesNeverOverlap");
  }
}
