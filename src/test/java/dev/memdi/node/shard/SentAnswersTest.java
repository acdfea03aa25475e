package dev.memdi.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Answers;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.Allowance;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.store.DirectDelivery;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class SentAnswersTest {
  private static final int SIZE = 12 << 20;
  private static final long ALLOWANCE = 16 << 20;

  private final ActorRef<Answers> edge = TestInbox.<Answers>create().getRef();
  private long inFlight;
  private final SentAnswers answers =
      new SentAnswers(
          new DirectDelivery(),
          _ -> inFlight,
          new MemoryAccount(
              new MemoryRules(256 << 20, 112 << 20, MemoryRules.NO_CAP), (_, _) -> {}),
          () -> ClusterView.Node.LATEST);

  private void send(long sequence) {
    inFlight += SIZE;
    var answer = new Answers.Answer(Allowance.with(sequence, ALLOWANCE), new Outcome.Unknown(""));
    answers.deliver(edge, new Answers(0, List.of(answer)), SIZE);
  }

  @Test
  void retryIsIgnoredOnlyWhileItsAnswerIsInFlight() {
    send(1);
    assertThat(answers.ignores(edge, 1, ALLOWANCE)).isTrue();
    assertThat(answers.ignores(edge, 2, ALLOWANCE)).isFalse();

    inFlight = 0;
    assertThat(answers.ignores(edge, 1, ALLOWANCE)).isFalse();
  }

  @Test
  void noThirdHugeAnswerIsBuiltButSmallOnesAre() {
    send(1);
    send(2);

    assertThat(answers.ignores(edge, 3, ALLOWANCE)).isTrue();
    assertThat(answers.ignores(edge, 3, 1 << 20)).isFalse();
  }
}
