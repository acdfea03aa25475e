package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.PlantedBug;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every rule that safety rests on is missed if it is broken: this tests the other tests. */
class BrokenRulesTest {
  /** The rarest mistakes show once in about 6,000 seeds. */
  private static final int SEEDS = 60_000;

  /**
   * Rules of what only the actors do: DeliberateBugsTest, its scripted runs, FollowerAnswersTest
   * and WithoutDataSimulationTest break them.
   */
  private static final List<String> OF_ACTORS =
      List.of(
          "changedBy",
          "continuesAt",
          "endForReaders",
          "isMeantFor",
          "kept",
          "knowsMembershipOf",
          "mayHoldReplica",
          "mayReadBesideOffers",
          "mayReadDirectly",
          "mayRollBackBootstrap",
          "scansAwaitOffers");

  /** Each row has a rule, the check that must miss it, and the seed to try if no trace does. */
  private static final String CAUGHT =
      """
      acknowledgedAtOnce | NoVoteWithSuspectLog | 0
      answeredBeforeRecovery | LeasesNeverOverlap | 0
      catchUpIndex | NoVoteWithSuspectLog | 241
      commitByOffer | OfferedCommitsAreHeld | 0
      contradicts | is told to replace committed index | 1
      countsForOffer | LeaderCompleteness | 0
      followerCommit | Committed | 0
      heldByLeader | LeaderCompleteness | 0
      heldByMajority | CommittedEntriesAreHeld | 0
      heldByOfferingLeader | OfferedCommitsAreHeld | 0
      holdsLease | LeasesNeverOverlap | 0
      inForce | CommittedEntriesAreHeld | 16
      indexReadAwaits | ReadsSeeWhatWasCommitted | 0
      installed | ConfigurationsAgree | 39
      isConfirmed | ReadsSeeWhatWasCommitted | 0
      isElected | both lead term | 12
      isOfThisRun | CommittedEntriesAreHeld | 1988
      isStale | CommittedNeverLost | 0
      isSuperseded | NoProgress | 0
      isUpToDate | LeaderCompleteness | 0
      leaseReadAwaits | ReadsSeeWhatWasCommitted | 0
      logComplete | NoVoteWithSuspectLog | 161
      mayChangeMembers | LeaderCompleteness | 1372
      mayCommitByCounting | LeaderCompleteness | 0
      mayServeReads | ReadsSeeWhatWasCommitted | 0
      mayVoteFor | VotesOncePerTerm | 4
      mustForce | NoVoteWithSuspectLog | 147
      mustPersist | FoldingGivesTheDurableState | 0
      mustWait | NoVoteWithSuspectLog | 0
      offer | OfferedCommitsAreHeld | 17
      refusesVotes | LeasesNeverOverlap | 0
      """;

  static Stream<PlantedBug> bugs() {
    return CAUGHT.lines().map(PlantedBug::parse);
  }

  private static Stream<String> rules() {
    return Arrays.stream(SafetyRules.class.getDeclaredMethods())
        .filter(Method::isDefault)
        .map(Method::getName)
        .filter(rule -> !OF_ACTORS.contains(rule))
        .sorted();
  }

  @Test
  void noRuleIsForgotten() {
    assertThat(BrokenRules.byName().keySet()).containsExactlyElementsOf(rules().toList());
    assertThat(bugs().map(PlantedBug::name)).containsExactlyElementsOf(rules().toList());
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void isMissed(PlantedBug bug) {
    SafetyRules broken = BrokenRules.byName().get(bug.name());

    if (CoreTrace.all().stream().noneMatch(trace -> catches(trace, bug, broken))) {
      bug.assertCaught(SEEDS, seed -> CoreSimulationTest.run(seed, broken, new CoreCoverage()));
    }
  }

  private static boolean catches(CoreTrace trace, PlantedBug bug, SafetyRules broken) {
    try {
      trace.replay(broken);
      return false;
    } catch (AssertionError | IllegalStateException failure) {
      return bug.isFromCheck(failure);
    }
  }
}
