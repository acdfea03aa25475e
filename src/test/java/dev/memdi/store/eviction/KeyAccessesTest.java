package dev.memdi.store.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class KeyAccessesTest {
  private static final Key KEY = Key.utf8("k");

  private final KeyAccesses accesses = new KeyAccesses();

  KeyAccessesTest() {
    accesses.start(EvictionPolicy.NOEVICTION, () -> 1_000, 1 << 20);
  }

  @Test
  void keyIsIdleSinceItsLastReadOrWrite() {
    assertThat(accesses.use(KEY, 1, false, 9_000)).as("since the start").isEqualTo(8);
    accesses.wrote(5, 10_000);
    accesses.wrote(6, 20_000);
    assertThat(accesses.use(KEY, 5, false, 30_000)).isEqualTo(20);
    accesses.touch(KEY, 31_000);
    accesses.touch(KEY, 25_000); // late, from another thread
    assertThat(accesses.use(KEY, 5, false, 35_000)).isEqualTo(4);
    accesses.wrote(7, 40_000);
    assertThat(accesses.use(KEY, 7, false, 42_000)).isEqualTo(2);
  }

  @Test
  void noReadIsForgottenWhileOtherThreadsAddAndRemoveKeys() {
    for (long now : new long[] {40_000, 50_000}) {
      IntStream.range(0, 20_000)
          .parallel()
          .forEach(i -> {
            accesses.touch(Key.utf8("gone" + i), now);
            accesses.touch(Key.utf8("k" + i), now);
            accesses.forget(Key.utf8("gone" + i));
          });
      assertThat(idleTimes("k", 20_000, now + 10_000)).containsOnly(10L);
      assertThat(idleTimes("gone", 20_000, now + 1_000)).containsOnly(now / 1000);
    }
  }

  @Test
  void aFullTableForgetsTheOldestReads() {
    IntStream.range(0, 100_000).forEach(i -> accesses.touch(Key.utf8("old" + i), 40_000));
    IntStream.range(0, 1_000).forEach(i -> accesses.touch(Key.utf8("new" + i), 50_000));
    assertThat(idleTimes("new", 1_000, 60_000)).containsOnly(10L);
    assertThat(idleTimes("old", 100_000, 60_000)).containsOnly(20L, 59L);
  }

  private List<Long> idleTimes(String prefix, int keys, long now) {
    return IntStream.range(0, keys)
        .mapToObj(i -> accesses.use(Key.utf8(prefix + i), 1, false, now))
        .distinct()
        .toList();
  }

  @Test
  void oldWritesKeepTheirTimeWithinOnePercent() {
    long step = Duration.ofHours(1).toMillis();
    IntStream.rangeClosed(1, 10_000).forEach(i -> accesses.wrote(i, i * step));
    for (int i = 1; i < 10_000; i += 97) {
      assertThat(accesses.use(KEY, i, false, 10_000 * step))
          .isCloseTo((10_000L - i) * 3600, Percentage.withPercentage(1));
    }
  }
}
