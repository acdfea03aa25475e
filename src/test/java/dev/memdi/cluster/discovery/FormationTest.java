package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.CatalogLog.Content;
import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import dev.memdi.config.Address;
import dev.memdi.testing.PlantedBug;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

class FormationTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 2);
  private static final Address C = new Address("c", 3);
  private static final Duration LONG = Duration.ofSeconds(5);
  private static final Duration SHORT = Duration.ofSeconds(4);
  private static final Answer AGREES = free(LONG, A, B, C);

  private static Answer free(Duration unchanged, Address... found) {
    return new Answer(Standing.FREE, List.of(found), unchanged, FormerCluster.NONE, false);
  }

  private static Optional<String> obstacle(Address self, Answer own, Answer b, Answer c) {
    return new Formation(self, 3, LONG, false).obstacle(own, Map.of(B, b, C, c));
  }

  @Test
  void firstNodeStartsAClusterWhenAllAgree() {
    assertThat(obstacle(A, AGREES, AGREES, AGREES)).isEmpty();
  }

  @Test
  void otherNodesLeaveItToTheFirst() {
    assertThat(obstacle(B, AGREES, AGREES, AGREES).orElseThrow())
        .contains("a:1, the first, decides");
  }

  @Test
  void tooFewNodesStartNone() {
    assertThat(obstacle(A, free(LONG, A, B), AGREES, AGREES).orElseThrow()).contains("2 of 3");
  }

  @Test
  void nodeThatIsNotFoundItselfStartsNone() {
    assertThat(obstacle(A, free(LONG, B, C), AGREES, AGREES).orElseThrow()).contains("this node");
  }

  @Test
  void waitsUntilAllHaveFoundTheSameForSomeTime() {
    assertThat(obstacle(A, free(SHORT, A, B, C), AGREES, AGREES)).isPresent();
    assertThat(obstacle(A, AGREES, AGREES, free(SHORT, A, B, C)).orElseThrow()).contains("c:3");
    assertThat(obstacle(A, AGREES, free(LONG, B, C), AGREES).orElseThrow()).contains("b:2");
  }

  @Test
  void eachNodeMustAnswerThatItIsInNoCluster() {
    Answer member = new Answer(Standing.MEMBER, List.of(A, B, C), LONG, FormerCluster.NONE, false);

    assertThat(obstacle(A, AGREES, AGREES, member).orElseThrow()).contains("c:3 is in a cluster");
    assertThat(new Formation(A, 2, LONG, false).obstacle(AGREES, Map.of(B, AGREES)).orElseThrow())
        .contains("c:3 does not answer");
  }

  @Test
  void waitsForNodesThatStillReadTheirDisks() {
    Answer reads = new Answer(Standing.READING, AGREES.found(), LONG, FormerCluster.NONE, false);

    assertThat(obstacle(A, AGREES, AGREES, reads).orElseThrow()).contains("c:3 still reads");
    assertThat(obstacle(A, reads, AGREES, AGREES).orElseThrow()).contains("this node still reads");
  }

  @Test
  void aPartOfAClusterThatWasDownStartsNoneUnlessItIsMoreThanHalf() {
    assertThat(obstacle(A, AGREES, remembers(9, 6), AGREES).orElseThrow())
        .contains("3 nodes", "had 6");
    assertThat(obstacle(A, remembers(9, 6), AGREES, AGREES)).isPresent();
    assertThat(obstacle(A, AGREES, remembers(9, 5), AGREES)).isEmpty();
  }

  @Test
  void theLatestMemoryCounts() {
    assertThat(obstacle(A, AGREES, remembers(9, 6), remembers(10, 4))).isEmpty();
    assertThat(obstacle(A, AGREES, remembers(9, 4), remembers(10, 6))).isPresent();
  }

  @Test
  void majorityOfTheVotersIsNeededIfAllNodesKnowWhoVotes() {
    Answer a = votes("a", 9, "a", "d", "e");
    Answer b = votes("b", 5);
    Answer c = votes("c", 5);

    assertThat(obstacle(A, a, b, c).orElseThrow())
        .contains("not found: d, e", "memdi.cluster.others-lost");
    assertThat(obstacle(A, votes("a", 9, "a", "b", "e"), votes("b", 9, "a", "b", "e"), c))
        .isEmpty();
  }

  /** Otherwise the other nodes, with most voters, could start a cluster as well. */
  @Test
  void numberOfNodesDoesNotMakeUpForTheVotersThatAreKnown() {
    Answer lacksVoters = votes("a", 9, "a", "d", "e");
    Answer hasVoters = votes("a", 9, "a", "c", "e");
    Answer c = votes("c", 9, "a", "c", "e");

    assertThat(obstacle(A, lacksVoters, remembers(9, 5), votes("c", 5)).orElseThrow())
        .contains("not found: d, e");
    assertThat(obstacle(A, hasVoters, remembers(9, 5), c)).isEmpty();
    assertThat(obstacle(A, hasVoters, remembers(10, 6), c).orElseThrow()).contains("had 6");
  }

  @Test
  void operatorCanGiveUpTheOthers() {
    Formation rule = new Formation(A, 3, LONG, false);
    Answer a = votes("a", 9, "a", "d", "e");
    Answer b = votes("b", 5);
    Answer c = votes("c", 5);
    Answer givesUp = new Answer(c.standing(), c.found(), c.unchanged(), c.former(), true);

    assertThat(rule.obstacle(a, Map.of(B, b, C, c))).isPresent();
    assertThat(rule.overruled(a, Map.of(B, b, C, c))).isEmpty();
    assertThat(rule.obstacle(a, Map.of(B, b, C, givesUp))).isEmpty();
    assertThat(rule.overruled(a, Map.of(B, b, C, givesUp)).orElseThrow())
        .contains("not found: d, e");
    assertThat(rule.obstacle(a, Map.of(C, givesUp)).orElseThrow()).contains("b:2 does not answer");
  }

  /** Remembers a cluster of which one node was left, and has a log by which these vote. */
  private static Answer votes(String node, long index, String... voters) {
    TreeSet<NodeId> ids =
        new TreeSet<>(Stream.of(voters).map(name -> new NodeId(name, 1)).toList());
    NodeId id = new NodeId(node, 1);
    CatalogLog log =
        voters.length == 0
            ? CatalogLog.without(Content.DISCARDED, id, 0)
            : CatalogLog.kept(id, 0, 1, index, ids);
    return new Answer(
        Standing.FREE, AGREES.found(), LONG, new FormerCluster(9, 1, Optional.of(log)), false);
  }

  private static Answer remembers(long age, int nodes) {
    return new Answer(
        Standing.FREE,
        AGREES.found(),
        LONG,
        new FormerCluster(age, nodes, Optional.empty()),
        false);
  }

  /** {@code -Dformation.seeds=100000} tries more. */
  @Test
  void thereAreNeverTwoClustersAndOneInTheEnd() {
    long seeds = Long.getLong("formation.seeds", TestProfile.count(50, 500));
    for (long seed = 0; seed < seeds; seed++) {
      assertThat(new FormationSimulation(seed, FormationBug.NONE).run())
          .as("seed %d", seed)
          .isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "NONE")
  void simulationNoticesAMistakeInTheRule(FormationBug bug) {
    long notedSeed =
        switch (bug) {
          case DOES_NOT_WAIT -> 195;
          case ASKS_FOR_NO_AGREEMENT -> 3946;
          case OVERLOOKS_CLUSTERS -> 373;
          case NEEDS_NO_MAJORITY -> 2675;
          case FORGETS_ITS_CLUSTER, DOES_NOT_ASK_FOR_THE_VOTERS -> 237;
          case LETS_THE_NUMBER_DECIDE -> 382;
          case GOES_BY_THE_OLDEST_LOG -> 1167;
          case NONE -> throw new AssertionError(bug);
        };
    new PlantedBug(bug.name(), "two clusters", notedSeed)
        .assertCaught(
            20_000, seed -> assertThat(new FormationSimulation(seed, bug).run()).isEmpty());
  }
}
