package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.CatalogLog.Content;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CatalogQuorumTest {
  /** The log of a voter, which ends with that entry. */
  private static CatalogLog log(String node, long term, long index, String... voters) {
    return log(node, 0, term, index, voters);
  }

  private static CatalogLog log(
      String node, int generation, long term, long index, String... voters) {
    return CatalogLog.kept(id(node), generation, term, index, ids(voters));
  }

  private static List<NodeId> ids(String... nodes) {
    return Stream.of(nodes).map(CatalogQuorumTest::id).toList();
  }

  private static NodeId id(String node) {
    return new NodeId(node, 1);
  }

  /** A node that never had a replica. Its process is a later one. */
  private static CatalogLog blank(String node, int generation, String... initialVoters) {
    return CatalogLog.blank(new NodeId(node, 2), generation, ids(initialVoters));
  }

  private static CatalogLog blank(String node) {
    return blank(node, 0);
  }

  /** A node without a replica, which knows that there are others. */
  private static CatalogLog without(Content content, String node) {
    return CatalogLog.without(content, new NodeId(node, 2), 0);
  }

  /** That of nodes with replicas of the first catalog. */
  private static Optional<String> obstacle(CatalogLog... logs) {
    return new CatalogQuorum(List.of(logs), 0).obstacle();
  }

  /** That of nodes without any replica. */
  private static Optional<String> obstacleWithoutCopies(CatalogLog... logs) {
    return new CatalogQuorum(List.of(logs), -1).obstacle();
  }

  @Test
  void majorityOfTheVotersStartsACluster() {
    assertThat(obstacle(log("a", 1, 9, "a", "b", "c"), log("b", 1, 8, "a", "b", "c"))).isEmpty();
  }

  @Test
  void otherNodesDoNotMakeUpForVoters() {
    assertThat(obstacle(log("a", 1, 9, "a", "b", "c"), blank("d"), blank("e")))
        .contains(
            "more than half of the nodes that vote in the catalog are needed, a, b, c;"
                + " not found: b, c");
  }

  /** What it had acknowledged is gone, so it may not know of later voters. */
  @Test
  void voterThatLostItsDataDoesNotCount() {
    assertThat(obstacle(log("a", 1, 9, "a", "b", "c"), blank("b")))
        .hasValueSatisfying(why -> assertThat(why).endsWith("c; found, but their data is gone: b"));
  }

  @Test
  void latestLogSaysWhoVotes() {
    CatalogLog early = log("a", 1, 9, "a", "b", "c");

    assertThat(obstacle(early, log("b", 1, 12, "b", "d", "e"))).isPresent();
    assertThat(obstacle(early, log("b", 1, 12, "b", "d", "e"), log("d", 1, 11, "b", "c", "d")))
        .isEmpty();
  }

  /**
   * The leader {@code a} wrote down that {@code e} votes too, and nobody else did. Then {@code b}
   * led, and removed {@code a}. The log of {@code d} ends before that, but after {@code b} was
   * elected, so it does not support {@code a}.
   */
  @Test
  void changeOfVotersByAReplacedLeaderDoesNotCount() {
    CatalogLog a = log("a", 1, 10, "a", "b", "c", "d", "e");
    CatalogLog e = log("e", 1, 10, "a", "b", "c", "d", "e");
    CatalogLog d = log("d", 2, 10, "a", "b", "c", "d");
    CatalogLog b = log("b", 2, 11, "b", "c", "d");
    CatalogLog c = log("c", 2, 11, "b", "c", "d");

    assertThat(obstacle(b, c)).isEmpty();
    assertThat(obstacle(a, e, d)).isPresent();
    assertThat(StartAfterOutage.rivals(List.of(a, b, c, d, e))).isEmpty();
  }

  @Test
  void nodesThatKnowOfACatalogButHaveNoLogStartNone() {
    assertThat(obstacle(blank("d"), blank("e"))).isPresent();
    assertThat(obstacleWithoutCopies(blank("d"), blank("e"))).isEmpty();
  }

  /** Power failed before the others had written down that they are initial voters. */
  @Test
  void initialVotersWithoutAnyEntryCountByName() {
    CatalogLog a = log("a", 0, 0, "a", "b", "c");

    assertThat(obstacleWithoutCopies(a, blank("b"))).isEmpty();
    assertThat(obstacleWithoutCopies(a, blank("d"))).isPresent();
    assertThat(obstacleWithoutCopies(log("a", 1, 1, "a", "b", "c"), blank("b"))).isPresent();
    assertThat(obstacle(a, blank("b"))).isPresent();
  }

  /**
   * Power failed at {@code a} before its first entry, and it stayed away. Then {@code d} and {@code
   * e} took the places of {@code a} and {@code b}.
   */
  @ParameterizedTest
  @EnumSource(names = {"DISCARDED", "UNREADABLE"})
  void initialVoterThatHadDataDoesNotCountByName(Content content) {
    CatalogLog a = log("a", 0, 0, "a", "b", "c");
    List<CatalogLog> others =
        List.of(
            log("c", 1, 20, "c", "d", "e"),
            log("d", 1, 20, "c", "d", "e"),
            log("e", 1, 19, "c", "d", "e"));

    assertThat(obstacleWithoutCopies(a, without(content, "b"))).isPresent();
    assertThat(
            StartAfterOutage.rivals(
                Stream.concat(Stream.of(a, without(content, "b")), others.stream()).toList()))
        .isEmpty();
  }

  @Test
  void saysWhatBecameOfTheLogs() {
    assertThat(
            obstacle(
                log("a", 1, 9, "a", "b", "c", "d", "e"),
                blank("b"),
                without(Content.DISCARDED, "c"),
                without(Content.UNREADABLE, "d")))
        .hasValueSatisfying(why ->
            assertThat(why)
                .endsWith(
                    "; not found: e; found, but their data is gone: b, c; found, but their logs"
                        + " can't be read: d"));
    assertThat(obstacle(blank("a"), without(Content.UNREADABLE, "b")))
        .hasValueSatisfying(why -> assertThat(why).endsWith("; it can't be read at: b"));
  }

  /** Power failed while an operator had the catalog rebuilt. The command can be retried. */
  @Test
  void interruptedRebuildKeepsNoClusterFromStarting() {
    CatalogLog old = log("d", 0, 7, 99, "a", "d", "x");
    CatalogLog a = blank("a", 1, "a", "b", "c");
    CatalogLog b = blank("b", 1, "a", "b", "c");

    assertThat(obstacle(a, b, old)).isEmpty();
    assertThat(obstacle(a, old)).isPresent();
    assertThat(obstacle(a, blank("b", 0), old)).isEmpty(); // had not heard of the order
    assertThat(obstacle(log("a", 1, 0, 0, "a", "b", "c"), b, old)).isEmpty();
    // the nodes were in a cluster since, where b may have bootstrapped the catalog with others
    assertThat(obstacle(a, blank("b", 1), old)).isPresent();
    assertThat(new CatalogQuorum(List.of(a, b, old), 1).obstacle()).isPresent();
  }

  @Test
  void logsOfAnEarlierGenerationDoNotCount() {
    CatalogLog a = log("a", 0, 7, 99, "a", "b", "c");
    CatalogLog b = log("b", 0, 7, 99, "a", "b", "c");
    CatalogLog d = log("d", 1, 1, 5, "d", "e", "f");

    assertThat(obstacle(a, b, d)).isPresent();
    assertThat(obstacle(a, d, log("e", 1, 1, 5, "d", "e", "f"))).isEmpty();
  }
}
