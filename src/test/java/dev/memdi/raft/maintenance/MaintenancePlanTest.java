package dev.memdi.raft.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.ViewNodes;
import dev.memdi.cluster.LeaderPreference;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.Settings;
import dev.memdi.raft.Stage;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Inputs;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ReplicaView;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader of two voters plans transfers and membership changes. */
class MaintenancePlanTest {
  private static final ClusterSettings SETTINGS = Settings.from(ConfigFactory.empty()).cluster();
  private static final long LONG_ENOUGH = SETTINGS.rebalanceAfter().toNanos() + 1;

  private static final long LEASE = 1_000_000_000;
  private static final Parameters PARAMETERS =
      new Parameters(LEASE, 0.1, true, 2 * LEASE, 2 * LEASE, 400, 800, 2, 3, false, false);

  private static final Peer SPARE = new Peer(new NodeId("spare", 7), "spare:1");

  /** By their names' order it is the other's turn to lead this one. */
  private static final int SHARD = 1;

  private static final Optional<Input> TO_OTHER = Optional.of(new Input.Transfer(Stage.OTHER.id()));

  private final MaintenancePlan maintenance =
      new MaintenancePlan(() -> SETTINGS, Durability.MEMORY, SHARD, Stage.SELF.id(), _ -> false);
  private long now;
  private RaftCore core =
      RaftCore.blank(
          Stage.SELF.id(),
          PARAMETERS,
          SafetyRules.RAFT,
          Configuration.of(List.of(new Member(Stage.SELF, true), new Member(Stage.OTHER, true))),
          0,
          0);

  @BeforeEach
  void seeBoth() {
    maintenance.viewChanged(
        new ClusterView(List.of(seen(Stage.SELF), seen(Stage.OTHER))),
        new TreeSet<>(),
        Seats.ANYWHERE,
        0);
  }

  private static ClusterView.Node seen(Peer peer) {
    return ViewNodes.of(peer.id(), peer.address(), true, false);
  }

  /** The cluster has a third node, and operators have removed {@code unwanted}. */
  private Optional<Input> change(NodeId unwanted, String... assignment) {
    maintenance.viewChanged(
        new ClusterView(List.of(seen(Stage.SELF), seen(Stage.OTHER), seen(SPARE))),
        new TreeSet<>(List.of(unwanted)),
        new Seats(new TreeSet<>(List.of(assignment))),
        now);
    lead();
    return maintenance.change(core, now);
  }

  /** The catalog's shard never forgets which nodes were removed. */
  @Test
  void assignmentAppliesAlthoughANodeWasRemovedLongAgo() {
    NodeId gone = new NodeId("gone", 1);
    String self = Stage.SELF.id().name();
    String other = Stage.OTHER.id().name();

    assertThat(change(gone, self, other)).isEmpty();
    assertThat(change(new NodeId(SPARE.id().name(), 1), self, other)).isEmpty();
    assertThat(change(gone, self, SPARE.id().name()))
        .contains(new Input.Change(new MembershipChange.AddLearner(SPARE)));
  }

  @Test
  void assignedNodeThatIsBeingRemovedGetsNoReplica() {
    assertThat(change(SPARE.id(), Stage.SELF.id().name(), SPARE.id().name())).isEmpty();
  }

  /** An operator removes an assigned node, so any other may get the replica. */
  @Test
  void drainingNodeGetsNoReplicaIfAnotherNodeCanTakeIt() {
    Peer empty = new Peer(new NodeId("a-drained", 7), "a-drained:1");
    maintenance.viewChanged(
        new ClusterView(List.of(seen(empty), seen(Stage.SELF), seen(Stage.OTHER), seen(SPARE))),
        new TreeSet<>(List.of(new NodeId("gone", 1))),
        new Seats(new TreeSet<>(List.of("gone", Stage.SELF.id().name())))
            .withDraining(new TreeSet<>(List.of(empty.id().name()))),
        now);
    lead();

    assertThat(maintenance.change(core, now))
        .contains(new Input.Change(new MembershipChange.AddLearner(SPARE)));
  }

  private void step(Input input) {
    StepResult step = core.step(now, input);
    core = step.next();
  }

  /** Is elected in the next term; the other has all that there is. */
  private void lead() {
    step(new Input.BeginTerm(core.term(), false));
    win();
  }

  private void win() {
    long term = core.term();
    step(Inputs.becomeLeader(term, List.of(Stage.OTHER.id())));
    step(new Input.Persisted(core.log().lastIndex(), term, term));
    otherAnswers();
    assertThat(core.isLeader()).isTrue();
  }

  private void otherAnswers() {
    step(
        new Input.Received(
            Stage.OTHER.id(), new Message.Appended(core.term(), core.log().lastIndex(), now)));
  }

  /** The planned transfer now, and after a long time. */
  private Optional<Input> inTheLongRun() {
    Optional<Input> atFirst = maintenance.transfer(core, now);
    now += LONG_ENOUGH;
    otherAnswers();
    return atFirst.or(() -> maintenance.transfer(core, now));
  }

  @Test
  void leadershipGoesToTheNodeInTurn() {
    lead();

    assertThat(maintenance.transfer(core, now)).isEmpty();
    assertThat(inTheLongRun()).isEqualTo(TO_OTHER);
  }

  private void gathersAt(String primary) {
    maintenance.prefer(new LeaderPreference(true, primary, List.of()), now);
  }

  @Test
  void onlyTheFirstTransferToANewPrimaryNeedsNoPause() {
    lead();
    otherAnswers();
    gathersAt(Stage.OTHER.id().name());
    assertThat(maintenance.transfer(core, now)).isEqualTo(TO_OTHER);

    assertThat(maintenance.transfer(core, now)).isEmpty();
    assertThat(inTheLongRun()).isEqualTo(TO_OTHER);
  }

  @Test
  void leaderStaysOnThePrimaryAndWhileThereIsNoneYet() {
    lead();
    gathersAt("");
    assertThat(inTheLongRun()).isEmpty();
    gathersAt(Stage.SELF.id().name());
    assertThat(inTheLongRun()).isEmpty();
    gathersAt(SPARE.id().name());
    assertThat(inTheLongRun()).as("that one has no replica").isEqualTo(TO_OTHER);
  }

  @Test
  void deputyLeadsInPlaceOfTheAssignedLeader() {
    lead();
    gathersAt(SPARE.id().name());

    otherIsAssignedToLead();
    assertThat(inTheLongRun()).as("this node is the deputy").isEmpty();
  }

  private void otherIsAssignedToLead() {
    String other = Stage.OTHER.id().name();
    maintenance.viewChanged(
        new ClusterView(List.of(seen(Stage.SELF), seen(Stage.OTHER), seen(SPARE))),
        new TreeSet<>(),
        new Seats(new TreeSet<>(List.of(Stage.SELF.id().name(), other)), other),
        now);
  }

  @Test
  void operatorsChoiceWinsOverThePrimary() {
    lead();
    maintenance.choose(core, Stage.SELF.id());
    gathersAt(Stage.OTHER.id().name());

    assertThat(inTheLongRun()).isEmpty();
  }

  @Test
  void newTermWaitsAnewBeforeATransfer() {
    lead();
    assertThat(maintenance.transfer(core, now)).isEmpty();

    step(new Input.TermSeen(7));
    now += LONG_ENOUGH;
    lead();

    assertThat(maintenance.transfer(core, now)).isEmpty();
    assertThat(inTheLongRun()).isEqualTo(TO_OTHER);
  }

  @Test
  void leadershipThatComesBackSoonStaysForLonger() {
    lead();
    assertThat(inTheLongRun()).isEqualTo(TO_OTHER);

    step(new Input.TermSeen(7));
    lead();
    assertThat(inTheLongRun()).isEmpty();
    assertThat(inTheLongRun()).isEqualTo(TO_OTHER);

    now += Duration.ofMinutes(5).toNanos();
    step(new Input.TermSeen(11));
    lead();
    assertThat(inTheLongRun()).as("that was long ago").isEqualTo(TO_OTHER);
  }

  @Test
  void operatorsChoiceStaysWhetherItArrivesBeforeOrAfterTheElection() {
    assertThat(maintenance.choose(core, Stage.SELF.id())).isEmpty();
    lead();
    assertThat(inTheLongRun()).isEmpty();

    step(new Input.TermSeen(7));
    lead();
    assertThat(maintenance.choose(core, Stage.SELF.id())).isEmpty();
    assertThat(inTheLongRun()).isEmpty();
  }

  @Test
  void operatorsChoiceStaysIfItArrivesDuringTheElection() {
    step(new Input.BeginTerm(core.term(), true));
    assertThat(maintenance.choose(core, Stage.SELF.id())).isEmpty();
    win();

    assertThat(inTheLongRun()).isEmpty();
  }

  @Test
  void anElectionThatNobodyAskedForEndsTheChoice() {
    maintenance.choose(core, Stage.SELF.id());
    lead();

    step(new Input.TermSeen(7));
    lead();

    assertThat(inTheLongRun()).isEqualTo(TO_OTHER);
  }

  @Test
  void viewIsRebuiltOnlyAfterAChange() {
    lead();
    ReplicaView built = maintenance.replicas(core);
    otherAnswers();
    assertThat(maintenance.replicas(core)).isSameAs(built);

    step(new Input.Change(new MembershipChange.AddLearner(Stage.THIRD)));
    ReplicaView withThird = maintenance.replicas(core);
    assertThat(withThird).as("members").isNotSameAs(built);

    maintenance.blankSeen(Stage.THIRD.id());
    ReplicaView withReport = maintenance.replicas(core);
    assertThat(withReport).as("a report").isNotSameAs(withThird);
    maintenance.blankSeen(Stage.THIRD.id());
    assertThat(maintenance.replicas(core)).as("the same report").isSameAs(withReport);

    seeBoth();
    assertThat(maintenance.replicas(core)).as("nodes").isNotSameAs(withReport);
  }

  @Test
  void leaderTransfersToTheChosenNode() {
    NodeId other = Stage.OTHER.id();
    assertThat(maintenance.choose(core, other)).isEmpty();

    lead();

    assertThat(maintenance.choose(core, other)).isEqualTo(TO_OTHER);
  }
}
