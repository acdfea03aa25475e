package dev.memdi.table.layered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table on {@link FetchedRows} that {@link RowPages} fills, compared with the table itself. */
class FetchedRowsTest {
  private static final int MAX_ROUNDS = 500;

  private final Table table = new MemoryTable();
  private FetchedRows rows = new FetchedRows(_ -> false, Long.MAX_VALUE, true);
  private long pageBytes = 1 << 20;
  private int ahead;
  private int rounds;
  private int waits;

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void eachReadEndsWithTheResultOfTheTable(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    ahead = (int) (seed % 3);
    pageBytes = seed % 2 == 0 ? 200 : 1 << 20;
    if (seed > 6) {
      waitWithCapacityFor(2_000);
    }
    for (int n = 0; n < 40; n += 1 + random.nextInt(2)) {
      if (random.nextInt(3) == 0) {
        addHash("k" + n, 1 + random.nextInt(150), "v");
      } else {
        long deadline = random.nextBoolean() ? n : StoredValue.NO_DEADLINE;
        table.put(StoredValue.of(Bytes.utf8("k" + n), Bytes.utf8("v" + n), n + 1, deadline));
      }
    }
    for (int i = 0; i < 150; i++) {
      Function<Table, Object> read = anyRead(random);
      assertThat(fetch(read)).as("read %d", i).isEqualTo(read.apply(table));
    }
  }

  private static Function<Table, Object> anyRead(RandomGenerator random) {
    String name = "k" + random.nextInt(40);
    Bytes field = Bytes.utf8("f" + random.nextInt(160));
    int limit = 1 + random.nextInt(random.nextBoolean() ? 5 : 200);
    int kind = random.nextInt(6);
    return table -> {
      List<Object> seen = new ArrayList<>();
      BPlusTree.Visitor visitor = row -> seen.add(row) && seen.size() < limit;
      StoredValue stored = table.get(Key.utf8(name));
      if (kind == 0) {
        table.scan(Bytes.utf8("k"), Key.utf8(name), visitor);
      } else if (stored != null && stored.isCollection()) {
        OrderedCells cells = table.elements().cells();
        byte[] start = Elements.start(stored.number(), Elements.MAIN);
        byte[] element = Elements.key(stored.number(), Elements.MAIN, field);
        switch (kind) {
          case 1 -> cells.scan(element, OrderedCells.behind(start), visitor);
          case 2 -> cells.scanBackward(start, element, visitor);
          case 3 -> seen.add(cells.get(element));
          case 4 -> seen.add(cells.rank(start, element));
          default -> seen.add(List.of(cells.count(start), cells.totalWeight(start)));
        }
      }
      seen.add(stored);
      return seen;
    };
  }

  @Test
  void aSmallCollectionComesWithItsKey() {
    addHash("h", 20, "v");
    assertThat(fetch(valuesOf("h"))).hasSize(20);
    assertThat(rounds).isEqualTo(1);
  }

  @Test
  void aLongScanNeedsFewQueries() {
    addHash("h", 5_000, "v");
    assertThat(fetch(valuesOf("h"))).hasSize(5_000);
    assertThat(rounds).isLessThanOrEqualTo(5);
  }

  @Test
  void aScanContinuesWhereItWasAfterItsVisitorHasWaitedForOtherRows() {
    long other = addHash("other", 3_000, "w");
    long number = addHash("h", 3_000, "v");
    ahead = 1 << 15;
    waitWithCapacityFor(100_000);
    pageBytes = 20_000;

    List<StoredValue> seen = new ArrayList<>();
    OrderedCells cells = rows.table().elements().cells();
    cells.scan(
        Elements.prefix(number),
        Elements.prefix(number + 1),
        row -> seen.add(cells.get(Elements.withNumber(row.key().array(), other))));

    assertThat(seen).hasSize(3_000).doesNotContainNull().doesNotHaveDuplicates();
    assertThat(rows.hasOverflowed()).isTrue();
    assertThat(waits).isLessThan(100);
  }

  @Test
  void aRankInTheMiddleFetchesFewRows() {
    byte[] part = Elements.start(addHash("h", 20_000, "v"), Elements.MAIN);
    OrderedCells all = table.elements().cells();
    StoredValue middle = all.at(part, 9_000);
    byte[] other = all.at(part, 14_000).key().array();
    waitWithCapacityFor(100_000);

    OrderedCells cells = rows.table().elements().cells();
    assertThat(cells.at(part, 9_000)).isEqualTo(middle);
    assertThat(cells.rank(part, other)).isEqualTo(14_000);
    assertThat(rows.hasOverflowed()).isFalse();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void fetchedRanksCountTheChangesOfTheRun(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    long number = addHash("h", 12_000, "v");
    fill(number - 1, 50, "v");
    byte[] part = Elements.start(number, Elements.MAIN);
    Elements model = new MemoryTable().elements();
    table.elements().cells().scan(part, null, row -> model.put(row) == null);
    waitWithCapacityFor(Long.MAX_VALUE);
    Elements fetched = rows.table().elements();
    fetched.remove(Elements.key(number - 1, Elements.MAIN, Bytes.utf8("f1")));

    for (int i = 0; i < 20; i++) {
      String name = "f" + random.nextInt(12_000);
      byte[] key = Elements.key(number, Elements.MAIN, Bytes.utf8(name));
      byte[] next = Elements.key(number, Elements.MAIN, Bytes.utf8(name + "x"));
      byte[] from = Elements.key(number, Elements.MAIN, Bytes.utf8(name.substring(0, 2)));
      for (Elements each : List.of(model, fetched)) {
        switch (i % 7) {
          case 0, 2, 4 -> each.remove(key);
          case 3 -> each.removeRange(from, next);
          default ->
              each.put(StoredValue.of(Bytes.wrap(next), Bytes.EMPTY, 0, StoredValue.NO_DEADLINE));
        }
      }
      long rank = random.nextLong(model.cells().count(part));
      StoredValue expected = model.cells().at(part, rank);
      if (random.nextBoolean()) {
        assertThat(fetched.cells().at(part, rank)).isEqualTo(expected);
      } else {
        assertThat(fetched.cells().rank(part, expected.key().array())).isEqualTo(rank);
      }
    }
  }

  private void waitWithCapacityFor(long bytes) {
    rows =
        new FetchedRows(
            _ -> {
              rows.add(RowPages.answer(table, rows.takeQuery(ahead), pageBytes));
              return ++waits > 0;
            },
            bytes,
            true);
  }

  @Test
  void aKeyKeepsTheRevisionThatWasFetchedFirst() {
    Key key = Key.utf8("k");
    table.put(StoredValue.of(key.bytes(), Bytes.EMPTY, 1, StoredValue.NO_DEADLINE));
    assertThat(fetch(copy -> copy.get(key)).revision()).isEqualTo(1);
    table.put(StoredValue.of(key.bytes(), Bytes.EMPTY, 2, StoredValue.NO_DEADLINE));

    List<Long> revisions =
        fetch(copy -> {
          List<Long> seen = new ArrayList<>();
          copy.scan(Bytes.EMPTY, null, row -> seen.add(row.revision()));
          return seen;
        });
    assertThat(revisions).containsExactly(1L);
  }

  /** A batch checks only the keys of its last run, and that need not use the old name. */
  @Test
  void aRenamedCollectionHasNoElementsFromBeforeItsKeyWasFetched() {
    long number = addHash("old", 2, "before");
    assertThat(fetch(valuesOf("old"))).containsExactly("before", "before");
    StoredValue renamed = table.remove(Key.utf8("old"));
    table.put(renamed.as(Bytes.utf8("new"), 2, StoredValue.NO_DEADLINE));
    fill(number, 3, "after");

    assertThat(fetch(valuesOf("new"))).containsExactly("after", "after", "after");
    long count =
        fetch(copy -> copy.elements().cells().count(Elements.start(number, Elements.MAIN)));
    assertThat(count).isEqualTo(3);
  }

  private long addHash(String name, int fields, String value) {
    long number = table.count() + 1;
    fill(number, fields, value);
    table.put(
        StoredValue.collection(
            Bytes.utf8(name), CollectionType.HASH, number, 1, StoredValue.NO_DEADLINE));
    return number;
  }

  private void fill(long number, int fields, String value) {
    for (int i = 0; i < fields; i++) {
      Bytes place = Bytes.wrap(Elements.key(number, Elements.MAIN, Bytes.utf8("f" + i)));
      table.elements().put(StoredValue.of(place, Bytes.utf8(value), 0, StoredValue.NO_DEADLINE));
    }
  }

  private static Function<Table, List<String>> valuesOf(String name) {
    return table -> {
      List<String> values = new ArrayList<>();
      StoredValue stored = table.get(Key.utf8(name));
      if (stored != null) {
        byte[] start = Elements.start(stored.number(), Elements.MAIN);
        table
            .elements()
            .cells()
            .scan(start, OrderedCells.behind(start), row -> values.add(row.value().utf8()));
      }
      return values;
    };
  }

  /** Reads as a coordinator does: again and again, until no row is missed. */
  private <T> T fetch(Function<Table, T> read) {
    for (rounds = 0; rounds < MAX_ROUNDS; rounds++) {
      T result = read.apply(rows.table());
      if (!rows.hasMisses()) {
        return result;
      }
      rows.add(RowPages.answer(table, rows.takeQuery(ahead), pageBytes));
    }
    throw new AssertionError("the read still misses rows");
  }
}
