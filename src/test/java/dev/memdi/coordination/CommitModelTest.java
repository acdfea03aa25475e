package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.sim.CommitBugs;
import dev.memdi.sim.TransactionClients.Checked;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.testing.PlantedBug;
import dev.memdi.testing.TestProfile;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random schedules of the {@link CommitModel}, without bugs and with each planted one. {@code
 * -Dmodel.seed=SEED} sets the first seed, and {@code -Dmodel.seeds=N} their number.
 */
class CommitModelTest {
  private static final int MAX_SEEDS = 1_000;

  /** Each row has a bug, the check that must catch it, and the seed that last did. */
  private static final String CAUGHT =
      """
      a write ignores a lock | LockedKeysStay | 0
      a commit of one round ignores a lock | LockedKeysStay | 1
      a read ignores a lock | StrictSerializability | 3
      a lock replaces that of another home | LockedKeysStay | 2
      a late lock of a finished batch is taken | EffectsAppliedOnce | 1
      a locked key expires | LockedKeysStay | 8
      a commit of an old epoch succeeds | NoCommitAfterLaterBegin | 0
      a commit does not keep the answers | RequestsCommitOnce | 0
      a release is applied twice | EffectsAppliedOnce | 0
      a release is refused for full memory | DecisionsAreCompleted | 0
      a release drops a newer lock | DecisionsAreCompleted | 0
      the next batch begins before all releases are answered | DecisionsAreCompleted | 0
      the second run is skipped | ConstantSum | 0
      the second run reads a replica that is behind | EachJobOnce | 42
      the second run uses new keys without a lock | DecisionsAreCompleted | 68
      recovery does not send the last decision again | DecisionsAreCompleted | 1
      recovery leaves old locks | NoLockRemains | 39
      a snapshot lacks the lock | LockedKeysStay | 0
      a snapshot lacks the decision | DecisionsAreCompleted | 3
      """;

  /** With one shard, few batches lock, so many are pipelined. */
  private static final String CAUGHT_WITH_ONE_SHARD =
      """
      a discarded batch replies | StrictSerializability | 0
      a batch commits behind a rejected one | ConstantSum | 2
      a deposed coordinator continues its pipeline | NoCommitAfterLaterBegin | 0
      a write between two pipelined batches is missed | ConstantSum | 28
      """;

  static Stream<PlantedBug> bugsOfPipelines() {
    return CAUGHT_WITH_ONE_SHARD.lines().map(PlantedBug::parse);
  }

  static Stream<PlantedBug> bugs() {
    return CAUGHT.lines().map(PlantedBug::parse);
  }

  @ParameterizedTest
  @CsvSource({"ALL, 3", "COUNTS, 3", "NOTHING, 3", "ALL, 1", "COUNTS, 1", "NOTHING, 1"})
  void invariantsHold(Checked checked, int shards) {
    long first = Long.getLong("model.seed", TestProfile.firstSeed());
    int seeds = Integer.getInteger("model.seeds", TestProfile.count(3, 30, 300));
    Map<String, Integer> done = new TreeMap<>();
    for (long seed = first; seed < first + seeds; seed++) {
      try {
        new CommitModel(seed, StoreRules.SOUND, checked, shards)
            .run()
            .forEach((kind, count) -> done.merge(kind, count, Integer::sum));
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError("seed " + seed + ": " + failure, failure);
      }
    }
    assertThat(done).as("requests that were done, by kind").doesNotContainValue(0);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void isCaught(PlantedBug bug) {
    StoreRules rules = CommitBugs.all().get(bug.name());
    Checked checked = bug.name().contains("full memory") ? Checked.COUNTS : Checked.ALL;
    bug.assertCaught(MAX_SEEDS, seed -> new CommitModel(seed, rules, checked).run());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugsOfPipelines")
  void isCaughtWithOneShard(PlantedBug bug) {
    StoreRules rules = CommitBugs.all().get(bug.name());
    Checked checked = bug.check().equals("StrictSerializability") ? Checked.ALL : Checked.COUNTS;

    bug.assertCaught(MAX_SEEDS, seed -> new CommitModel(seed, rules, checked, 1).run());
  }

  @Test
  void everyRuleIsBroken() {
    Stream<String> broken =
        CommitBugs.all().values().stream()
            .flatMap(bug -> Stream.of(bug.getClass().getDeclaredMethods()))
            .map(Method::getName);
    assertThat(CommitRules.class.getDeclaredMethods())
        .extracting(Method::getName)
        .filteredOn(name -> !name.equals("pausesForBackups")) // BackupSimulationTest breaks it
        .filteredOn(name -> !name.equals("locksBlindSets")) // PipelineSimulationTest breaks it
        .filteredOn(name -> !name.equals("checksReads")) // ReadingScriptsTest breaks it
        .filteredOn(name -> !name.matches(".*[fF]reeze.*")) // FreezeSimulationTest breaks these
        .filteredOn(name -> !name.equals("resharding")) // ArrangedReshardingsTest breaks its rules
        .isSubsetOf(broken.toList());
  }
}
