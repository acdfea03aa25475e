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
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The leader's next change if its shard has a replica assignment. */
class AssignedMembershipTest {
  private Subject leader = Subject.leader("b", "c");
  private final List<ClusterView.Node> nodes = new ArrayList<>();

  private AssignedMembershipTest seeing(String... texts) {
    nodes.clear();
    see(true, texts);
    return this;
  }

  private AssignedMembershipTest butNotReaching(String text) {
    nodes.removeIf(node -> node.id().equals(Given.id(text)));
    see(false, text);
    return this;
  }

  private void see(boolean reachable, String... texts) {
    for (String text : texts) {
      NodeId id = Given.id(text);
      nodes.add(ViewNodes.of(id, Given.peer(id).address(), reachable, false));
    }
  }

  private Optional<Action> next(String... assigned) {
    TreeSet<String> names = new TreeSet<>(List.of(assigned));
    return MembershipPlan.next(leader.core, leader.now, new ClusterView(nodes), names);
  }

  private void carryOut(Optional<Action> action, String... answering) {
    leader.tell(new Input.Change(((Action.ChangeMembers) action.orElseThrow()).change()));
    leader.persisted();
    hear(answering);
  }

  private void hear(String... answering) {
    for (String member : answering) {
      leader.acknowledged(member);
    }
  }

  private static Optional<Action> change(MembershipChange change) {
    return Optional.of(new Action.ChangeMembers(change));
  }

  private static Optional<Action> add(String text) {
    return change(new MembershipChange.AddLearner(Given.peer(text)));
  }

  private static Optional<Action> promote(String text) {
    return change(new MembershipChange.Promote(Given.id(text)));
  }

  private static Optional<Action> remove(String text) {
    return change(new MembershipChange.Remove(Given.id(text), true));
  }

  @Test
  void nothingChangesWhenEveryAssignedNodeIsAVoter() {
    assertThat(seeing("a", "b", "c", "d").next("a", "b", "c")).isEmpty();
  }

  @Test
  void livingVoterGoesLast() {
    seeing("a", "b", "c", "d");

    assertThat(next("a", "b", "d")).isEqualTo(add("d"));
    carryOut(next("a", "b", "d"), "b", "c");
    assertThat(next("a", "b", "d")).as("d has no data yet").isEmpty();
    hear("d");
    assertThat(next("a", "b", "d")).isEqualTo(promote("d"));
    carryOut(next("a", "b", "d"), "b", "c", "d");
    assertThat(next("a", "b", "d")).isEqualTo(remove("c"));
    carryOut(next("a", "b", "d"), "b", "d");
    assertThat(next("a", "b", "d")).isEmpty();
  }

  @Test
  void livingVoterStaysWhileANewOneIsSilent() {
    seeing("a", "b", "c", "d");
    carryOut(next("a", "b", "d"), "b", "c", "d");
    carryOut(next("a", "b", "d"), "b", "c", "d");
    leader.after(150);
    hear("b", "c");

    assertThat(next("a", "b", "d")).isEmpty();
  }

  @Test
  void slowVoterStaysUntilTheNewOneVotes() {
    seeing("a", "b", "c", "d");
    leader.after(200);
    hear("b");
    carryOut(next("a", "b", "d"), "b", "d");
    assertThat(next("a", "b", "d")).as("c is silent, but the cluster reaches it").isEmpty();

    hear("c");
    assertThat(next("a", "b", "d")).isEqualTo(promote("d"));
  }

  @Test
  void reachableVoterThatIsSilentForLongGoes() {
    seeing("a", "b", "c", "d");
    leader.after(200);
    hear("b");
    carryOut(next("a", "b", "d"), "b", "d");
    leader.after(5_700);
    hear("b", "d");
    assertThat(next("a", "b", "d")).isEmpty();

    leader.after(100);
    hear("b", "d");
    assertThat(next("a", "b", "d")).isEqualTo(remove("c"));
  }

  @Test
  void deadVoterGoesOnceTheLearnerHasCaughtUp() {
    seeing("a", "b", "c", "d").butNotReaching("c");
    leader.after(200);
    hear("b");

    carryOut(next("a", "b", "d"), "b");
    assertThat(next("a", "b", "d")).as("d has no data yet").isEmpty();
    hear("d");
    assertThat(next("a", "b", "d")).isEqualTo(remove("c"));
    carryOut(next("a", "b", "d"), "b", "d");
    assertThat(next("a", "b", "d")).isEqualTo(promote("d"));
  }

  @Test
  void fourthVoterWaitsUntilAllThreeAnswer() {
    seeing("a", "b", "c", "d");
    carryOut(next("a", "b", "c", "d"), "b", "c", "d");
    leader.after(150);
    hear("b", "d");
    assertThat(next("a", "b", "c", "d")).as("c has not answered").isEmpty();

    hear("c");

    assertThat(next("a", "b", "c", "d")).isEqualTo(promote("d"));
  }

  @Test
  void silentLearnerDoesNotBlockTheNextAssignedNode() {
    seeing("a", "b", "c", "d", "e");
    carryOut(next("a", "b", "c", "d", "e"), "b", "c");
    assertThat(next("a", "b", "c", "d", "e")).as("d is being copied to").isEmpty();

    leader.after(200);
    hear("b", "c");

    assertThat(next("a", "b", "c", "d", "e")).isEqualTo(add("e"));
  }

  @Test
  void twoLearnersBecomeVotersAlthoughAVoterIsDead() {
    seeing("a", "b", "c", "d", "e");
    String[] assigned = {"a", "b", "c", "d", "e"};
    leader.after(200);
    hear("b");
    carryOut(next(assigned), "b", "d");

    assertThat(next(assigned)).as("four voters, one of them dead, are no gain").isEqualTo(add("e"));
    carryOut(next(assigned), "b", "d");
    assertThat(next(assigned)).as("e has no data yet").isEmpty();
    hear("e");
    assertThat(next(assigned)).isEqualTo(promote("d"));
    carryOut(next(assigned), "b", "d", "e");
    assertThat(next(assigned)).isEqualTo(promote("e"));
  }

  @Test
  void unassignedLearnerMakesRoomForTheNextOne() {
    seeing("a", "b", "c", "d", "e");
    carryOut(next("a", "b", "d"), "b", "c");

    assertThat(next("a", "b", "e")).isEqualTo(remove("d"));
    carryOut(next("a", "b", "e"), "b", "c");
    assertThat(next("a", "b", "e")).isEqualTo(add("e"));
  }

  @Test
  void unassignedLeaderTransfersToAnAssignedVoter() {
    leader = Subject.leader("b", "c", "d");
    seeing("a", "b", "c", "d");

    assertThat(next("c", "d"))
        .get()
        .isInstanceOfSatisfying(
            Action.TransferLeadership.class,
            transfer -> assertThat(transfer.target().name()).isIn("c", "d"));
  }

  @Test
  void restartedNodeStaysAssigned() {
    seeing("a", "b", "c2");
    leader.after(200);
    hear("b");

    assertThat(next("a", "b", "c"))
        .isEqualTo(change(new MembershipChange.Remove(Given.id("c"), false)));
    carryOut(next("a", "b", "c"), "b");
    assertThat(next("a", "b", "c")).isEqualTo(add("c2"));
  }

  @Test
  void removedReplicaIsNotAddedUntilItsNodeIsBlank() {
    seeing("a", "b", "c", "d");
    leader = Subject.leader("b", "c", "d");
    carryOut(next("a", "b", "c"), "b", "c");

    assertThat(next("a", "b", "c", "d")).as("the node still shows the removed replica").isEmpty();
    seeing("a", "b", "c", "d2");
    assertThat(next("a", "b", "c", "d")).isEqualTo(add("d2"));
  }

  @Test
  void barIsForgottenOnceTheNodeHasLeft() {
    leader = Subject.leader("b", "c", "d");
    seeing("a", "b", "c", "d");
    carryOut(next("a", "b", "c"), "b", "c");
    assertThat(next("a", "b", "c")).isEmpty();

    seeing("a", "b", "c");

    assertThat(next("a", "b", "c")).isEqualTo(change(new MembershipChange.Unbar(Given.id("d"))));
  }

  @Test
  void followerChangesNothing() {
    leader = Subject.follower(1);

    assertThat(seeing("a", "d").next("a", "d")).isEmpty();
  }
}
