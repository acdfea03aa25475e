package dev.memdi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestRateTest {
  private final RequestRate rate = new RequestRate(0, 0);
  private long counted;
  private int seconds;

  private void pass(int time, long perSecond) {
    for (int i = 0; i < time; i++) {
      seconds++;
      counted += perSecond;
      rate.measure(counted, TimeUnit.SECONDS.toNanos(seconds));
    }
  }

  @Test
  void rateIsKnownAfterOneMeasurement() {
    pass(1, 40);

    assertThat(rate.isKnown()).isTrue();
    assertThat(rate.perSecond()).isEqualTo(40);
  }

  @Test
  void rateIsSteadyAfterHalfAMinute() {
    pass(29, 1);
    assertThat(rate.isSteady()).isFalse();

    pass(1, 1);
    assertThat(rate.isSteady()).isTrue();
  }

  @Test
  void shortBurstCountsOnlyInPart() {
    pass(60, 0);
    pass(10, 100);
    assertThat(rate.perSecond()).isLessThan(50);

    pass(50, 100);
    assertThat(rate.perSecond()).isGreaterThan(80);
  }
}
