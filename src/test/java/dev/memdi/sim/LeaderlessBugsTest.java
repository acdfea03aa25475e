package dev.memdi.sim;

import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.testing.PlantedBug;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plants bugs that other leaderless databases have had, one at a time. Only effects that users see
 * are checked, at the end of the run.
 */
class LeaderlessBugsTest {
  private static final int SEEDS = 50;

  private record Bug(PlantedBug planted, LeaderlessRules rules) {
    @Override
    public String toString() {
      return planted.name();
    }
  }

  static List<Bug> bugs() {
    return List.of(
        new Bug(
            new PlantedBug("a late repair brings back what was deleted", "NothingComesBack", 1),
            new LeaderlessRules() {
              @Override
              public boolean isReplaced(Version version, boolean seen, List<Version> others) {
                return false;
              }
            }),
        new Bug(
            new PlantedBug("a client's context is ignored", "SiblingsAreConcurrent", 7),
            new LeaderlessRules() {
              @Override
              public DotSet replaced(DotSet seen) {
                return DotSet.NONE;
              }
            }),
        new Bug(
            new PlantedBug("writes are remembered for replicas that have them", "ComesToRest", 1),
            new LeaderlessRules() {
              @Override
              public DotSet forgotten(DotSet heldByAll) {
                return DotSet.NONE;
              }
            }));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  @Tag("long")
  void usersNotice(Bug bug) {
    bug.planted().assertCaught(SEEDS, seed -> run(seed, bug.rules()));
  }

  private static void run(long seed, LeaderlessRules rules) {
    LeaderlessRun run = LeaderlessRun.of(seed).rules(rules).checkedAtItsEnd();
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      cluster.run();
    }
  }
}
