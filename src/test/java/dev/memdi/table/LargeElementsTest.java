package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The footprint of elements that take whole regions of G1. */
class LargeElementsTest {
  private static final int REGION = 1 << 20;
  private static final LongUnaryOperator IN_REGIONS =
      length -> length > REGION / 2 ? Math.ceilDiv(length, REGION) * REGION : length;

  @ParameterizedTest(name = "{0} bytes count as {1}")
  @CsvSource({"350000, 350000", "530000, 699051", "900000, 900000", "1048576, 1398102"})
  void elementCountsWithTwoThirdsOfItsRegionsOrItsLength(int length, long counted) {
    Table table = new MemoryTable(IN_REGIONS);
    table.elements().put(element(1, 0, length));
    assertThat(table.footprint()).isBetween(counted, counted + 100);
    assertThat(table.view(1).footprint()).isEqualTo(table.footprint());
  }

  @Test
  void sizeThatClientsSeeIsTheSameWithEachCollector() {
    Table table = new MemoryTable(IN_REGIONS);
    table.elements().put(element(1, 0, REGION));
    assertThat(new ElementReader(table.elements().cells(), 1).footprint()).isLessThan(REGION + 100);
    assertThat(table.bytes()).isLessThan(REGION + 100);
  }

  @Test
  void paddingFollowsEachKindOfChange() {
    SplittableRandom random = new SplittableRandom(1);
    BPlusTree tree = BPlusTree.packed(IN_REGIONS);
    BPlusTree.View earlier = tree.view();
    for (int step = 0; step < 400; step++) {
      int number = random.nextInt(3);
      int name = random.nextInt(60);
      switch (random.nextInt(12)) {
        case 0 -> tree.removeRange(key(number, name), key(number, name + 30));
        case 1 -> tree.removeRange(Elements.prefix(number), Elements.prefix(number + 1));
        case 2 -> earlier = tree.view();
        case 3 -> tree.restore(earlier);
        case 4, 5 -> tree.remove(key(number, name));
        case 6, 7 -> tree.put(element(number, name, random.nextInt(REGION / 3, REGION * 5 / 4)));
        default -> {
          for (int i = 0; i < 20; i += 2) {
            tree.put(element(number, name + i, random.nextInt(200)));
          }
        }
      }
      BPlusTree copy = BPlusTree.packed(IN_REGIONS);
      tree.view()
          .scan(stored -> {
            copy.putLast(stored);
            return true;
          });
      assertThat(tree.padding()).isEqualTo(copy.padding());
    }
  }

  private static byte[] key(long number, int name) {
    return Elements.key(number, Elements.MAIN, Bytes.utf8("%03d".formatted(name)));
  }

  private static StoredValue element(long number, int name, int length) {
    return StoredValue.at(
        Cell.pack(key(number, name), new byte[length], 0, StoredValue.NO_DEADLINE));
  }
}
