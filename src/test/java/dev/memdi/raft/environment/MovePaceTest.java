package dev.memdi.raft.environment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MovePaceTest {
  private static final int CHUNK = 128 << 10;
  private static final long RATE = 8 << 20;

  private long millis;
  private long rate = RATE;

  private final MovePace pace =
      new MovePace(
          new Clock() {
            @Override
            public long nanos() {
              return TimeUnit.MILLISECONDS.toNanos(millis);
            }

            @Override
            public long epochMillis() {
              return millis;
            }
          },
          () -> rate);

  /** Sends as much as is allowed for that time. */
  private long sentWithin(long duration) {
    long sent = 0;
    for (long end = millis + duration; millis < end; millis++) {
      while (pace.allows(CHUNK)) {
        sent += CHUNK;
      }
    }
    return sent;
  }

  @Test
  void inTheLongRunNoMoreIsSentThanTheRate() {
    assertThat(sentWithin(60_000)).isBetween(60 * RATE, 61 * RATE);
  }

  @Test
  void anotherRateHoldsAtOnce() {
    sentWithin(10_000);
    rate = 2 * RATE;

    assertThat(sentWithin(60_000)).isBetween(120 * RATE, 122 * RATE);
  }

  @Test
  void aPauseIsNotMadeUpFor() {
    sentWithin(10_000);
    millis += 3_600_000;

    assertThat(sentWithin(1_000)).isLessThan(2 * RATE);
  }
}
