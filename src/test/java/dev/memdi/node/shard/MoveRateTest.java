package dev.memdi.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import dev.memdi.raft.environment.MovePace;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MoveRateTest {
  private static final long CONFIGURED = 64 << 20;

  private long seconds;
  private double load;

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return TimeUnit.SECONDS.toNanos(seconds);
        }

        @Override
        public long epochMillis() {
          return TimeUnit.SECONDS.toMillis(seconds);
        }
      };
  private final MoveRate rate = new MoveRate(clock, () -> CONFIGURED, () -> load);

  private long after(int time, double withLoad) {
    load = withLoad;
    for (int i = 0; i < time; i++) {
      seconds++;
      rate.getAsLong();
    }
    return rate.getAsLong();
  }

  @Test
  void clientsGoFirstWhileTheMachineIsBusy() {
    assertThat(after(60, 0.5)).isEqualTo(CONFIGURED);
    assertThat(after(1, 1)).isEqualTo(CONFIGURED / 2);
    assertThat(after(60, 1)).isEqualTo(CONFIGURED / 16);
    assertThat(after(60, 0.8)).isEqualTo(CONFIGURED);
  }

  @Test
  void eachMoveStartsSlowly() {
    assertThat(after(0, 0.5)).isEqualTo(CONFIGURED / 16);
    assertThat(after(7, 0.5)).isEqualTo(CONFIGURED);
    seconds += 60;
    assertThat(after(0, 0.5)).isEqualTo(CONFIGURED / 16);
  }

  @Test
  void waitingForALargeChunkIsNoRest() {
    MovePace pace = new MovePace(clock, rate);
    int chunks = 0;
    for (; seconds < 100; seconds++) {
      chunks += pace.allows((int) (10 * CONFIGURED)) ? 1 : 0;
    }
    assertThat(chunks).isEqualTo(10);
  }

  @Test
  void anUnknownLoadChangesNothing() {
    assertThat(after(0, -1)).isEqualTo(CONFIGURED);
    assertThat(after(60, -1)).isEqualTo(CONFIGURED);
  }
}
