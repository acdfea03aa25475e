package dev.memdi.raft.core.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.raft.core.Given;
import dev.memdi.raft.core.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A candidate's tally. */
class CampaignTest {
  private static final VoteRequest CANDIDACY = new VoteRequest(Given.id("a"), 4, 2, 7, false);

  private final Campaign poll =
      Campaign.vote(CANDIDACY, true, Given.voters("a", "b", "c", "d", "e"));

  private static Campaign yes(Campaign campaign, String voter) {
    return campaign.supportedBy(Given.id(voter), true, 4, campaign.isPreVote());
  }

  @Test
  void isWonWithAMajorityOfTheVoters() {
    Campaign two = yes(poll, "b");
    assertThat(two.isWon(false)).isFalse();

    Campaign three = yes(two, "c");

    assertThat(three.isWon(false)).isTrue();
    assertThat(three.supporters()).isEqualTo(List.of(Given.id("a"), Given.id("b"), Given.id("c")));
  }

  @Test
  void aVoterCountsOnce() {
    assertThat(yes(yes(poll, "b"), "b").isWon(false)).isFalse();
  }

  @Test
  void strangersCountForNothing() {
    assertThat(yes(yes(poll, "x"), "b2").isWon(false)).isFalse();
  }

  @Test
  void anAnswerCountsOnlyForTheQuestionThatIsAsked() {
    assertThat(poll.supportedBy(Given.id("b"), true, 3, false)).isEqualTo(poll);
    assertThat(poll.supportedBy(Given.id("b"), true, 4, true)).isEqualTo(poll);
    Campaign preVote = Campaign.preVote(CANDIDACY, true, poll.configuration());
    assertThat(preVote.supportedBy(Given.id("b"), true, 4, false)).isEqualTo(preVote);
  }

  @Test
  void preVoteIsNotTakenForAVote() {
    assertThat(Campaign.preVote(CANDIDACY, true, poll.configuration()).isPreVote()).isTrue();
    assertThat(poll.isPreVote()).isFalse();
  }

  @Test
  void voterWithASuspectLogIsCountedSeparately() {
    Campaign three = yes(poll, "b").supportedBy(Given.id("c"), false, 4, false);

    assertThat(three.isWon(false)).isFalse();
    assertThat(three.supporters()).containsExactly(Given.id("a"), Given.id("b"));
    assertThat(three.suspectSupporters()).containsExactly(Given.id("c"));
  }

  @Test
  void isReportedOnce() {
    Campaign won = yes(yes(poll, "b"), "c");

    assertThat(won.concluded().isWon(false)).isFalse();
    assertThat(yes(won.concluded(), "d").isWon(false)).isFalse();
  }

  @Test
  void theOnlyVoterWinsAtOnce() {
    assertThat(Campaign.vote(CANDIDACY, true, Given.voters("a")).isWon(false)).isTrue();
  }
}
