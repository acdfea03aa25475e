package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.raft.core.loss.RemovedWriteRules;
import dev.memdi.sim.TransactionClients.Checked;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.NoLockRemains;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scripts and transactions over one or three shards, with the real actors and all faults. {@code
 * -Dsim.seed=SEED} runs one seed alone.
 */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class TransactionsSimulationTest {
  private static final int MAX_SEEDS = 100;
  private static final Scenario THREE = Scenario.threeNodes().ofShards(3);
  private static final Scenario QUIET = THREE.withoutClients();

  /** The seed modulo their number selects one. */
  private static final List<Scenario> SCENARIOS =
      List.of(
          THREE,
          THREE.onDisk(),
          Scenario.withSpares().ofShards(3),
          THREE.onDisk().with(Scenario.Tables.IN_ENGINE),
          THREE.lagging().with(Scenario.Tables.MIXED),
          THREE.onDisk().ofShards(1));

  /** Some bugs of the model, to prove that its checks work with real actors too. */
  private static final String CAUGHT =
      """
      a write ignores a lock | LockedKeysStay | 0
      a commit does not keep the answers | RequestsCommitOnce | 0
      a release is refused for full memory | DecisionsAreCompleted | 0
      """;

  static LongStream seeds() {
    return Seeds.any(SCENARIOS.size(), 2 * SCENARIOS.size());
  }

  static LongStream fewSeeds() {
    return Seeds.fixed(1, 2);
  }

  static Stream<PlantedBug> bugs() {
    String arguments = System.getProperty("sim.bug", "");
    return CAUGHT.lines().map(PlantedBug::parse).filter(bug -> bug.name().contains(arguments));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void areStrictlySerializable(long seed) {
    var _ = run(seed, SCENARIOS.get(Math.floorMod(seed, SCENARIOS.size())), Checked.ALL);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewSeeds")
  void stayWholeWhileMemoryIsFull(long seed) {
    assertThat(run(seed, QUIET, Checked.COUNTS).counts())
        .containsKeys(
            "transfer money",
            "pay",
            "audit",
            "sum",
            "move a job",
            "find jobs",
            "refused for full memory");
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewSeeds")
  void leaveNoLockAfterAnAcceptedLoss(long seed) {
    try (World world = new World(seed, RunTrace.ofHash())) {
      Scenario scenario = QUIET.lagging();
      Watchers watchers = new Watchers(world, new Coverage(), RemovedWriteRules.SOUND);
      watchers.checkOnly(new NoLockRemains());
      var settings = ConfigFactory.parseString("memdi.cluster.on-majority-loss = continue");
      Cluster cluster = new Cluster(world, scenario, watchers, false, settings);
      cluster.remind();
      var clients = new SimTransactions(world, cluster, scenario, new Coverage(), Checked.NOTHING);
      clients.play();
      for (int loss = 0; loss < 3; loss++) {
        awaitWhole(world, cluster);
        world.run(Duration.ofMillis(1_000 + world.random().nextInt(1_000)));
        world.nodes().forEach(SimNode::kill);
        world.nodes().forEach(cluster::start);
      }
      clients.stop(); // a later batch would drop the locks
      awaitWhole(world, cluster);
      clients.finish(watchers);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void isCaught(PlantedBug bug) {
    Scenario scenario = QUIET.with(Bug.of(bug.name(), CommitBugs.all().get(bug.name())));
    Checked checked = bug.name().contains("full memory") ? Checked.COUNTS : Checked.ALL;
    bug.assertCaught(MAX_SEEDS, seed -> run(seed, scenario, checked));
  }

  private static void awaitWhole(World world, Cluster cluster) {
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(60)))
        .as(cluster::describe)
        .isTrue();
  }

  private static Coverage run(long seed, Scenario scenario, Checked checked) {
    try (Simulation simulation = new Simulation(seed, scenario)) {
      return simulation.withTransactions(checked).run().coverage();
    }
  }
}
