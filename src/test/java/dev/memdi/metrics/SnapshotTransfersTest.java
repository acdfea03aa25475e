package dev.memdi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import dev.memdi.api.ReplicaCopy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader reports to operators while it sends a snapshot of 5000 bytes. */
class SnapshotTransfersTest {
  private static final int BYTES = 5000;

  private final SnapshotTransfers copies = new SnapshotTransfers(3);
  private final CopyingLeader leader = new CopyingLeader();
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return leader.now;
        }

        @Override
        public long epochMillis() {
          return 0;
        }
      };

  private List<ReplicaCopy> reported() {
    copies.stepped(leader.core, clock);
    return copies.of(leader.core, BYTES, leader.now);
  }

  @Test
  void theShareOfTheChunksThatArrivedAndTheirSpeedAreReported() {
    assertThat(reported()).isEmpty();

    leader.beginToCopy();
    assertThat(reported()).containsExactly(new ReplicaCopy(3, "b", 0, BYTES, 0));

    for (int second = 1; second <= 20; second++) {
      leader.afterASecond(2 * second);
      assertThat(reported())
          .containsExactly(new ReplicaCopy(3, "b", 100L * second, BYTES, 100))
          .allMatch(copy -> copy.percent() == 2 * copy.copied() / 100);
    }
  }

  @Test
  void theSpeedFallsWhenNothingArrives() {
    leader.beginToCopy();
    reported();
    for (int second = 1; second <= 30; second++) {
      leader.afterASecond(Math.min(20, 2 * second));
      reported();
    }

    assertThat(reported()).containsExactly(new ReplicaCopy(3, "b", 1000, BYTES, 0));
  }
}
