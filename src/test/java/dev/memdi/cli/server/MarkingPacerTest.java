package dev.memdi.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MarkingPacerTest {
  private static final long MARKING_NANOS = 100;

  private final List<Long> markedAt = new ArrayList<>(); // the MiB that were used
  private final List<Integer> freePercents = new ArrayList<>();
  private long mebibytes = 1000;
  private long now;
  private final MarkingPacer pacer =
      new MarkingPacer(
          new MarkingPacer.Heap() {
            @Override
            public long oldBytes() {
              return mebibytes << 20;
            }

            @Override
            public long maxBytes() {
              return 10_000L << 20;
            }

            @Override
            public long mark(int maxFreePercent) {
              freePercents.add(maxFreePercent);
              markedAt.add(mebibytes);
              return MARKING_NANOS;
            }
          },
          now);

  @Test
  void marksWhenTheOldGenerationIsAFifthAboveWhatTheLastCollectionsLeft() {
    use(1200, 1201, 1100, 1000, 1200, 1250);

    assertThat(markedAt).containsExactly(1201L, 1250L);
  }

  @Test
  void growingDataAreMarkedLessAndLessOften() {
    use(1100, 1300, 1500, 1600, 1800, 1900, 2000);

    assertThat(markedAt).containsExactly(1300L, 1600L, 2000L);
  }

  @Test
  void leavesANearlyFullHeapToTheCollector() {
    use(5000, 8100, 9000, 8400, 7950, 7999, 5000, 6100);

    assertThat(markedAt).containsExactly(5000L, 6100L);
  }

  @Test
  void marksHalfwayToANearlyFullHeapAtTheLatest() {
    use(7000, 7500, 7501);

    assertThat(markedAt).containsExactly(7000L, 7501L);
  }

  @Test
  void smallHeapMayGrowByMore() {
    use(20, 68, 69);

    assertThat(markedAt).containsExactly(69L);
  }

  @Test
  void smallHeapKeepsALargerShareFree() {
    use(20, 160, 2000);

    assertThat(freePercents).containsExactly(50, 7);
  }

  @Test
  void heapThatGrowsSlowlyKeepsLessFree() {
    use(20);
    now += Duration.ofSeconds(70).toNanos();
    use(160);

    assertThat(freePercents).containsExactly(29);
  }

  @Test
  void marksForAtMostAFifthOfTheTime() {
    use(2000);
    mebibytes = 4000;

    pacer.check(now + 5 * MARKING_NANOS - 1);
    assertThat(markedAt).hasSize(1);

    pacer.check(now + 5 * MARKING_NANOS);
    assertThat(markedAt).hasSize(2);
  }

  private void use(long... sizes) {
    for (long size : sizes) {
      mebibytes = size;
      now += 10 * MARKING_NANOS;
      pacer.check(now);
    }
  }
}
