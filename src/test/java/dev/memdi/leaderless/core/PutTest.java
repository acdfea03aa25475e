package dev.memdi.leaderless.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PutTest {
  @Test
  void itemsAreDividedAtTheSizeOfAMessage() {
    List<Put.Item> items =
        IntStream.range(10, 30)
            .mapToObj(i -> new Put.Item(Key.utf8("" + i), TestValues.ABSENT, DotSet.NONE))
            .toList();
    long each = items.getFirst().bytes();
    List<Put> puts = Put.divided(DotSet.NONE, items, 8 * each);
    assertThat(puts).extracting(put -> put.items().size()).containsExactly(8, 8, 4);
    assertThat(puts.stream().flatMap(put -> put.items().stream()).toList()).isEqualTo(items);
    assertThat(Put.divided(DotSet.NONE, List.of(), 1)).hasSize(1);
  }
}
