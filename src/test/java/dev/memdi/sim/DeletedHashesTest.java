package dev.memdi.sim;

import dev.memdi.api.Durability;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.testing.PlantedBug;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A hash in a keyspace without leaders, which is deleted by one write, while everything fails. */
@Tag("long")
class DeletedHashesTest {
  private static class DeletedAtOnce extends LeaderlessRun.CompressedVectors {
    @Override
    public int deletedOneByOne(int max) {
      return 0;
    }

    @Override
    public int compressesFrom(int writers) {
      return 1;
    }
  }

  private static LeaderlessRun run(long seed) {
    return LeaderlessRun.of(seed).rules(new DeletedAtOnce()).withCollections();
  }

  private static void play(LeaderlessRun run) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      cluster.run();
    }
  }

  static LongStream seeds() {
    return Seeds.fixed(1, 1, 4);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void nothingThatWasDeletedComesBack(long seed) {
    play(run(seed));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void fieldsAreDeletedByAWriteEach(long seed) {
    play(run(seed).rules(LeaderlessRules.SOUND));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void replicasMoveFromNodeToNode(long seed) {
    play(run(seed).nodes(5).copies(3));
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNC", "ASYNC"})
  void disksHaveIt(Durability durability) {
    Seeds.fixed(1, 1, 2).forEach(seed -> play(run(seed).on(new LeaderlessDisks(durability))));
  }

  @Test
  void brokenRuleIsNoticed() {
    LeaderlessRules broken =
        new DeletedAtOnce() {
          @Override
          public DotSet countsForElements(DotSet seen) {
            return DotSet.NONE;
          }
        };
    new PlantedBug("forgets what the deletion of a hash has seen", "TableIsItsHistory", 2)
        .assertCaught(30, seed -> play(run(seed).rules(broken)));
  }
}
