package dev.memdi.node.parts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CollectorsChanceTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private final CollectorsChance chance = new CollectorsChance(0);

  private void collect(int times, boolean isNearlyFull, long now) {
    for (int i = 0; i < times; i++) {
      chance.collected(isNearlyFull, now);
    }
  }

  @Test
  void heapThatTheCollectorEmptiesAgainAndAgainNeedsNoRequest() {
    for (long now = 0; now < 5 * MINUTE; now += MINUTE) {
      collect(11, true, now);
      assertThat(chance.isOver(now)).isFalse();
      collect(1, false, now);
    }
  }

  @Test
  void heapThatStaysNearlyFullNeedsOneRequestAtATime() {
    collect(12, true, 0);
    assertThat(chance.isOver(0)).isTrue();

    chance.renew(0);
    assertThat(chance.isOver(0)).isFalse();
  }

  @Test
  void nodeWithoutFurtherCollectionsDoesNotWaitForThem() {
    collect(1, true, MINUTE);

    assertThat(chance.isOver(2 * MINUTE)).isTrue();
  }
}
