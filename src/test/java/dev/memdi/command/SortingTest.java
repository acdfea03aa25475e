package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortingTest {
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(ints = {0, 40, 2000})
  void sortsByNumbersAndThenByBytesAndKeepsTheOrderOfEqualItems(int count) {
    double[] choices = {0, -0.0, 1, -1, 1e-300, -2.5, Double.NEGATIVE_INFINITY, Double.MAX_VALUE};
    double[] numbers = random.ints(count, 0, choices.length).mapToDouble(i -> choices[i]).toArray();
    List<Bytes> strings = Stream.generate(this::string).limit(count).toList();
    int[] order = Sorting.indexes(count);

    Sorting.byBytes(order, strings);
    Sorting.byNumber(order, at -> numbers[at]);
    int[] atOnce = Sorting.indexes(count);
    Sorting.byNumberAndBytes(atOnce, at -> numbers[at], strings);
    assertThat(atOnce).isEqualTo(order);

    Comparator<Integer> byNumber = Comparator.comparingDouble(at -> numbers[at] + 0.0);
    assertThat(Arrays.stream(order).boxed().toList())
        .isEqualTo(
            IntStream.range(0, count)
                .boxed()
                .sorted(byNumber.thenComparing(strings::get))
                .toList());
  }

  @Test
  void sortCommandKeepsEqualElementsInTheirOrderInBothDirections() {
    PlainShard shard = new PlainShard();
    shard.run("RPUSH l 3 10 2 1");
    shard.run("MSET w3 a w10 b w1 a");

    assertThat(shard.run("SORT l DESC LIMIT 1 2")).isEqualTo("[3, 2]");
    assertThat(shard.run("SORT l BY w* ALPHA")).isEqualTo("[2, 3, 1, 10]");
    assertThat(shard.run("SORT l BY w* ALPHA DESC")).isEqualTo("[10, 3, 1, 2]");
  }

  /** Zeros of many lengths, which only the last bytes tell apart. */
  private Bytes string() {
    byte[] bytes = new byte[random.nextInt(18) + (random.nextInt(4) == 0 ? 125 : 0)];
    for (int at = Math.max(0, bytes.length - 2); at < bytes.length; at++) {
      bytes[at] = (byte) (random.nextInt(3) - 1);
    }
    return Bytes.wrap(bytes);
  }
}
