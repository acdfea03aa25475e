package dev.memdi.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.statistics.LoadSample.Metric;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoadSampleTest {
  private final LoadSample sample =
      new LoadSample(List.of(Metric.REQUESTS), LoadSample.GROWING, new BitSet());

  private void add(long times, String... keys) {
    sample.add(times, "default", Stream.of(keys).map(Key::utf8).toList(), 1, 1);
  }

  @Test
  void longKeysAreShortenedAndStillToldApart() {
    String start = "k".repeat(1 << 20);
    add(1, start + "a", start + "b", start + "a");

    assertThat(sample.hottest(Metric.REQUESTS).values()).containsExactlyInAnyOrder(1L, 2L);
    assertThat(sample.hottest(Metric.REQUESTS).keySet())
        .allMatch(key -> key.shown().utf8().equals("k".repeat(256) + "... (1048321 more bytes)"));
  }

  /** The bounds are over ten standard deviations away. */
  @Test
  void growingRatioDrawsFewOfManyRequestsAndEstimatesAll() {
    int drawn = 0;
    for (int i = 0; i < 1_000_000; i++) {
      long times = sample.draw();
      if (times > 0) {
        drawn++;
        add(times, i % 2 == 0 ? "hot" : "cold:" + i);
      }
    }

    assertThat(drawn).isLessThan(30_000);
    assertThat(sample.hottest(Metric.REQUESTS)).hasSizeLessThanOrEqualTo(512);
    assertThat(sample.hottest(Metric.REQUESTS).get(SampledKey.of("default", Key.utf8("hot"))))
        .isBetween(440_000L, 560_000L);
  }

  @Test
  void requestWithManyKeysCountsAsAWhole() {
    add(1, Collections.nCopies(1000, "same").toArray(String[]::new));

    assertThat(sample.hottest(Metric.REQUESTS).values()).containsExactly(1000L);
  }
}
