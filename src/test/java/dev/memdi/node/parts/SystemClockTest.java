package dev.memdi.node.parts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SystemClockTest {
  private long monotonic = TimeUnit.DAYS.toNanos(3);
  private long wall = TimeUnit.DAYS.toNanos(20_000);
  private final SystemClock clock =
      new SystemClock(() -> monotonic, () -> wall / 1_000_000, () -> wall / 1_000);

  private void pass(long monotonicMillis, long wallMillis) {
    monotonic += TimeUnit.MILLISECONDS.toNanos(monotonicMillis);
    wall += TimeUnit.MILLISECONDS.toNanos(wallMillis);
  }

  @Test
  void aSuspendedMachineIsNoticed() {
    assertThat(clock.nanos()).isEqualTo(monotonic);
    pass(1, 60_001);
    assertThat(clock.nanos()).isEqualTo(monotonic);
    assertThat(clock.resumedAt()).isEqualTo(monotonic);

    long resumed = monotonic;
    pass(500, 500);
    assertThat(clock.nanos()).isEqualTo(monotonic);
    assertThat(clock.resumedAt()).isEqualTo(resumed);
  }

  @Test
  void clocksThatRunAlikeOrAreSlewedTellOfNoPause() {
    for (int i = 0; i < 10_000; i++) {
      monotonic += 99_950_000; // the wall clock gains 500 millionths
      wall += 100_000_000;
      assertThat(clock.nanos()).isEqualTo(monotonic);
    }
    assertThat(clock.resumedAt()).isEqualTo(Long.MIN_VALUE);
  }

  @Test
  void aPauseIsNoticedAfterTheWallClockWasSetBack() {
    pass(10, -3_600_000);
    assertThat(clock.nanos()).isEqualTo(monotonic);
    assertThat(clock.resumedAt()).isEqualTo(Long.MIN_VALUE);
    pass(10, 5_000);
    assertThat(clock.nanos()).isEqualTo(monotonic);
    assertThat(clock.resumedAt()).isEqualTo(monotonic);
  }

  @Test
  void aThreadThatIsBlockedBetweenTheTwoClocksTellsOfNoPause() {
    boolean[] stalled = new boolean[1];
    SystemClock slow =
        new SystemClock(
            () -> monotonic,
            () -> {
              if (stalled[0]) {
                pass(50, 50);
              }
              return wall / 1_000_000;
            },
            () -> wall / 1_000);
    stalled[0] = true;
    assertThat(slow.nanos()).isLessThan(monotonic);
    stalled[0] = false;
    assertThat(slow.nanos()).isEqualTo(monotonic);

    assertThat(slow.resumedAt()).isEqualTo(Long.MIN_VALUE);
  }
}
