package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import org.junit.jupiter.api.Test;

/** Candidates with an old disk, whose node got another replica in the meantime. */
class ReplacedCandidateTest {
  private final Subject leader = Subject.leader("b", "c");
  private final NodeId successor = new NodeId("c", 1L << 40);

  private boolean isReplaced(NodeId candidate, long lastTerm) {
    return leader.core.hasReplaced(new VoteRequest(candidate, lastTerm + 1, lastTerm, 1, false));
  }

  private void committed() {
    leader.persisted();
    leader.acknowledged("b");
  }

  /** It ignores the notices that come with heartbeats, because their term is below its own. */
  @Test
  void removedCandidateOfALaterTermIsDismissedWithoutASuccessor() {
    long term = leader.core.term();
    VoteRequest ahead = new VoteRequest(Given.id("c"), term + 2, term, 1, false);
    assertThat(leader.core.hasReplaced(ahead)).as("a member").isFalse();
    leader.tell(new Input.Change(new MembershipChange.Remove(Given.id("c"), false)));
    assertThat(leader.core.hasReplaced(ahead)).as("not committed").isFalse();
    committed();

    assertThat(leader.core.hasReplaced(ahead)).isTrue();
    assertThat(isReplaced(Given.id("c"), term + 1)).as("known to a later leader").isFalse();
  }

  @Test
  void candidateIsReplacedOnceThatIsCommitted() {
    long term = leader.core.term();
    leader.tell(new Input.Change(new MembershipChange.Remove(Given.id("c"), false)));
    committed();
    assertThat(isReplaced(Given.id("c"), term)).as("its node has no other replica").isFalse();

    leader.tell(new Input.Change(new MembershipChange.AddLearner(new Peer(successor, "c:1"))));
    assertThat(isReplaced(Given.id("c"), term)).as("not committed").isFalse();
    committed();

    assertThat(isReplaced(Given.id("c"), term)).isTrue();
    assertThat(isReplaced(successor, term)).as("a member").isFalse();
    assertThat(isReplaced(Given.id("c"), term + 1)).as("known to a later leader").isFalse();
  }
}
