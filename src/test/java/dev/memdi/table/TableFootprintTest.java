package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.OtherJvm;
import dev.memdi.api.Bytes;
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
    System.out.println("all are near");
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
