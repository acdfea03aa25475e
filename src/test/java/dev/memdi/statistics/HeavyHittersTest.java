package dev.memdi.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class HeavyHittersTest {
  static LongStream seeds() {
    return LongStream.range(0, TestProfile.count(30, 1000)).map(n -> TestProfile.firstSeed() + n);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void summaryStaysSmallAndWithinItsBoundOfTheTrueWeights(long seed) {
    Random random = new Random(seed);
    int kept = 1 + random.nextInt(40);
    int items = 100 + random.nextInt(5000);
    int heaviest = 1 << random.nextInt(20);
    HeavyHitters<Integer> summary = new HeavyHitters<>(kept);
    Map<Integer, Long> exact = new HashMap<>();
    long total = 0;
    for (int i = 1; i <= 6000; i++) {
      // few items are frequent, and these change twice
      int item = (int) Math.pow(items, Math.pow(random.nextDouble(), 2)) + 50 * (i / 2000);
      long weight = random.nextInt(heaviest + 1);
      summary.add(item, weight);
      exact.merge(item, weight, Long::sum);
      total += weight;
      if (i % 1500 == 0) {
        Map<Integer, Long> found = summary.weights();
        long error = total / (kept + 1);
        assertThat(found).hasSizeLessThanOrEqualTo(2 * kept);
        exact.forEach((one, truth) ->
            assertThat(found.getOrDefault(one, 0L)).isBetween(truth - error, truth));
      }
    }
  }
}
