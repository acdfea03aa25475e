package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.PlantedBug;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the checks: memdi with one broken rule must fail them. Each bug is one that a replicated
 * store really had; {@code docs/internals/planted-bugs.md} names the sources.
 */
@Execution(ExecutionMode.CONCURRENT)
class DeliberateBugsTest {
  /** Far more than it takes to notice the bug that is hardest to notice. */
  private static final int MAX_SEEDS = 600;

  /** Each row has a bug, the check that must catch it, and the seed that last did. */
  private static final String CAUGHT =
      """
      acknowledges before the quorum | CommittedIsHeld | 1
      truncates entries that match the leader's | is told to replace committed index | 1
      votes although it has just answered a leader with a lease | LeasesNeverOverlap | 17
      trusts its lease while leadership is transferred | LeasesNeverOverlap | 4
      trusts its lease for longer than its voters withhold their votes | LeasesNeverOverlap | 14
      answers reads without confirming that it is still the leader | Linearizability | 10
      answers reads before the term's first commit | Linearizability | 44
      serves direct reads from a table that lags behind the commit index | Linearizability | 1
      leaves the members out of snapshots | MembersAgree | 1
      rejoins empty under its old identity | NoIdentityTwice | 0
      does not record the writes that it removes from its log | LostWritesAreReported | 5
      reports a write as lost that was retried and done | LostWritesAreReported | 5
      does a repeated operation twice | Linearizability | 1
      renumbers a write that a client retries through another node | Linearizability | 1
      leaves kept outcomes out of snapshots | AppliedPrefixesAgree | 0
      forgets outcomes that are still waited for | Linearizability | 0
      expires keys too early | Linearizability | 2
      does half of a batch | Linearizability | 13
      runs other writes between the steps of one write | Linearizability | 1
      runs steps although a watched key has changed | Linearizability | 1
      does repeated steps twice | Linearizability | 0
      does half of a batch among its steps | Linearizability | 1
      answers reads while it replays its log | Linearizability | 3
      sends its vote before the vote is durable | NoIdentityTwice | 0
      does not persist its vote | NoIdentityTwice | 1
      acknowledges entries before they are on its disk | CommittedNeverLost | 82
      does not persist that entries were replaced | the cluster does not recover | 68
      keeps a snapshot without its term and its vote | NoIdentityTwice | 1
      keeps a snapshot without its members | the cluster does not recover | 1
      votes although it may have forgotten what it acknowledged | NoVoteAfterAmnesia | 0
      flushes a delta before its snapshot is saved | StoresStayIntact | 1
      drops flushed cells without a sync | StoresStayIntact | 0
      drops a cell that is newer than the flushed one | AppliedPrefixesAgree | 1
      flushes no tombstones | StoresStayIntact | 2
      deletes a store before a saved snapshot names its successor | StoresStayIntact | 4
      """;

  private static Stream<PlantedBug> table() {
    return CAUGHT.lines().map(PlantedBug::parse);
  }

  /** Returns all bugs, or with {@code -Dsim.bug=WORDS} those with these words in their names. */
  static Stream<PlantedBug> bugs() {
    String words = System.getProperty("sim.bug", "");
    return table().filter(bug -> bug.name().contains(words));
  }

  /** Returns the scenario of each bug, by the bug's name. */
  private static Map<String, Scenario> scenarios() {
    Map<String, Scenario> scenarios = new LinkedHashMap<>();
    plant(Bugs.all(), Scenario.threeNodes(), scenarios);
    plant(StepBugs.all(), Scenario.threeNodes(), scenarios);
    plant(Bugs.onDisk(), Scenario.threeNodes().onDisk(), scenarios);
    plant(Bugs.ofLaggingDisks(), Scenario.threeNodes().lagging(), scenarios);
    plant(
        Bugs.ofEngines(),
        Scenario.threeNodes().onDisk().with(Scenario.Tables.IN_ENGINE),
        scenarios);
    return scenarios;
  }

  private static void plant(List<Bug> bugs, Scenario scenario, Map<String, Scenario> scenarios) {
    bugs.forEach(bug -> scenarios.put(bug.name(), scenario.with(bug)));
  }

  @Test
  void everyBugHasItsCheck() {
    assertThat(table().map(PlantedBug::name)).containsExactlyElementsOf(scenarios().keySet());
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void isCaught(PlantedBug bug) {
    Scenario scenario = scenarios().get(bug.name());
    bug.assertCaught(
        MAX_SEEDS,
        seed -> {
          try (Simulation simulation = new Simulation(seed, scenario)) {
            simulation.run();
          }
        });
  }
}
