package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.OtherJvm;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares a table's estimate of its size with the measured heap. */
@Tag("long")
class TableFootprintTest {
  private static final long ENOUGH = 32 << 20;
  private static final int SEED = 7;

  /**
   * In a JVM of its own: memory that other tests release would count here. By default, a full
   * collection may leave garbage in 5 % of the old generation, which would count as used.
   */
  @Test
  void isNearTheTruth() throws Exception {
    List<String> options = List.of("-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-Xmx512m");
    assertThat(OtherJvm.run(TableFootprintTest.class, options, "")).isEqualTo("all are near");
  }

  public static void main(String[] unused) {
    for (int valueBytes : new int[] {0, 10, 100, 2000, 100_000}) {
      measure(valueBytes, false);
      measure(valueBytes, true);
    }
    for (int valueBytes : new int[] {0, 10, 250, 260, 100_000}) {
      measureElements(valueBytes, 1);
      measureElements(valueBytes, 10);
      measureElements(valueBytes, Integer.MAX_VALUE);
    }
    measurePushes(1);
    measurePushes(-1);
    System.out.println("all are near");
  }

  /** Random names share almost nothing, so they are the worst case for the estimate. */
  private static void measureElements(int valueBytes, int inEach) {
    Table table = new MemoryTable();
    long before = usedHeap();
    SplittableRandom random = new SplittableRandom(SEED);
    long count = 0;
    for (; table.footprint() < ENOUGH / 8; count++) {
      long number = count / inEach << 20;
      Key key = Key.utf8("key-" + number);
      table.put(
          StoredValue.collection(
              key.bytes(), CollectionType.HASH, number, 1, StoredValue.NO_DEADLINE));
      put(table, number, random.nextLong(), valueBytes);
    }
    String what = "values of %d bytes, %d in each".formatted(valueBytes, inEach);
    isNear(what, usedHeap() - before, table, 15);

    SplittableRandom again = new SplittableRandom(SEED);
    for (long i = 0; i < count; i++) {
      byte[] place = place(i / inEach << 20, again.nextLong());
      if (i % 8 > 0) {
        table.elements().remove(place);
      }
    }
    isNear(what + ", after removals", usedHeap() - before, table, 20);
  }

  private static void isNear(String what, long used, Table table, int maxAbove) {
    System.out.printf("%s: %d used, %d estimated%n", what, used, table.footprint());
    assertThat(used * 100 / table.footprint()).isBetween(75L, 100L + maxAbove);
  }

  /** Lists that grow side by side, at their tails or heads, leave full leaves behind. */
  private static void measurePushes(int step) {
    Table table = new MemoryTable();
    long before = usedHeap();
    int count = 200_000;
    for (int i = 0; i < count; i++) {
      put(table, i % 10, (1L << 40) + (long) i / 10 * step, 20);
    }
    assertThat((usedHeap() - before) / (double) count).isLessThan(26.5);
    assertThat(table.elements().cells().count(Elements.prefix(3))).isEqualTo(count / 10);
  }

  private static void put(Table table, long number, long name, int valueBytes) {
    Bytes value = Bytes.wrap(new byte[valueBytes]);
    table
        .elements()
        .put(StoredValue.of(Bytes.wrap(place(number, name)), value, 0, StoredValue.NO_DEADLINE));
  }

  private static byte[] place(long number, long name) {
    return Elements.key(number, Elements.MAIN, Bytes.wrap(Elements.prefix(name)));
  }

  private static void measure(int valueBytes, boolean hasDeadline) {
    Table table = new MemoryTable();
    long before = usedHeap();
    SplittableRandom random = new SplittableRandom(SEED);
    long keys = 0;
    while (table.footprint() < ENOUGH) {
      keys++;
      long deadline = hasDeadline ? keys : StoredValue.NO_DEADLINE;
      table.put(
          StoredValue.of(key(random).bytes(), Bytes.wrap(new byte[valueBytes]), keys, deadline));
    }

    long used = usedHeap() - before;
    System.out.printf("%d bytes, mortal: %s: %d used%n", valueBytes, hasDeadline, used);
    assertThat(used).isCloseTo(table.footprint(), Percentage.withPercentage(10));

    SplittableRandom again = new SplittableRandom(SEED);
    for (long i = 0; i < keys; i++) {
      table.remove(key(again));
    }
    assertThat(table.footprint()).isZero();
  }

  private static Key key(SplittableRandom random) {
    return Key.utf8("key-" + random.nextLong(Long.MAX_VALUE));
  }

  private static long usedHeap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
