package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.MembershipChange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A replica that may have forgotten what it acknowledged, and its leader. */
class TailRecoveryTest {
  private static final long RUN_ID = 77;
  private static final long NOW = Given.ms(1_000);
  private static final NodeId B = Given.id("b");

  private RaftCore core = suspects(Given.PARAMETERS, "a", "b", "c");
  private StepResult last = new StepResult(core, List.of(), List.of(), List.of());

  /** {@code a}, in term 3, with three entries of terms 1, 1 and 3. */
  private static RaftCore suspects(Parameters parameters, String... voters) {
    Log.Base base = new Log.Base(0, 0, 0, Given.voters(voters));
    DurableState state =
        new DurableState(
            Optional.empty(),
            false,
            3,
            Optional.empty(),
            Given.logOf(base, Given.entries(1, 1, 1, 3)),
            true);
    return RaftCore.recovered(
        Given.id("a"), parameters, SafetyRules.RAFT, state, RUN_ID, NOW - Given.ms(500), 0);
  }

  private void tell(Input input) {
    last = core.step(NOW, input);
    core = last.next();
  }

  private void hear(Message message) {
    tell(new Input.Received(B, message));
  }

  private void beat(long term, long previous, long previousTerm) {
    hear(new Message.Append(term, previous, previousTerm, List.of(), 0, 1, 1, 0));
  }

  private List<Message> sent() {
    return Stream.concat(last.now().stream(), last.afterPersist().stream())
        .filter(Effect.Send.class::isInstance)
        .map(effect -> ((Effect.Send) effect).message())
        .toList();
  }

  // ---- the replica

  @Test
  void voteReportsASuspectLog() {
    VoteRequest voteRequest = new VoteRequest(B, 4, 3, 3, false);

    tell(new Input.ConsiderVote(voteRequest, false));

    assertThat(last.afterPersist())
        .contains(new Effect.Answer(voteRequest, false, true, false, 4, OptionalLong.empty()));
  }

  @Test
  void suspectReplicaCountsOnceItReachesTheCatchUpIndex() {
    beat(3, 3, 3);
    assertThat(sent()).contains(new Message.AskCatchUpIndex(3, RUN_ID));

    hear(new Message.CatchUpIndex(3, RUN_ID, 4));
    beat(3, 3, 3);
    assertThat(sent()).doesNotHaveAnyElementsOfTypes(Message.AskCatchUpIndex.class);
    assertThat(core.logComplete()).isFalse();

    hear(new Message.Append(3, 3, 3, Given.entries(4, 3), 0, 2, 2, 0));
    assertThat(core.logComplete()).isTrue();
  }

  @Test
  void catchUpIndexForAnEarlierRunIsIgnored() {
    beat(3, 3, 3);
    hear(new Message.CatchUpIndex(3, RUN_ID - 1, 1));
    beat(3, 3, 3);

    assertThat(core.logComplete()).isFalse();
    assertThat(sent()).contains(new Message.AskCatchUpIndex(3, RUN_ID));
  }

  @Test
  void aGoalIsGoodForItsTermAlone() {
    beat(3, 3, 3);
    hear(new Message.CatchUpIndex(3, RUN_ID, 3));
    beat(4, 3, 3);

    assertThat(core.logComplete()).isFalse();
    assertThat(sent()).contains(new Message.AskCatchUpIndex(4, RUN_ID));
  }

  @Test
  void catchUpIndexFromANonLeaderIsIgnored() {
    beat(3, 3, 3);
    tell(new Input.Received(Given.id("c"), new Message.CatchUpIndex(3, RUN_ID, 3)));
    beat(3, 3, 3);

    assertThat(core.logComplete()).isFalse();
  }

  @Test
  void suspectReplicaAcceptsNoLeadershipTransfer() {
    beat(3, 3, 3);
    hear(new Message.CampaignNow(3, core.self()));

    assertThat(last.now()).isEmpty();
  }

  // ---- elections

  private boolean isElected(List<NodeId> complete, List<NodeId> suspects) {
    tell(new Input.BeginTerm(3, false));
    tell(new Input.BecomeLeader(4, complete, suspects, 0));
    return core.isLeader();
  }

  private boolean isLossy() {
    return last.now().stream()
        .anyMatch(effect -> effect instanceof Effect.BecameLeader elected && elected.lossy());
  }

  @Test
  void itsOwnVoteIsNotEnoughWithOneOther() {
    assertThat(isElected(List.of(B), List.of())).isFalse();
  }

  @Test
  void suspectReplicaIsElectedByAMajorityOfOthers() {
    assertThat(isElected(List.of(B, Given.id("c")), List.of())).isTrue();
    assertThat(isLossy()).isFalse();
    assertThat(core.logComplete()).isTrue();
  }

  @Test
  void majorityWithSuspectLogsElectsNoLeader() {
    assertThat(isElected(List.of(B), List.of(Given.id("c")))).isFalse();
  }

  @Test
  void unlessALossIsAcceptedAndEverybodyIsHeard() {
    core = suspects(Given.acceptingLoss(Given.PARAMETERS), "a", "b", "c");
    assertThat(isElected(List.of(B), List.of())).isFalse();

    core = suspects(Given.acceptingLoss(Given.PARAMETERS), "a", "b", "c");
    assertThat(isElected(List.of(B), List.of(Given.id("c")))).isTrue();
    assertThat(isLossy()).isTrue();
  }

  @Test
  void completeLogOfOneOfTwoVotersIsInEveryMajority() {
    core = suspects(Given.PARAMETERS, "a", "b");
    assertThat(isElected(List.of(B), List.of())).isTrue();
    assertThat(isLossy()).isFalse();
  }

  @Test
  void aLoneVoterContinuesOnlyIfALossIsAccepted() {
    core = suspects(Given.PARAMETERS, "a");
    assertThat(isElected(List.of(), List.of())).isFalse();

    core = suspects(Given.acceptingLoss(Given.PARAMETERS), "a");
    assertThat(isElected(List.of(), List.of())).isTrue();
    assertThat(isLossy()).isTrue();
  }

  @Test
  void aLossIsNotAcceptedWhileALearnerMayKnowMore() {
    Configuration members = Given.voters("a").with(new MembershipChange.AddLearner(Given.peer(B)));

    assertThat(members.elects(id -> false, Given.id("a")::equals, true)).isFalse();
    assertThat(members.elects(id -> false, id -> true, true)).isTrue();
    assertThat(members.elects(Given.id("a")::equals, Given.id("a")::equals, false)).isTrue();
  }

  // ---- its leader

  @Test
  void leaderSendsItsLastIndexAndIgnoresAnswersOfTheEarlierRun() {
    assertThat(isElected(List.of(B, Given.id("c")), List.of())).isTrue();
    hear(new Message.Appended(4, 4, NOW - 2));
    assertThat(core.commit()).as("not on its own disk").isZero();

    hear(new Message.AskCatchUpIndex(4, 5));
    assertThat(sent()).contains(new Message.CatchUpIndex(4, 5, 4));
    hear(new Message.Appended(4, 4, NOW - 1));
    tell(new Input.Persisted(4, 4, 4));
    assertThat(core.commit()).as("what its earlier life acknowledged").isZero();

    hear(new Message.Appended(4, 4, NOW));
    assertThat(core.commit()).isEqualTo(4);
  }

  @Test
  void leaderStepsDownWhenTheRequestHasALaterTerm() {
    assertThat(isElected(List.of(B, Given.id("c")), List.of())).isTrue();

    hear(new Message.AskCatchUpIndex(5, RUN_ID));

    assertThat(core.isLeader()).isFalse();
    assertThat(core.term()).isEqualTo(5);
    assertThat(sent()).isEmpty();
  }
}
