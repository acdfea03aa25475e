package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Three nodes at 90 % copy their shard for a fourth. {@link ArrangedReshardingsTest} runs two of
 * these schedules, also with planted bugs.
 */
class LoanSimulationTest {
  static final Scenario FOUR_NODES =
      new Scenario(4, 3, 1, 0, Duration.ZERO, Durability.MEMORY, Optional.empty(), Bug.NONE);

  static final String NOT_DATA = "the copy takes no memory from the data";
  static final String YIELDS = "the copy yields when a heap is full";

  /** That many keys fill a node. */
  private static final int FULL = 1_000;

  static void clientsFillTheNodesDuringALoan(ReshardingRun run) {
    fill(run);
    run.reshard(4);
    run.await("a loan", () -> isAnyBeyond(run, 1.05));
    assertDataWithinLimit(run);
    run.runTo(Phase.READY);
    write(run, 900, 960);
    run.runTo(Phase.RECORDED);
    assertDataWithinLimit(run);
    assertKeys(run, 960);
  }

  static void heapFillsDuringALoan(ReshardingRun run) {
    fill(run);
    run.reshard(4);
    run.await("a loan", () -> isAnyBeyond(run, 1.2));
    accounts(run).forEach(it -> it.guard().collected(it.rules().heap(), it.rules().heap(), true));
    run.runMillis(10_000);

    assertThat(run.reshardings.hasSettledAt(1)).as(YIELDS).isTrue();
    assertThat(run.reshardings.status(run.anyNode()).obstacle()).contains("Add 2 more nodes");
    write(run, 900, 960);
    assertKeys(run, 960);
  }

  @Test
  void restartedNodeLoadsBothGenerationsWithinItsLimit() {
    try (var run = new ReshardingRun(1, FOUR_NODES.onDisk())) {
      fill(run);
      run.reshard(4);
      run.runTo(Phase.READY);
      assertThat(run.reshardings.status(run.anyNode()).lastFailure()).isEmpty();
      SimNode follower =
          run.cluster.lives().stream()
              .filter(
                  life -> life != run.leaderOf(0) && life != run.leaderOf(Keyspaces.SYSTEM_SHARD))
              .map(Cluster.Life::machine)
              .filter(machine -> run.cluster.lender(machine).dataBytes() > 0)
              .findFirst()
              .orElseThrow();
      follower.kill();
      run.cluster.start(follower);
      MemoryAccount restarted = run.cluster.lender(follower);
      run.await(
          "both generations are back",
          () -> {
            assertDataWithinLimit(run);
            return restarted.tableBytes() > 1.5 * restarted.rules().data();
          });
      assertThat(restarted.child(Use.RESHARDING).used()).isPositive();
      run.runTo(Phase.RECORDED);
      assertKeys(run, 900);
    }
  }

  private static void fill(ReshardingRun run) {
    run.cluster.lendMemory(FULL);
    write(run, 0, 900);
    run.await(
        "the followers have the keys",
        () -> accounts(run).stream().filter(it -> it.dataBytes() > 0).count() == 3);
  }

  private static void write(ReshardingRun run, int from, int to) {
    String pairs =
        IntStream.range(from, to).mapToObj(i -> " k" + i + " v").collect(Collectors.joining());
    run.call("MSET" + pairs);
  }

  private static List<MemoryAccount> accounts(ReshardingRun run) {
    return run.world.nodes().stream().map(run.cluster::lender).toList();
  }

  private static boolean isAnyBeyond(ReshardingRun run, double fill) {
    return accounts(run).stream().anyMatch(it -> it.tableBytes() > fill * it.rules().data());
  }

  private static void assertDataWithinLimit(ReshardingRun run) {
    assertThat(accounts(run)).as(NOT_DATA).allMatch(it -> it.dataBytes() < it.rules().data());
  }

  private static void assertKeys(ReshardingRun run, int count) {
    assertThat(run.call(new Operation.Count(Bytes.utf8("k")))).isEqualTo(new Result.Counted(count));
  }
}
