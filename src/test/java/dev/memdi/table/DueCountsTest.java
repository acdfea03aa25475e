package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts of the keys of a table that still stores expired ones. */
class DueCountsTest {
  private static final int MANY = 20_000;

  private static Table table(boolean hasEngine) {
    Random random = new Random(1);
    return hasEngine
        ? new LayeredTable(
            new ReplicaStores("sim", new SimEngine(random), "r", () -> 1, FlushRules.SOUND))
        : new MemoryTable();
  }

  private static StoredValue string(int database, String name, long deadline) {
    return StoredValue.of(
        Database.key(database, Bytes.utf8(name)).bytes(), Bytes.EMPTY, 1, deadline);
  }

  @ParameterizedTest
  @CsvSource({"false, 1, false", "false, 3, false", "false, 3, true", "true, 3, true"})
  void countsEqualThoseOfAModel(boolean hasEngine, int databases, boolean hasHashes) {
    Random random = new Random(2);
    Table table = table(hasEngine);
    Map<Key, StoredValue> model = new HashMap<>();
    for (long now = 0; now < 6_000; now++) {
      long deadline = random.nextInt(5) == 0 ? StoredValue.NO_DEADLINE : now + random.nextInt(2000);
      StoredValue stored = string(random.nextInt(databases), "k" + random.nextInt(900), deadline);
      Key key = new Key(stored.key());
      if (hasHashes && random.nextBoolean()) {
        long first = now + random.nextInt(500);
        long end = random.nextBoolean() ? first + random.nextInt(500) : StoredValue.NO_DEADLINE;
        stored = StoredValue.timedHash(1, first, end).as(key.bytes(), 1, deadline);
      }
      boolean removes = random.nextInt(5) == 0;
      assertThat(removes ? table.remove(key) : table.put(stored))
          .isEqualTo(removes ? model.remove(key) : model.put(key, stored));
      if (now == 3_000 && !hasEngine) {
        table.restore(table.view(1));
      }
      if (random.nextInt(4) == 0) {
        var _ = table.prepareCount(now, random.nextInt(4));
      }
      if (random.nextInt(20) == 0) {
        long time = now - random.nextInt(30);
        int database = random.nextInt(databases);
        String name = List.of("", "", "k", "k10").get(random.nextInt(4));
        Bytes prefix = Database.key(database, Bytes.utf8(name)).bytes();
        assertThat(table.countAt(prefix, time))
            .isEqualTo(
                model.values().stream()
                    .filter(it -> it.startsWith(prefix) && Table.databaseOf(it) == database)
                    .filter(it -> !it.isDue(time))
                    .count());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countReadsNoKeysThatShareADeadline(boolean hasEngine) {
    Table table = table(hasEngine);
    table.put(string(1, "other database", 50));
    table.put(string(0, "live", 51));
    for (int i = 0; i < MANY; i++) {
      table.put(string(0, "k" + i, 50));
    }
    assertReadsFewKeys(() -> table.countAt(Bytes.EMPTY, 50), 1);
    assertReadsFewKeys(() -> table.countAt(Bytes.utf8("live"), 50), 1);
  }

  @Test
  void countInTheHeapReadsNoKeysOfOneDatabase() {
    Table table = withDistinctDeadlines(false);
    table.restore(table.view(1));
    assertReadsFewKeys(() -> table.countAt(Bytes.EMPTY, MANY - 3), 2);
  }

  @Test
  void countInAnEngineReadsEachExpiredKeyOnlyOnce() {
    Table table = withDistinctDeadlines(true);
    assertThat(table.countAt(Bytes.EMPTY, MANY - 4)).isEqualTo(3);
    assertReadsFewKeys(() -> table.countAt(Bytes.EMPTY, MANY - 3), 2);
  }

  @Test
  void countAtAnEarlierTimeReadsOnlyTheKeysSinceThen() {
    Table table = withDistinctDeadlines(true);
    assertThat(table.countAt(Bytes.EMPTY, MANY - 3)).isEqualTo(2);
    assertThat(table.countAt(Bytes.EMPTY, MANY - 4)).isEqualTo(3); // loads the classes

    assertReadsFewKeys(() -> table.countAt(Bytes.EMPTY, MANY - 5), 4);
    assertReadsFewKeys(() -> table.countAt(Bytes.EMPTY, 1), MANY - 2);
  }

  @Test
  void hashesWithAnExpiredFieldTakeBoundedMemory() {
    Table table = table(false);
    for (int i = 1; i <= 2_000; i++) {
      table.put(StoredValue.timedHash(i, 0, i).as(Bytes.utf8("h" + i), 1, StoredValue.NO_DEADLINE));
    }
    DueCounts counts = new DueCounts(Long.MIN_VALUE);
    for (long time = 0; time <= 2_000; time += 50) {
      assertThat(counts.advance(time, table)).isTrue();
      assertThat(counts.under(0, time, table)).isEqualTo(time);
      assertThat(counts).extracting("groups", MAP).hasSizeLessThanOrEqualTo(256);
    }
  }

  private static Table withDistinctDeadlines(boolean hasEngine) {
    Table table = table(hasEngine);
    for (int i = 0; i < MANY; i++) {
      table.put(string(0, "k" + i, i));
    }
    return table;
  }

  /** Reading an expired key copies its name, so the allocated bytes count these keys. */
  private static void assertReadsFewKeys(LongSupplier count, long expected) {
    for (boolean hasEngine : List.of(false, true)) { // loads the classes
      Table small = table(hasEngine);
      small.put(string(0, "a", 1));
      small.put(string(1, "a", 1));
      small.put(string(0, "b", 1));
      var _ = small.countAt(Bytes.EMPTY, 1) + small.countAt(Bytes.utf8("a"), 1);
    }
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    long counted = count.getAsLong();
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(counted).isEqualTo(expected);
    assertThat(allocated).isLessThan(8L * MANY);
  }
}
