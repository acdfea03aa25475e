package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Refusal;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import dev.memdi.store.StoreRules;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Backups of all shards beside transfers and plain writes. Each must be from one point in time
 * between its request and its answer. {@code -Dsim.seed=SEED} runs one seed alone.
 */
@Tag("long")
class BackupSimulationTest {
  private static final int SHARDS = Bank.SHARDS;
  private static final Scenario SCENARIO = Scenario.threeNodes().ofShards(SHARDS);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  static LongStream seeds() {
    return Seeds.any(1, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyBackupIsOnePointInTime(long seed) {
    List<Scenario> all =
        List.of(SCENARIO, SCENARIO.onDisk(), SCENARIO.onDisk().with(Scenario.Tables.IN_ENGINE));
    runWithFaults(seed, all.get(Math.floorMod(seed, all.size())));
  }

  @Test
  void aLeaderThatOpensItsSnapshotLateHasNoLaterWrite() {
    runWithSlowLink(SCENARIO, 1);
  }

  @Test
  void snapshotsThatAreOpenedWithoutAPauseAreNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean pausesForBackups() {
            return false;
          }
        };
    Bug bug = Bug.of("no pause for backups", bent);
    new PlantedBug("no pause for backups", "is from one point in time", 0)
        .assertCaught(40, seed -> runWithSlowLink(SCENARIO.with(bug), seed));
  }

  private static void runWithSlowLink(Scenario scenario, long seed) {
    try (World world = new World(seed, RunTrace.ofHash())) {
      Bank bank = new Bank(world, scenario);
      bank.slowDownCoordinator();
      bank.play(bank::backUp);
      assertThat(world.runUntil(() -> bank.checked > 10, Duration.ofSeconds(30))).isTrue();
    }
  }

  @Test
  void snapshotsWaitForTheirTurnButNotForAClientThatHasGone() {
    try (World world = new World(1, RunTrace.ofHash())) {
      Bank bank = new Bank(world, SCENARIO);
      Router router = bank.anyLife().routers().byDefault();
      List<ShardCopy> slow = open(world, router).resultNow();
      for (int i = 0; i < 3; i++) {
        assertThat(open(world, router)).isCompleted(); // and never read
      }
      assertThat(open(world, router).exceptionNow())
          .hasMessageContaining("the list of open snapshots");
      for (ShardCopy copy : slow) {
        world.run(Duration.ofSeconds(25));
        CompletableFuture<ShardCopy.Next> page = new CompletableFuture<>();
        copy.next(page::complete);
        assertThat(world.runUntil(page::isDone, TIMEOUT)).isTrue();
        assertThat(page.resultNow()).isInstanceOf(ShardCopy.Next.Page.class);
      }
      for (int i = 0; i < 3; i++) {
        assertThat(open(world, router)).as("the unread ones are released").isCompleted();
      }
    }
  }

  private static CompletableFuture<List<ShardCopy>> open(World world, Router router) {
    CompletableFuture<List<ShardCopy>> opened = new CompletableFuture<>();
    Consumer<Refusal> refused = why -> opened.completeExceptionally(new Exception(why.message()));
    router.copyAll(TIMEOUT, opened::complete, refused);
    assertThat(world.runUntil(opened::isDone, TIMEOUT.multipliedBy(2))).isTrue();
    return opened;
  }

  private static void runWithFaults(long seed, Scenario scenario) {
    try (World world = new World(seed, RunTrace.ofHash())) {
      Bank bank = new Bank(world, scenario);
      Cluster cluster = bank.cluster;
      Nemesis nemesis = bank.playFaults(scenario);
      bank.play(bank::backUp);
      world.run(scenario.trouble());
      nemesis.heal();
      world.network().heal();
      int before = bank.checked;
      assertThat(world.runUntil(() -> bank.checked > before + 5, Duration.ofSeconds(90)))
          .as("backups go on after the faults%n%s", cluster.describe())
          .isTrue();
      assertThat(bank.transfers).isGreaterThan(20);
    }
  }
}
