package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A fault strikes in each phase of a resharding, which must then end without an operator. */
@Tag("long")
class InterruptedReshardingTest {
  private static final List<Phase> PHASES =
      List.copyOf(EnumSet.range(Phase.CREATED, Phase.RECORDED));
  private static final Duration BURST = Duration.ofSeconds(2);

  enum Interruption {
    DRIVER_DIES,
    COPIER_DIES,
    ALL_LOSE_POWER,
    RANDOM_FAULTS
  }

  static Stream<Arguments> runs() {
    return Seeds.any(1, 1)
        .boxed()
        .flatMap(seed -> Stream.of(Interruption.values()).map(fault -> Arguments.of(fault, seed)));
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("runs")
  void reshardingEndsAfterAFaultInEachPhase(Interruption fault, long seed) {
    Scenario scenario =
        LongStream.iterate(seed + fault.ordinal(), n -> n + 1)
            .mapToObj(ReshardingSimulationTest::scenarioOf)
            .filter(it -> fault != Interruption.ALL_LOSE_POWER || !it.needsMemory())
            .findFirst()
            .orElseThrow();
    try (var run = new ReshardingRun(seed, scenario, ReshardingLoad.SETTINGS)) {
      Runnable faults = () -> PHASES.forEach(phase -> interrupt(run, phase, fault));
      // Clients make a run several times as long, so the seed chooses the fault that gets them.
      if (fault.ordinal() == Math.floorMod(seed, Interruption.values().length)) {
        ReshardingLoad.during(run, faults);
      } else {
        run.call("SET a 1 EX 9999");
        run.call("SET b 1");
        faults.run();
        assertThat(run.call(new Operation.Count(Bytes.EMPTY))).isEqualTo(new Result.Counted(2));
      }
    }
  }

  private static void interrupt(ReshardingRun run, Phase phase, Interruption fault) {
    ShardGeneration old = run.reshardings.live();
    int target = 1 + (old.shards() + run.world.random().nextInt(2)) % 3;
    SimNode copier = run.leaderOf(old.first() + run.world.random().nextInt(old.shards())).machine();
    run.reshard(target);
    run.runTo(phase);
    run.allowSwitch();
    switch (fault) {
      case DRIVER_DIES -> restart(run, List.of(run.leaderOf(Keyspaces.SYSTEM_SHARD).machine()));
      case COPIER_DIES -> restart(run, List.of(copier));
      case ALL_LOSE_POWER -> restart(run, run.world.nodes());
      case RANDOM_FAULTS -> injectFaults(run);
    }
    run.await("the end after a fault in " + phase, () -> run.reshardings.hasSettledAt(target));
    run.awaitWhole();
  }

  private static void restart(ReshardingRun run, List<SimNode> nodes) {
    run.await("a majority would keep its data", () -> nodes.stream().allMatch(run.cluster::mayDie));
    nodes.forEach(SimNode::kill);
    run.runMillis(run.world.random().nextInt(1_500));
    nodes.forEach(run.cluster::start);
  }

  private static void injectFaults(ReshardingRun run) {
    Nemesis nemesis =
        new Nemesis(run.world, run.cluster::start)
            .target(() -> run.cluster.leaderOf(run.cluster.anyShard()))
            .mayCrash(run.cluster::mayDie);
    FaultPlan plan =
        FaultPlan.of(BURST)
            .clockRateBound(Scenario.DRIFT)
            .without(FaultKind.CLOCK_STEP)
            .gaps(Duration.ofMillis(1), Duration.ofMillis(200));
    List<String> names = run.world.nodes().stream().map(SimNode::name).toList();
    // A slow network stretches the phase, so that the first faults fall into it.
    run.world.network().worsen(LinkProfile.PERFECT.withDelay(Duration.ZERO, Duration.ofMillis(30)));
    nemesis.play(FaultScript.draw(plan, names, run.world.random().split()));
    run.world.run(BURST);
    nemesis.heal();
    run.world.network().heal();
  }
}
