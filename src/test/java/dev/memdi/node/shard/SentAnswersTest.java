package dev.memdi.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.codec.Allowance;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.memory.Use;
import org.junit.jupiter.api.Test;

class SentAnswersTest {
  private final MemoryAccount account =
      new MemoryAccount(new MemoryRules(256 << 20, 112 << 20, MemoryRules.NO_CAP), (_, _) -> {});

  @Test
  void onlyAnswersThatTakeTurnsAtTheirEdgeAreHuge() {
    assertThat(SentAnswers.isHuge(16 << 20, account)).isTrue();
    assertThat(SentAnswers.isHuge(4 << 20, account)).isFalse();
    assertThat(SentAnswers.isHuge(Allowance.ANY, account)).isFalse();
  }

  @Test
  void hugeAnswerWaitsForAnotherOneAndForAHugeScript() {
    assertThat(SentAnswers.lacksMemory(4 << 20, account)).isFalse();
    assertThat(SentAnswers.lacksMemory(16 << 20, account)).isTrue();

    account.reserve(Use.SCRIPTS).set(60 << 20);
    assertThat(SentAnswers.lacksMemory(0, account)).isTrue();
  }
}
