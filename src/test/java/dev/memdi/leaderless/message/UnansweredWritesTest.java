package dev.memdi.leaderless.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class UnansweredWritesTest {
  private static final int MIB = 1 << 20;

  private final UnansweredWrites unanswered = new UnansweredWrites(16, 3 * MIB);

  @Test
  void partitionsShareTheWindowOfANodeButNotOfOthers() {
    unanswered.sent("a", 0, 2 * MIB);
    assertThat(unanswered.window("a", 0)).isNotPositive();
    assertThat(unanswered.window("a", 1)).isEqualTo(MIB);

    unanswered.sent("a", 1, MIB);
    assertThat(unanswered.window("a", 2)).isZero();
    assertThat(unanswered.window("b", 2)).isEqualTo(MIB);

    unanswered.clear("a", 1);
    assertThat(unanswered.window("a", 2)).isEqualTo(MIB);
    unanswered.retain(Set.of("b"), 0);
    assertThat(unanswered.window("a", 0)).isEqualTo(MIB);
  }
}
