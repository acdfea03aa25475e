package dev.memdi.node.startup;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WarmUpPaceTest {
  private final WarmUpPace pace = new WarmUpPace();

  @Test
  void trainingRunsOnlyWhileCpuTimeIsSpare() {
    assertThat(pace.allows(ofSeconds(1), 0.9, true, 0)).isFalse();

    assertThat(pace.allows(ofSeconds(3), 0.5, true, 0)).isTrue();
  }

  @Test
  void otherNodesBeginAfterThePrimaryAndGainNothingFromTheirClients() {
    assertThat(pace.allows(ofSeconds(1), 0, false, 0)).isFalse();
    assertThat(pace.allows(WarmUpPace.HEAD_START, 0, false, WarmUpPace.COMMANDS)).isTrue();
    assertThat(pace.isOver()).isFalse();
  }

  @Test
  void clientsOfThePrimaryReplaceTheTraining() {
    assertThat(pace.allows(ofSeconds(1), 0, true, 3000)).isFalse();
    assertThat(pace.allows(ofSeconds(2), 0, true, 3010)).isTrue();
    pace.trained(WarmUpPace.COMMANDS - 3011, ofSeconds(1));
    assertThat(pace.isWarm()).isFalse();
    pace.trained(1, ofSeconds(1));
    assertThat(pace.isWarm()).isTrue();
  }

  @Test
  void trainingEndsOnASlowMachine() {
    pace.trained(1, WarmUpPace.MAX_TRAINING);
    assertThat(pace.isOver()).isTrue();
  }

  @Test
  void nodeWithoutSpareTimeGivesUpAndStaysCold() {
    assertThat(pace.allows(WarmUpPace.MAX_AGE, 1, false, 0)).isFalse();
    assertThat(pace.isOver()).isTrue();
    assertThat(pace.isWarm()).isFalse();
  }
}
