package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.CatalogLog.Content;
import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerMessageTest {
  private static final Address A = new Address("10.0.0.1", 25521);
  private static final Address B = new Address("::1", 2);

  @Test
  void textIsReadAgain() {
    PeerMessage question = new PeerMessage.Question(17, B);
    PeerMessage reply =
        new PeerMessage.Reply(
            17,
            A,
            new Answer(
                Standing.FREE,
                List.of(A, B),
                Duration.ofMillis(5200),
                new FormerCluster(841, 3, Optional.empty()),
                false));

    assertThat(question.text()).isEqualTo("question 17 [::1]:2");
    assertThat(reply.text())
        .isEqualTo("answer 17 10.0.0.1:25521 free 5200 10.0.0.1:25521,[::1]:2 841 3");
    assertThat(PeerMessage.parse(question.text())).contains(question);
    assertThat(PeerMessage.parse(reply.text())).contains(reply);
  }

  @Test
  void logOfTheCatalogIsReadAgain() {
    CatalogLog log =
        CatalogLog.kept(
            new NodeId("b", -1), 2, 7, 841, List.of(new NodeId("a:1", 31), new NodeId("b", -1)));
    CatalogLog none = CatalogLog.without(Content.UNREADABLE, new NodeId("b", 5), 0);

    assertThat(reply(log).text())
        .isEqualTo(
            "answer 17 10.0.0.1:25521 free 5200 10.0.0.1:25521 841 3"
                + " 2/kept/7/841/b#ffffffffffffffff/a:1#1f,b#ffffffffffffffff");
    assertThat(reply(none).text()).endsWith(" 841 3 0/unreadable/0/0/b#5/");
    assertThat(PeerMessage.parse(reply(log).text())).contains(reply(log));
    assertThat(PeerMessage.parse(reply(none).text())).contains(reply(none));
  }

  private static PeerMessage reply(CatalogLog log) {
    FormerCluster former = new FormerCluster(841, 3, Optional.of(log));
    return new PeerMessage.Reply(
        17, A, new Answer(Standing.FREE, List.of(A), Duration.ofMillis(5200), former, false));
  }

  /** A later release may say more, or say it otherwise. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " 0/kept/2/9/b",
        " 0/kept/2/9/b#1/a",
        " x/kept/2/9/b#1/a#1",
        " 0/lent/2/9/b#1/a#1",
        " ? more"
      })
  void unknownWordsAtTheEndArePassedOver(String end) {
    assertThat(PeerMessage.parse("answer 1 a:1 free 5 a:1 841 3" + end))
        .contains(
            new PeerMessage.Reply(
                1,
                new Address("a", 1),
                new Answer(
                    Standing.FREE,
                    List.of(new Address("a", 1)),
                    Duration.ofMillis(5),
                    new FormerCluster(841, 3, Optional.empty()),
                    false)));
  }

  @Test
  void operatorsWordIsReadAgain() {
    for (FormerCluster former :
        List.of(
            FormerCluster.NONE,
            new FormerCluster(
                841, 3, Optional.of(CatalogLog.blank(new NodeId("b", 5), 0, List.of()))))) {
      PeerMessage reply =
          new PeerMessage.Reply(
              1, A, new Answer(Standing.FREE, List.of(A), Duration.ZERO, former, true));

      assertThat(reply.text()).endsWith(" others-lost");
      assertThat(PeerMessage.parse(reply.text())).contains(reply);
    }
  }

  @Test
  void nodeThatReadsItsDiskIsNotFreeForAnyRelease() {
    PeerMessage reply =
        new PeerMessage.Reply(
            1,
            A,
            new Answer(Standing.READING, List.of(A), Duration.ZERO, FormerCluster.NONE, false));

    assertThat(reply.text()).isEqualTo("answer 1 10.0.0.1:25521 reading 0 10.0.0.1:25521 0 0");
    assertThat(PeerMessage.parse(reply.text())).contains(reply);
  }

  @Test
  void nodeWithAnUnknownReasonIsNotFree() {
    assertThat(PeerMessage.parse("answer 1 a:1 remembers 5 a:1 more"))
        .contains(
            new PeerMessage.Reply(
                1,
                new Address("a", 1),
                new Answer(
                    Standing.MEMBER,
                    List.of(new Address("a", 1)),
                    Duration.ofMillis(5),
                    FormerCluster.NONE,
                    false)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "question",
        "question x a:1",
        "question 1 a",
        "question 9999999999 a:1",
        "other 1 a:1",
        "answer 1 a:1",
        "answer 1 a:1 free x a:1"
      })
  void otherTextIsIgnored(String text) {
    assertThat(PeerMessage.parse(text)).isEmpty();
  }
}
