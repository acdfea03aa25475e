package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class JoiningTest {
  @Test
  void nodeThatHasWaitedForLongStillTriesEveryTwoSeconds() {
    assertThat(Joining.retryInterval(Duration.ofHours(1))).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void nodesThatStartTogetherAskOften() {
    assertThat(Joining.retryInterval(Duration.ofMillis(900))).isEqualTo(Duration.ofMillis(250));
  }
}
