package dev.memdi.durable.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PaceTest {
  private long requests = 1000;
  private long journal = 1L << 40;
  private final Pace pace = new Pace(() -> requests, () -> journal, Runnable::run);

  /** The pauses in ten bursts of four chunks, with that load beside each chunk. */
  private long pauses(long moreRequests, long moreJournal) {
    return IntStream.range(0, 40)
        .filter(_ -> {
          requests += moreRequests;
          journal += moreJournal;
          return pace.pausesAfter(Pace.BURST_BYTES / 4);
        })
        .count();
  }

  @Test
  void passPausesOnlyWhileTheNodeReadsOrWrites() {
    assertThat(pauses(0, 0)).isZero();
    assertThat(pauses(1, 0)).isEqualTo(10);
    assertThat(pauses(0, 100)).isEqualTo(10);
    assertThat(pauses(0, 0)).isZero();
  }

  @Test
  void passRunsAtFullSpeedWhileTheJournalGrowsFast() {
    long tolerated = Pace.BURST_BYTES / 4 / Pace.LEAD;
    assertThat(pauses(1, tolerated)).isEqualTo(10);
    assertThat(pauses(1, 2 * tolerated)).isZero();
    assertThat(pauses(1, 0)).as("until it has caught up").isEqualTo(1);
    assertThat(pauses(1, 0)).isEqualTo(10);
  }
}
