package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.ViewNodes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A shard is bootstrapped once. */
class ShardBootstrapTest {
  private final BlankReplicas blanks = new BlankReplicas();

  private static ShardBootstrap.InitialVoters initialVoters(String... nodes) {
    return new ShardBootstrap.InitialVoters(List.of(Given.peers(nodes)));
  }

  @Test
  void theFirstThreeByNameFound() {
    blanks.start("d", "b", "c", "a");

    blanks.preVote("a");
    blanks.deliverAll();

    assertThat(blanks.bootstrapped.keySet())
        .containsExactly(Given.id("a"), Given.id("b"), Given.id("c"));
    assertThat(blanks.bootstrapped.values()).containsOnly(initialVoters("a", "b", "c"));
  }

  @Test
  void nodeThatSeesFewerThanExpectedDoesNotPropose() {
    blanks.start("a", "b");

    blanks.preVote("a");

    assertThat(blanks.network).isEmpty();
  }

  @Test
  void nodeThatDoesNotReachAllOthersDoesNotPropose() {
    blanks.start("a", "b", "c");
    blanks.see("a", "b", "c");
    blanks.view =
        new ClusterView(
            Stream.concat(
                    blanks.view.nodes().stream(),
                    Stream.of(ViewNodes.of(Given.id("d"), "d:1", false, false)))
                .toList());

    blanks.preVote("a");

    assertThat(blanks.network).isEmpty();
  }

  @Test
  void onlyTheFirstByNameBegins() {
    blanks.start("a", "b", "c");

    blanks.preVote("b");

    assertThat(blanks.network).isEmpty();
  }

  @Test
  void nodeWithDataVetoesAnotherBootstrap() {
    blanks.start("a", "b", "c");
    blanks.preVote("a");
    blanks.deliverAll();
    blanks.restart("a", "a2");
    blanks.see("a2", "b", "c");

    blanks.preVote("a2");
    blanks.deliverAll();

    assertThat(blanks.bootstrapped.keySet()).containsExactly(Given.id("b"), Given.id("c"));
    assertThat(blanks.bootstrapped.values()).containsOnly(initialVoters("a", "b", "c"));
  }

  @Test
  void missedDeclarationIsRetried() {
    blanks.start("a", "b", "c");
    blanks.preVote("a");
    blanks.deliverAllButDeclarationsTo("b", "c");
    assertThat(blanks.bootstrapped.keySet()).containsExactly(Given.id("a"));

    blanks.preVote("c");
    blanks.deliverAll();

    assertThat(blanks.bootstrapped.keySet()).hasSize(3);
    assertThat(blanks.bootstrapped.values()).containsOnly(initialVoters("a", "b", "c"));
  }

  @Test
  void lostBootstrapIsFollowedByAnother() {
    blanks.start("a", "b", "c");
    blanks.preVote("a");
    blanks.deliverAllButDeclarationsTo("a", "b", "c");
    blanks.restart("b", "b2");
    blanks.see("a", "b2", "c");

    blanks.preVote("a");
    blanks.deliverAll();

    assertThat(blanks.bootstrapped.values()).hasSize(3).containsOnly(initialVoters("a", "b2", "c"));
  }

  @Test
  void proposerRetriesItsBallotWhilePromisesAreMissing() {
    blanks.start("a", "b", "c");
    blanks.see("a", "b", "c");
    ShardBootstrap.Reaction first =
        blanks.blank.get(Given.id("a")).prepare(blanks.view, BlankReplicas.EXPECT);

    assertThat(first.next().prepare(blanks.view, BlankReplicas.EXPECT)).isEqualTo(first);
  }

  @Test
  void aBallotIsNeverUsedForTwoSets() {
    blanks.start("a", "b", "c", "d");
    blanks.see("a", "b", "c");
    ShardBootstrap.Reaction first =
        blanks.blank.get(Given.id("a")).prepare(blanks.view, BlankReplicas.EXPECT);
    blanks.see("a", "b", "d");

    ShardBootstrap.Reaction second = first.next().prepare(blanks.view, BlankReplicas.EXPECT);

    assertThat(second.next().attempt().orElseThrow().ballot())
        .isGreaterThan(first.next().attempt().orElseThrow().ballot());
  }

  /**
   * {x, y, z} was declared and only z heard of it; then {w, x, y} took its place, and w and x
   * heard. A node that sees neither w nor x must not revive {x, y, z}.
   */
  @Test
  void supersededBootstrapIsNotRevived() {
    blanks.start("v", "w", "x", "y", "z");
    blanks.see("x", "y", "z");
    blanks.preVote("x");
    blanks.deliverAllButDeclarationsTo("x", "y");
    blanks.see("w", "x", "y");
    blanks.preVote("w"); // outbid
    blanks.deliverAll();
    blanks.preVote("w");
    blanks.deliverAllButDeclarationsTo("y");
    assertThat(blanks.bootstrapped.get(Given.id("w"))).isEqualTo(initialVoters("w", "x", "y"));
    assertThat(blanks.bootstrapped.get(Given.id("x"))).isEqualTo(initialVoters("w", "x", "y"));

    blanks.see("v", "y", "z");
    for (int i = 0; i < 4; i++) {
      blanks.preVote("v");
      blanks.deliverAll();
    }

    assertThat(blanks.bootstrapped.get(Given.id("z"))).isEqualTo(initialVoters("x", "y", "z"));
    assertThat(blanks.bootstrapped).doesNotContainKey(Given.id("y"));
  }

  @Test
  void anIncarnationsDeathCountsAsItsPromise() {
    blanks.start("a", "b", "c");
    blanks.preVote("a");
    blanks.deliverAllButDeclarationsTo("a", "b", "c");
    blanks.restart("a", "a2");
    blanks.restart("b", "b2");
    blanks.see("a2", "b2", "c");

    blanks.preVote("a2");
    blanks.deliverAll();

    assertThat(blanks.bootstrapped.values())
        .hasSize(3)
        .containsOnly(initialVoters("a2", "b2", "c"));
  }

  @Test
  void aLowerBallotIsOutbidAndTheNextOneIsHigher() {
    blanks.start("a", "b", "c");
    blanks.see("b", "c", "a");
    blanks.preVote("a");
    ShardBootstrap a = blanks.blank.get(Given.id("a"));
    ShardBootstrap.Ballot high = new ShardBootstrap.Ballot(7, Given.id("c"));
    ShardBootstrap.Ballot own = a.attempt().orElseThrow().ballot();

    ShardBootstrap outbid =
        a.receive(new ShardBootstrap.Message.Outbid(own, high), blanks.view).next();

    assertThat(outbid.attempt()).isEmpty();
    assertThat(
            outbid
                .prepare(blanks.view, BlankReplicas.EXPECT)
                .next()
                .attempt()
                .orElseThrow()
                .ballot())
        .isGreaterThan(high);
  }

  @Test
  void promiseForAnEarlierBallotDoesNotCount() {
    blanks.start("a", "b", "c", "d");
    blanks.see("a", "b", "c");
    ShardBootstrap first =
        blanks.blank.get(Given.id("a")).prepare(blanks.view, BlankReplicas.EXPECT).next();
    blanks.see("a", "b", "d");
    ShardBootstrap second = first.prepare(blanks.view, BlankReplicas.EXPECT).next();

    var late = new ShardBootstrap.Message.Promise(first.promised(), Given.id("b"), List.of());

    assertThat(second.receive(late, blanks.view))
        .isEqualTo(ShardBootstrap.Reaction.nothing(second));
  }

  /** A restarted node has the same address, but not the promises of its earlier incarnation. */
  @Test
  void declarationForAnEarlierIncarnationCreatesNoReplica() {
    blanks.start("a", "b2", "c");
    var declare =
        new ShardBootstrap.Message.Declare(
            new ShardBootstrap.Ballot(1, Given.id("a")), initialVoters("a", "b", "c"));

    assertThat(blanks.blank.get(Given.id("b2")).receive(declare, blanks.view).declared()).isEmpty();
    assertThat(blanks.blank.get(Given.id("c")).receive(declare, blanks.view).declared())
        .contains(declare.initialVoters());
  }

  @Test
  void lineageIdentifiesTheInitialVoters() {
    assertThat(initialVoters("c", "a", "b").lineage())
        .isEqualTo(initialVoters("a", "b", "c").lineage());
    assertThat(initialVoters("a", "b", "c").lineage())
        .isNotEqualTo(initialVoters("a", "b", "c2").lineage());
    assertThat(initialVoters("a", "b", "c").configuration()).isEqualTo(Given.voters("a", "b", "c"));
  }

  /** Replicas ignore messages of another lineage, so all releases must compute the same one. */
  @Test
  void lineageIsTheSameInEveryRelease() {
    assertThat(initialVoters("a", "b", "c2").lineage()).isEqualTo(0xCDCAB6F0DF5B1AE6L);
  }
}
