package dev.memdi.raft.core.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
  private static final Duration USUAL = Duration.ofMillis(60);

  @Test
  void everyTermThatEndedWithoutALeaderDoublesIt() {
    ElectionBackoff backoff = ElectionBackoff.FRESH;
    assertThat(backoff.of(USUAL)).isEqualTo(USUAL);
    backoff = backoff.candidateIn(7);
    assertThat(backoff.of(USUAL)).isEqualTo(USUAL);
    backoff = backoff.candidateIn(8);
    assertThat(backoff.of(USUAL)).isEqualTo(USUAL.multipliedBy(2));
    backoff = backoff.candidateIn(10);
    assertThat(backoff.of(USUAL)).isEqualTo(USUAL.multipliedBy(8));
  }

  @Test
  void toAskAgainWhetherOthersWouldVoteIsNoTerm() {
    ElectionBackoff backoff = ElectionBackoff.FRESH.candidateIn(7).candidateIn(7).candidateIn(7);
    assertThat(backoff.of(USUAL)).isEqualTo(USUAL);
  }

  @Test
  void backoffIsBounded() {
    ElectionBackoff backoff = ElectionBackoff.FRESH.candidateIn(1).candidateIn(1_000_000);
    assertThat(backoff.of(USUAL)).isLessThan(Duration.ofSeconds(2));
  }
}
