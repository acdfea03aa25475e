package dev.memdi.raft.core.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderWaitTest {
  private static final long USUAL = 10;
  private static final Peer A = peer("a");
  private static final Peer B = peer("b");
  private static final Peer C = peer("c");
  private static final Configuration ALL =
      Configuration.of(List.of(Member.voter(A), Member.voter(B), Member.voter(C)));

  private static Peer peer(String name) {
    return new Peer(new NodeId(name, 1), name + ":1");
  }

  @Test
  void aWaitIsLongWhenItTakesMoreThanUsualSinceTheFirstQuestion() {
    LeaderWait wait = LeaderWait.NONE.asking(100).asking(108);

    assertThat(wait.isLong(110, USUAL)).isFalse();
    assertThat(wait.isLong(111, USUAL)).isTrue();
    assertThat(LeaderWait.NONE.isLong(111, USUAL)).isFalse();
  }

  @Test
  void theReasonNamesTheVotersThatDoNotAnswerAnyMore() {
    LeaderWait wait =
        LeaderWait.NONE.asking(100).of(ALL).answeredBy(B.id(), 101).answeredBy(C.id(), 118);

    assertThat(wait.reason(A.id(), 120, USUAL)).isEqualTo("no answer from b");
    assertThat(wait.reason(A.id(), 130, USUAL)).isEqualTo("no answer from b, c");
  }

  @Test
  void theReasonIsAnotherWhereAllVotersAnswer() {
    LeaderWait wait =
        LeaderWait.NONE.asking(100).of(ALL).answeredBy(B.id(), 118).answeredBy(C.id(), 118);

    assertThat(wait.reason(A.id(), 120, USUAL))
        .isEqualTo("all voters answer, but none gets a majority");
    assertThat(LeaderWait.NONE.reason(A.id(), 120, USUAL))
        .isEqualTo("it does not know the other members");
  }
}
