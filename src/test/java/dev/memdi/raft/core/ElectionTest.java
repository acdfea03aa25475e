package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Payload;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Votes, terms and leadership. */
class ElectionTest {
  private static VoteRequest voteRequest(
      String candidate, long term, long lastTerm, long lastIndex) {
    return new VoteRequest(Given.id(candidate), term, lastTerm, lastIndex, false);
  }

  private static boolean asksForVote(Subject a, VoteRequest voteRequest) {
    a.tell(new Input.ConsiderVote(voteRequest, false));
    return a.granted();
  }

  private static boolean proposals(Subject a, VoteRequest voteRequest) {
    a.tell(new Input.ConsiderVote(voteRequest, true));
    return a.granted();
  }

  private static void beat(Subject a, String leader) {
    a.hear(
        leader,
        new Message.Append(
            a.core.term(),
            a.core.log().lastIndex(),
            a.core.log().lastTerm(),
            List.of(),
            0,
            0,
            1_000,
            0));
  }

  // ---- votes

  @Test
  @Tag("raft-5.2")
  void votesForOneCandidateInATerm() {
    Subject a = Subject.follower(3, 1, 2);

    assertThat(asksForVote(a, voteRequest("b", 4, 2, 2))).isTrue();
    assertThat(asksForVote(a, voteRequest("c", 4, 2, 2))).isFalse();
    assertThat(asksForVote(a, voteRequest("b", 4, 2, 2))).as("repeated").isTrue();
    assertThat(asksForVote(a, voteRequest("c", 5, 2, 2))).as("in the next term").isTrue();
  }

  @Test
  @Tag("raft-5.2")
  void aVoteIsDurableBeforeItIsGiven() {
    Subject a = Subject.follower(3, 1, 2);

    asksForVote(a, voteRequest("b", 4, 2, 2));

    assertThat(a.last.persist())
        .containsExactly(new DurableChange.TermAdvanced(4, Optional.of(Given.id("b"))));
    assertThat(a.last.now()).isEmpty();
    assertThat(a.last.afterPersist()).hasSize(1);
  }

  @Test
  @Tag("raft-5.1")
  void doesNotVoteInAnEarlierTerm() {
    Subject a = Subject.follower(3, 1, 2);

    assertThat(asksForVote(a, voteRequest("b", 2, 2, 9))).isFalse();
    assertThat(a.effect(Effect.Answer.class).term()).isEqualTo(3);
  }

  @Test
  @Tag("raft-5.4.1")
  void votesOnlyForALogAsUpToDateAsItsOwn() {
    assertThat(asksForVote(Subject.follower(3, 1, 2, 2), voteRequest("b", 4, 2, 2)))
        .as("shorter")
        .isFalse();
    assertThat(asksForVote(Subject.follower(3, 1, 2, 2), voteRequest("b", 4, 1, 9)))
        .as("longer, but its last term is earlier")
        .isFalse();
    assertThat(asksForVote(Subject.follower(3, 1, 2, 2), voteRequest("b", 4, 3, 1)))
        .as("shorter, but its last term is later")
        .isTrue();
    assertThat(asksForVote(Subject.follower(3, 1, 2, 2), voteRequest("b", 4, 2, 3)))
        .as("equal")
        .isTrue();
  }

  @Test
  @Tag("raft-5.4.1")
  void aRefusedCandidatesTermIsStillTakenOver() {
    Subject a = Subject.follower(3, 1, 2, 2);

    asksForVote(a, voteRequest("b", 7, 2, 2));

    assertThat(a.core.term()).isEqualTo(7);
    assertThat(a.core.vote()).isEmpty();
  }

  // ---- candidates

  @Test
  @Tag("raft-5.2")
  void aCandidateVotesForItselfInTheNextTerm() {
    Subject a = Subject.follower(3, 1, 2);

    a.tell(new Input.BeginTerm(3, false));

    assertThat(a.last.persist())
        .containsExactly(new DurableChange.TermAdvanced(4, Optional.of(Given.id("a"))));
    assertThat(a.effect(Effect.TermBegun.class).voteRequest()).isEqualTo(voteRequest("a", 4, 2, 2));
    assertThat(a.last.now()).isEmpty();
    assertThat(asksForVote(a, voteRequest("b", 4, 2, 2))).isFalse();
  }

  @Test
  void beginsNoTermIfTheTermChangedSinceThePreVote() {
    Subject a = Subject.follower(3);

    a.tell(new Input.BeginTerm(2, false));

    assertThat(a.core.term()).isEqualTo(3);
  }

  @Test
  @Tag("thesis-4.2.2")
  void nonVoterBeginsNoTerm() {
    Subject d = Subject.blank("d", Given.withLearner(Given.voters("a", "b", "c"), "d"));

    d.tell(new Input.BeginTerm(0, false));

    assertThat(d.last.afterPersist()).isEmpty();
    assertThat(d.core.term()).isZero();
  }

  @Test
  @Tag("thesis-4.2.2")
  void removedVoterCampaignsUntilItsRemovalIsCommitted() {
    Entry removal = new Entry(3, 2, 0, new Payload.Reconfigure(Given.voters("b")));
    Subject a = Subject.follower(3, 1).with(List.of(removal)).withCommit(1);

    a.tell(new Input.BeginTerm(3, false));
    assertThat(a.core.term()).isEqualTo(4);
    a.becomeLeader();
    assertThat(a.core.isLeader()).as("its own vote does not count").isFalse();
    a.becomeLeader("b");
    assertThat(a.core.isLeader()).isTrue();

    Subject removed = Subject.follower(3, 1).with(List.of(removal)).withCommit(2);
    removed.tell(new Input.BeginTerm(3, false));
    assertThat(removed.core.term()).isEqualTo(3);
  }

  @Test
  @Tag("raft-5.2")
  void becomesLeaderWithTheVotesOfAMajority() {
    Subject a = Subject.follower(3);
    a.tell(new Input.BeginTerm(3, false));
    a.becomeLeader();
    assertThat(a.core.isLeader()).as("one of three").isFalse();

    a.becomeLeader("b");

    assertThat(a.core.isLeader()).isTrue();
    assertThat(a.effect(Effect.BecameLeader.class).term()).isEqualTo(4);
    assertThat(a.appends("c")).hasSize(1);
  }

  @Test
  void newLeaderNamesTheEndOfItsLogBeforeTheSkip() {
    Subject a = Subject.follower(3);
    long end = a.core.log().lastIndex();
    a.tell(new Input.BeginTerm(3, false));
    var voters = a.core.configuration().voters().stream().map(Member::id).toList();
    a.tell(new Input.BecomeLeader(4, voters, List.of(), 1L << 50));

    assertThat(a.core.log().lastIndex()).isEqualTo(1L << 50);
    assertThat(a.effect(Effect.BecameLeader.class).lastIndex()).isEqualTo(end);
  }

  @Test
  @Tag("thesis-4.2.1")
  void theVotesOfStrangersAndLearnersElectNobody() {
    Subject a = Subject.blank("a", Given.withLearner(Given.voters("a", "b", "c"), "d"));
    a.tell(new Input.BeginTerm(0, false));

    a.becomeLeader("d", "e", "b2");

    assertThat(a.core.isLeader()).isFalse();
  }

  @Test
  @Tag("raft-5.2")
  void doesNotBecomeLeaderOnceItFollows() {
    Subject a = Subject.follower(3);
    a.tell(new Input.BeginTerm(3, false));
    beat(a, "b");

    a.becomeLeader("b", "c");

    assertThat(a.core.isLeader()).isFalse();
  }

  @Test
  void doesNotBecomeLeaderOfAnotherTerm() {
    Subject a = Subject.follower(3);
    a.tell(new Input.BeginTerm(3, false));

    a.tell(Inputs.becomeLeader(3, Subject.ids("b", "c")));

    assertThat(a.core.isLeader()).isFalse();
  }

  @Test
  @Tag("raft-5.1")
  void aTermThatWasSeenElsewhereIsTakenOver() {
    Subject leader = Subject.leader("b", "c");

    leader.tell(new Input.TermSeen(1));
    assertThat(leader.core.isLeader()).isTrue();
    leader.tell(new Input.TermSeen(8));

    assertThat(leader.core.isLeader()).isFalse();
    assertThat(leader.last.persist())
        .containsExactly(new DurableChange.TermAdvanced(8, Optional.empty()));
  }

  // ---- pre-vote

  @Test
  @Tag("thesis-9.6")
  void preVoteChangesNothing() {
    Subject a = Subject.follower(3, 1, 2);
    RaftCore before = a.core;

    assertThat(proposals(a, voteRequest("b", 9, 2, 2))).isTrue();

    assertThat(a.core).isEqualTo(before);
    assertThat(a.last.persist()).isEmpty();
  }

  @Test
  @Tag("thesis-9.6")
  void preVoteIsAnsweredAsTheVoteWouldBe() {
    Subject a = Subject.follower(3, 1, 2, 2);

    assertThat(proposals(a, voteRequest("b", 4, 2, 2))).as("shorter log").isFalse();
    assertThat(proposals(a, voteRequest("b", 3, 9, 9))).as("not a later term").isFalse();
    assertThat(proposals(a, voteRequest("b", 4, 2, 3))).isTrue();
    asksForVote(a, voteRequest("c", 4, 2, 3));
    assertThat(proposals(a, voteRequest("b", 4, 2, 3))).as("voted already").isFalse();
  }

  // ---- refusal while a leader lives

  @Test
  @Tag("thesis-4.2.3")
  void disregardsCandidatesForALeaseAfterItAnsweredItsLeader() {
    Subject a = Subject.follower(3, 1, 2);
    beat(a, "b");

    a.after(99);
    assertThat(proposals(a, voteRequest("c", 4, 2, 2))).isFalse();
    assertThat(asksForVote(a, voteRequest("c", 9, 2, 2))).isFalse();
    assertThat(a.core.term()).as("not even its term is taken over").isEqualTo(3);

    a.after(1);
    assertThat(proposals(a, voteRequest("c", 4, 2, 2))).isTrue();
    assertThat(asksForVote(a, voteRequest("c", 9, 2, 2))).isTrue();
  }

  /** The leader renews its lease with the answers to chunks too. */
  @Test
  @Tag("thesis-6.4.1")
  void followerThatGetsOnlyChunksRefusesItsVoteForALease() {
    Subject a = Subject.follower(3, 1, 2);
    Log.Base base = new Log.Base(10, 3, 0, Given.voters("a", "b", "c"));
    beat(a, "b");

    for (int chunk = 0; chunk < 3; chunk++) {
      a.hear("b", new Message.SnapshotChunk(3, base, chunk, 4, Bytes.EMPTY, 0, 1_000));
      a.answer("b", Message.SnapshotProgress.class);
      a.after(99);
      assertThat(asksForVote(a, voteRequest("c", 4, 3, 10))).as("after chunk %d", chunk).isFalse();
    }

    a.after(1);
    assertThat(asksForVote(a, voteRequest("c", 4, 3, 10))).isTrue();
  }

  @Test
  @Tag("thesis-6.4.1")
  void doesNotEvenVoteForItselfForALease() {
    Subject a = Subject.follower(3, 1, 2);
    beat(a, "b");

    a.after(99).tell(new Input.BeginTerm(3, false));
    assertThat(a.core.term()).isEqualTo(3);

    a.after(1).tell(new Input.BeginTerm(3, false));
    assertThat(a.core.term()).isEqualTo(4);
  }

  @Test
  @Tag("thesis-4.2.3")
  void aLeaderThatAMajorityAnsweredDisregardsCandidatesToo() {
    Subject leader = Subject.leader("b", "c");

    assertThat(asksForVote(leader, voteRequest("c", 9, 9, 9))).isFalse();
    assertThat(leader.core.isLeader()).isTrue();

    leader.after(100);
    assertThat(asksForVote(leader, voteRequest("c", 9, 9, 9))).isTrue();
    assertThat(leader.core.isLeader()).isFalse();
  }

  @Test
  @Tag("thesis-3.10")
  void transferCandidateIsConsideredAtOnce() {
    Subject a = Subject.follower(3, 1, 2);
    beat(a, "b");

    assertThat(asksForVote(a, new VoteRequest(Given.id("c"), 4, 2, 2, true))).isTrue();
  }

  // ---- check-quorum

  @Test
  @Tag("thesis-6.2")
  void leaderStepsDownWhenMajorityIsSilent() {
    Subject leader = Subject.leader("b", "c", "d", "e");

    leader.after(399).acknowledged("b");
    leader.tell(new Input.Heartbeat());
    assertThat(leader.core.isLeader()).isTrue();

    leader.after(1).acknowledged("b");
    leader.tell(new Input.Heartbeat());
    assertThat(leader.core.isLeader()).as("only b and itself are left").isFalse();
    assertThat(leader.effect(Effect.SteppedDown.class))
        .isEqualTo(new Effect.SteppedDown(1, Effect.SteppedDown.Cause.NO_MAJORITY));
    assertThat(leader.effects(Effect.Send.class)).isEmpty();
  }

  @Test
  @Tag("thesis-6.2")
  void learnersDoNotCountForCheckQuorum() {
    Subject a = Subject.blank("a", Given.withLearner(Given.voters("a", "b"), "d")).elected("b");

    a.after(400).acknowledged("d");
    a.tell(new Input.Heartbeat());

    assertThat(a.core.isLeader()).isFalse();
  }

  @Test
  @Tag("thesis-6.2")
  void singleVoterStaysLeader() {
    Subject a = Subject.blank("a", Given.voters("a")).elected();

    a.after(10_000).tell(new Input.Heartbeat());

    assertThat(a.core.isLeader()).isTrue();
  }

  // ---- restart

  @Test
  @Tag("thesis-3.8")
  void restartedReplicaKeepsItsTermAndVote() {
    Subject a = Subject.follower(1, 1);
    a.core =
        RaftCore.recovered(
            a.core.self(),
            a.core.parameters(),
            a.core.rules(),
            new DurableState(
                Optional.empty(), false, 4, Optional.of(Given.id("b")), a.core.log(), false),
            1,
            a.now,
            0);
    a.after(100);

    assertThat(asksForVote(a, voteRequest("c", 4, 1, 1))).isFalse();
    assertThat(asksForVote(a, voteRequest("b", 4, 1, 1))).isTrue();
    assertThat(a.core.log().lastIndex()).isEqualTo(1);
  }

  @Test
  @Tag("thesis-6.4.1")
  void restartedReplicaRefusesItsVoteForALease() {
    Subject a = Subject.follower(4, 1);
    a.core =
        RaftCore.recovered(
            a.core.self(),
            a.core.parameters(),
            a.core.rules(),
            new DurableState(Optional.empty(), false, 4, Optional.empty(), a.core.log(), false),
            1,
            a.now,
            0);

    a.after(99);
    assertThat(asksForVote(a, voteRequest("b", 5, 1, 1))).isFalse();
    a.after(1);
    assertThat(asksForVote(a, voteRequest("b", 5, 1, 1))).isTrue();
  }
}
