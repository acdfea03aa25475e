package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Leaderless partitions in a storage engine, under random requests and faults. A kill loses a part
 * of what the engine has not synced. The checks are those of partitions in the heap.
 */
@Tag("long")
class LeaderlessEngineRunsTest {
  private record Bug(PlantedBug planted, FlushRules rules) {
    @Override
    public String toString() {
      return planted.name();
    }
  }

  private static LeaderlessRun run(long seed, LeaderlessDisks disks) {
    return LeaderlessRun.of(seed)
        .withCollections()
        .on(disks)
        .rules(
            new LeaderlessRun.CompressedVectors() {
              @Override
              public int deletedOneByOne(int max) {
                return seed % 3 == 0 ? max : 0;
              }
            });
  }

  private static void play(LeaderlessRun run) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      World world = cluster.world();
      SplittableRandom random = new SplittableRandom(run.seed());
      for (SimNode node : world.nodes()) {
        SimPartitionTable.engine(node)
            .setFaults((call, _) -> {
              // a move waits while its replicas recover
              int odds =
                  (call == SimEngine.Call.READ ? 3_000 : 300) * (run.hasAssignment() ? 4 : 1);
              if (world.nanos() < run.trouble().toNanos() && random.nextInt(odds) == 0) {
                throw EngineException.failure("a failed " + call, null);
              }
            });
      }
      watchForDamage(cluster, run.trouble().plusSeconds(20));
      cluster.run();
      for (SimNode node : world.nodes()) {
        SimEngine engine = SimPartitionTable.engine(node);
        assertThat(engine.openViews()).as("views of %s", node).isZero();
        assertThat(engine.names())
            .as("stores of %s", node)
            .hasSize(cluster.replicas().contains(node.name()) ? 1 : 0);
      }
    }
  }

  /** The other replicas would hide a store that does not fit its snapshot. */
  private static void watchForDamage(LeaderlessCluster cluster, Duration until) {
    for (long millis = 0; millis < until.toMillis(); millis += 250) {
      cluster
          .world()
          .schedule(
              Duration.ofMillis(millis),
              () ->
                  cluster.world().nodes().stream()
                      .flatMap(node -> Stream.ofNullable(cluster.replica(node)))
                      .map(replica -> replica.table().failure())
                      .filter(failure -> failure.contains("has found damage"))
                      .forEach(damage ->
                          cluster.world().fail(new AssertionError("StoreFits: " + damage))));
    }
  }

  static Stream<Arguments> runs() {
    return Stream.of(Durability.SYNC, Durability.ASYNC)
        .flatMap(durability -> Seeds.fixed(1, 2).mapToObj(seed -> Arguments.of(seed, durability)));
  }

  @ParameterizedTest(name = "seed {0}, {1}")
  @MethodSource("runs")
  void acknowledgedWritesSurvive(long seed, Durability durability) {
    play(run(seed, LeaderlessDisks.inEngine(durability)));
  }

  @ParameterizedTest(name = "seed {0}, {1}")
  @MethodSource("runs")
  void movesLoseNothingAndLeaveNoStores(long seed, Durability durability) {

    LeaderlessRun run = run(seed, LeaderlessDisks.inEngine(durability)).nodes(5).copies(3);
    play(run.lasting(Duration.ofSeconds(45), Duration.ofMillis(300)));
  }

  static List<Bug> bugs() {
    return List.of(
        new Bug(
            new PlantedBug("flushes before the snapshot is saved", "StoreFits", 1),
            new FlushRules() {
              @Override
              public boolean flushesAfterSave() {
                return false;
              }
            }),
        new Bug(
            new PlantedBug("drops cells before the sync", "StoreFits", 0),
            new FlushRules() {
              @Override
              public boolean syncsFlush() {
                return false;
              }
            }),
        new Bug(
            new PlantedBug("drops a newer cell", "TableIsItsHistory", 1),
            new FlushRules() {
              @Override
              public boolean isFlushed(StoredValue present, StoredValue flushed) {
                return true;
              }
            }),
        new Bug(
            new PlantedBug("loses a deletion", "TableIsItsHistory", 1),
            new FlushRules() {
              @Override
              public boolean flushesTombstones() {
                return false;
              }
            }));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void bugIsCaught(Bug bug) {
    LeaderlessDisks disks = new LeaderlessDisks(Durability.SYNC, Optional.of(bug.rules()));
    bug.planted().assertCaught(10, seed -> play(run(seed, disks)));
  }
}
