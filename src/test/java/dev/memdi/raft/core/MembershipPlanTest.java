package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.raft.core.MembershipPlan.Action;
import dev.memdi.raft.core.log.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The leader's next membership change. */
class MembershipPlanTest {
  private static final int REPLICAS = 3;

  private Subject leader = Subject.leader("b", "c");
  private final List<ClusterView.Node> nodes = new ArrayList<>();
  private final SortedSet<NodeId> unwanted = new TreeSet<>();
  private final SortedSet<String> draining = new TreeSet<>();

  private MembershipPlanTest seeing(String... texts) {
    for (String text : texts) {
      see(text, true, false);
    }
    return this;
  }

  private void see(String text, boolean reachable, boolean leaving) {
    NodeId id = Given.id(text);
    nodes.add(ViewNodes.of(id, Given.peer(id).address(), reachable, leaving));
  }

  private Optional<Action> next() {
    return MembershipPlan.next(
        leader.core, leader.now, new ClusterView(nodes), unwanted, draining, REPLICAS);
  }

  /** For long enough that silence tells, only these answer the leader. */
  private void onlyHeard(String... answering) {
    leader.after(200);
    for (String member : answering) {
      leader.acknowledged(member);
    }
  }

  private Optional<NodeId> preferred(int shard) {
    return preferred("", shard);
  }

  private Optional<NodeId> preferred(String lead, int shard) {
    return MembershipPlan.preferredLeader(
        leader.core, leader.now, new ClusterView(nodes), unwanted, lead, shard);
  }

  private Optional<NodeId> successor() {
    return MembershipPlan.successor(
        leader.core, leader.leaderRole(), leader.now, new ClusterView(nodes));
  }

  private static Optional<Action> change(MembershipChange change) {
    return Optional.of(new Action.ChangeMembers(change));
  }

  private static Optional<Action> remove(String text, boolean bar) {
    return change(new MembershipChange.Remove(Given.id(text), bar));
  }

  private static Optional<Action> transferLeadership(String text) {
    return Optional.of(new Action.TransferLeadership(Given.id(text)));
  }

  /** Carries out the change that is planned, with the answers of these. */
  private void carryOut(String... answering) {
    leader.tell(new Input.Change(((Action.ChangeMembers) next().orElseThrow()).change()));
    leader.persisted();
    for (String member : answering) {
      leader.acknowledged(member);
    }
  }

  @Test
  void nothingWhenAllIsWell() {
    assertThat(seeing("a", "b", "c").next()).isEmpty();
  }

  @Test
  void nothingUnlessItLeads() {
    leader = Subject.follower(1);

    assertThat(seeing("a", "d").next()).isEmpty();
  }

  @Test
  void aRestartedNodesOldIncarnationGoesAndTheNewOneLearnsThenVotes() {
    seeing("a", "b", "c2");
    onlyHeard("b");

    assertThat(next()).isEqualTo(remove("c", false));
    carryOut("b");
    assertThat(next()).isEqualTo(change(new MembershipChange.AddLearner(Given.peer("c2"))));
    carryOut("b");
    assertThat(next()).isEmpty();
    leader.acknowledged("c2");
    assertThat(next()).isEqualTo(change(new MembershipChange.Promote(Given.id("c2"))));
  }

  /**
   * Its replica may have the identity of an earlier process than the one that was marked as down.
   */
  @Test
  void unwantedMemberThatLeftTheClusterIsRemoved() {
    seeing("a", "b");
    onlyHeard("b");
    assertThat(next()).as("it may come back").isEmpty();

    unwanted.add(Given.id("c2"));
    assertThat(next()).isEqualTo(remove("c", true));

    seeing("c3");
    assertThat(next()).as("it is back").isEqualTo(remove("c", false));
  }

  @Test
  void absentVoterStaysWhenAnotherNodeIsUnwanted() {
    seeing("a", "b");
    onlyHeard("b");

    unwanted.add(Given.id("d"));

    assertThat(next()).isEmpty();
  }

  @Test
  void memberThatAnswersIsNotReplacedDespiteTheView() {
    seeing("a", "b", "c2");
    onlyHeard("b", "c");

    assertThat(next()).isEmpty();
  }

  @Test
  void aNewLeaderWaitsForAnAnswerBeforeItTakesAMemberForReplaced() {
    seeing("a", "b", "c2");
    leader.after(199);
    leader.acknowledged("b");

    assertThat(next()).isEmpty();
  }

  @Test
  void aLearnerThatLagsBehindIsNotPromoted() {
    leader = Subject.leader("b");
    seeing("a", "b", "c");
    carryOut("b");
    leader.acknowledged("c");
    for (int i = 0; i < 4; i++) {
      leader.propose("x");
    }
    assertThat(next()).isEmpty();

    leader.acknowledged("c", leader.core.log().lastIndex() - 3);

    assertThat(next()).isEqualTo(change(new MembershipChange.Promote(Given.id("c"))));
  }

  @Test
  void aLearnerThatIsSilentIsNotPromoted() {
    leader = Subject.leader("b");
    seeing("a", "b", "c");
    carryOut("b");
    leader.acknowledged("c");
    leader.after(200).acknowledged("b"); // a leader steps down after that
    assertThat(next()).isEmpty();

    leader.acknowledged("c");

    assertThat(next()).isEqualTo(change(new MembershipChange.Promote(Given.id("c"))));
  }

  @Test
  void whomAnOperatorWantsOutGoesAndIsBarred() {
    unwanted.add(Given.id("b"));

    assertThat(seeing("a", "b", "c", "d").next()).isEqualTo(remove("b", true));
    carryOut("c");
    assertThat(next())
        .as("another takes its place")
        .isEqualTo(change(new MembershipChange.AddLearner(Given.peer("d"))));
  }

  @Test
  void unwantedLeaderTransfersItsLeadership() {
    unwanted.add(Given.id("a"));
    leader.propose("x");
    leader.acknowledged("c");

    assertThat(seeing("a", "b", "c").next()).isEqualTo(transferLeadership("c"));
  }

  @Test
  void successorHasTheLongestLogOfTheVotersThatAnswer() {
    seeing("a", "b", "c");
    leader.propose("x");
    leader.acknowledged("b");
    assertThat(successor()).contains(Given.id("b"));

    leader.after(100).acknowledged("c", leader.core.log().lastIndex() - 1);

    assertThat(successor()).as("b has not answered for a lease").contains(Given.id("c"));
  }

  @Test
  void successorHasTheLongestLogIfNoVoterAnswers() {
    seeing("a", "b", "c");
    leader.propose("x");
    leader.acknowledged("c");

    leader.after(100);

    assertThat(successor()).contains(Given.id("c"));
  }

  @Test
  void theLastVoterStaysUntilThereIsAnother() {
    leader = Subject.leader();
    unwanted.add(Given.id("a"));

    assertThat(seeing("a").next()).isEmpty();
    assertThat(seeing("d").next())
        .isEqualTo(change(new MembershipChange.AddLearner(Given.peer("d"))));
  }

  @Test
  void memberStaysIfTheRestCannotCommitWithoutIt() {
    unwanted.add(Given.id("b"));
    seeing("a", "b", "c");
    onlyHeard("b");

    assertThat(next()).isEmpty();
  }

  @Test
  void blockedChangeDoesNotBlockTheOthers() {
    leader.tell(new Input.Change(new MembershipChange.AddLearner(Given.peer("d"))));
    leader.persisted().acknowledged("b");
    leader.acknowledged("d");
    unwanted.add(Given.id("b"));
    seeing("a", "b", "d");
    see("c", false, false);
    onlyHeard("b", "d");

    assertThat(next()).isEqualTo(change(new MembershipChange.Promote(Given.id("d"))));
    carryOut("b", "d");
    assertThat(next()).isEqualTo(remove("b", true));
  }

  @Test
  void aLearnerThatLeftTheClusterMakesRoom() {
    leader = Subject.leader("b");
    seeing("a", "b", "d");
    carryOut("b");
    nodes.removeLast();
    seeing("e");
    onlyHeard("b");

    assertThat(next()).isEqualTo(remove("d", false));
  }

  @Test
  void aVoterThatLeftTheClusterStaysAVoter() {
    assertThat(seeing("a", "b", "d").next()).isEmpty();
  }

  @Test
  void unreachableOrLeavingNodeIsNotAdded() {
    leader = Subject.leader("b");
    seeing("a", "b");
    see("d", false, false);
    see("e", true, true);

    assertThat(next()).isEmpty();
  }

  @Test
  void drainingNodeIsAddedOnlyIfThereIsNoOther() {
    leader = Subject.leader("b");
    draining.add("d");
    seeing("a", "b", "d");
    assertThat(next()).isEqualTo(add("d"));

    seeing("e");
    assertThat(next()).isEqualTo(add("e"));
  }

  private static Optional<Action> add(String text) {
    return change(new MembershipChange.AddLearner(Given.peer(Given.id(text))));
  }

  @Test
  void noMoreMembersThanReplicas() {
    assertThat(seeing("a", "b", "c", "d").next()).isEmpty();
  }

  @Test
  void aBarIsForgottenOnceItsIncarnationIsGone() {
    unwanted.add(Given.id("c"));
    seeing("a", "b", "c");
    carryOut("b");
    assertThat(next()).isEmpty();

    unwanted.clear();
    assertThat(next()).as("it is still there, and barred").isEmpty();
    nodes.removeLast();

    assertThat(next()).isEqualTo(change(new MembershipChange.Unbar(Given.id("c"))));
  }

  @Test
  void aBarStaysWhileTheSameProcessRunsUnlessALaterReplicaOfItIsBarred() {
    leader = Subject.leader("b");
    unwanted.add(Given.id("b"));
    see("a", true, false);
    see("b", true, false);
    leader.tell(new Input.Change(new MembershipChange.AddLearner(Given.peer("c"))));
    leader.persisted().acknowledged("b");
    leader.tell(new Input.Change(new MembershipChange.Remove(Given.id("c"), true)));
    leader.persisted().acknowledged("b");
    unwanted.clear();
    seeing("c2"); // as the next replica of the same process

    assertThat(next()).isEqualTo(change(new MembershipChange.AddLearner(Given.peer("c2"))));
    carryOut("b");
    assertThat(next()).isEmpty();
    leader.tell(new Input.Change(new MembershipChange.Remove(Given.id("c2"), true)));
    leader.persisted().acknowledged("b");

    assertThat(next()).isEqualTo(change(new MembershipChange.Unbar(Given.id("c"))));
    carryOut("b");
    assertThat(next()).isEmpty();
  }

  @Test
  void leadersTakeTurnsByShard() {
    seeing("a", "b", "c");

    assertThat(preferred(0)).as("leads already").isEmpty();
    assertThat(preferred(1)).contains(Given.id("b"));
    assertThat(preferred(5)).contains(Given.id("c"));
  }

  @Test
  void laggingUnreachableOrUnwantedVoterIsNotPreferred() {
    seeing("a", "b");
    assertThat(preferred(2)).as("c is not reached").isEmpty();
    unwanted.add(Given.id("b"));
    assertThat(preferred(1)).as("c again, in place of b").isEmpty();
    unwanted.clear();
    for (int i = 0; i < 4; i++) {
      leader.propose("x");
    }
    assertThat(preferred(1)).as("b lacks what was just written").isEmpty();
  }

  @Test
  void leavingOrSilentVoterIsNotPreferred() {
    seeing("a", "c");
    see("b", true, true);
    assertThat(preferred(1)).as("b is on its way out").isEmpty();
    assertThat(preferred(2)).contains(Given.id("c"));

    leader.after(100);

    assertThat(preferred(2)).isEmpty();
  }

  @Test
  void leaderStaysUntilTheNodeThatShouldLeadHasAReplica() {
    seeing("a", "b", "c", "d");

    assertThat(preferred("b", 2)).contains(Given.id("b"));
    assertThat(preferred("d", 2)).as("c would send d everything again").isEmpty();
  }
}
