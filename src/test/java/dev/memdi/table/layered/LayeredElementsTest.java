package dev.memdi.table.layered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Result;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.ElementReader;
import dev.memdi.table.Elements;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranges, ranks and ends of collections in an engine: their results, and the rows they touch. */
class LayeredElementsTest {
  private static final int MANY = 10_000;
  private static final int FEW = 60;
  private static final byte[] START = Elements.start(1, 0);
  private static final byte[] END = Elements.start(1, 1);

  private final Random random = new Random(1);
  private final SimEngine engine = new SimEngine(random);
  private final ReplicaStores stores =
      new ReplicaStores("sim", engine, "r", random::nextLong, FlushRules.SOUND);
  private LayeredTable table = new LayeredTable(stores);
  private long index;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueueTouchesFewRowsHoweverManyItHasLost(boolean backward) {
    fill(0, MANY);
    for (int i = 0; i < MANY - 10; i++) {
      assertThat(touched(() -> pop(backward))).as("pop %d", i).isLessThan(FEW);
      if (i % 1000 == 0) {
        flush();
      }
    }
    flush();
    assertThat(touched(() -> scan(cells(), START, END, !backward, MANY))).isLessThan(FEW);
  }

  @Test
  void anElementBeforeTheTombstonesDoesNotBringThemBack() {
    fill(100, MANY);
    IntStream.range(0, MANY / 2).forEach(_ -> pop(false));
    for (int i = 0; i < 100; i++) {
      fill(i, i + 1);
      assertThat(touched(() -> scan(cells(), START, END, false, 5))).isLessThan(FEW);
      assertThat(touched(() -> pop(false))).isLessThan(FEW);
    }
  }

  @Test
  void aQueueInTheMiddleOfAPartIsPassedOnce() {
    fill(0, MANY);
    IntStream.range(10, MANY - 10).forEach(i -> table.elements().remove(key(1, i)));
    flush();
    Runnable peek = () -> scan(cells(), key(1, 10), key(1, MANY - 5), false, 1);
    peek.run();
    IntStream.range(2, MANY)
        .forEach(
            other -> scan(cells(), Elements.start(other, 0), Elements.start(other, 1), false, 1));
    assertThat(touched(peek)).isLessThan(FEW);
  }

  @Test
  void afterARestartTheTombstonesArePassedOnce() {
    fill(0, MANY);
    IntStream.range(0, MANY).forEach(_ -> pop(false));
    flush();
    table.elements().put(element(1, MANY, 1));
    LayeredView view = table.view(++index);
    table = new LayeredTable(stores);
    table.restore(view);

    assertThat(touched(() -> scan(cells(), START, END, true, 1))).isLessThan(FEW);
    assertThat(touched(() -> scan(cells(), START, END, false, 1))).isGreaterThan(MANY - 1);
    assertThat(touched(() -> scan(cells(), START, END, false, 1))).isLessThan(FEW);
  }

  @Test
  void ranksAndRangesNearAnEndTouchFewRows() {
    fill(0, MANY);
    for (int rank : new int[] {3, MANY - 3}) {
      assertThat(touched(() -> cells().at(START, rank))).isLessThan(FEW);
      assertThat(touched(() -> cells().rank(START, key(1, rank)))).isLessThan(FEW);
    }
    assertThat(touched(() -> table.elements().removeRange(key(1, 3), key(1, MANY - 3))))
        .isLessThan(FEW);
    assertThat(touched(() -> scan(cells(), START, END, true, MANY))).isLessThan(FEW);
    assertThat(cells().count(START)).isEqualTo(6);
  }

  @Test
  @Tag("long")
  void drainingAtRandomTouchesFewRowsForEachElement() {
    int size = MANY / 2;
    fill(0, size);
    long all = 0;
    for (int i = 0; i < size; i++) {
      long one = touched(this::popAtRandom);
      assertThat(one).as("pop %d", i).isLessThan(600);
      all += one;
      if (i % 1000 == 0) {
        flush();
      }
    }
    assertThat(cells().count(START)).isZero();
    assertThat(all / size).isLessThan(FEW);
  }

  @Test
  void afterARestartAllRanksTogetherPassThePartOnce() {
    fill(0, MANY);
    LayeredView view = table.view(++index);
    table = new LayeredTable(stores);
    table.restore(view);
    long all = 0;
    for (int i = 0; i < 200; i++) {
      int rank = random.nextInt(MANY);
      all += touched(() -> assertThat(cells().rank(START, key(1, rank))).isEqualTo(rank));
      all += touched(() -> assertThat(text(cells().at(START, rank))).isEqualTo(rank + ":1"));
    }
    assertThat(all).isLessThan(MANY + 400 * FEW);
  }

  @Test
  void aNewCollectionIsFilledWithoutReadsUntilItIsFlushed() {
    flush();
    int[] calls = {0};
    engine.setFaults((_, _) -> calls[0]++);
    IntStream.range(0, 500).forEach(i -> table.elements().put(element(1, i, 1)));
    assertThat(calls[0]).isLessThan(5);

    flush();
    assertThat(table.elements().put(element(1, 7, 2))).isNotNull();
  }

  @Test
  void aLargeRangeTakesNoHeapAndComesBack() {
    fill(0, MANY);
    long bytes = table.bytes();
    Elements.Removed removed = table.elements().removeRange(START, key(1, MANY / 2));
    assertThat(removed.count()).isEqualTo(MANY / 2);
    assertThat(table.footprint()).isLessThan(500);

    removed.undo().run();
    flush();
    assertThat(table.bytes()).isEqualTo(bytes);
    assertThat(scan(cells(), START, END, false, 2 * MANY)).hasSize(MANY);
  }

  /** Deltas are captured before earlier ones are dropped, and reads continue during a flush. */
  @ParameterizedTest
  @ValueSource(ints = {900, 1 << 20})
  void randomChangesAgreeWithATableInMemory(int rankBytes) {
    table = new LayeredTable(new LayeredStore(stores), rows -> new RankCache(rows, rankBytes, 1));
    Elements model = new MemoryTable().elements();
    Queue<Runnable> pending = new ArrayDeque<>();
    engine.setFaults((call, _) -> {
      if (call == SimEngine.Call.WRITE && random.nextInt(10) == 0) {
        compare(model);
      }
    });
    for (int i = 0; i < 4000; i++) {
      int choice = random.nextInt(100);
      if (choice < 12 && !pending.isEmpty()) {
        pending.remove().run();
      } else if (choice > 94) {
        Delta delta = capture();
        pending.add(delta::flush);
        pending.add(() -> table.flushed(delta));
      } else if (choice > 92) {
        Runnable back = table.elements().mark();
        for (int undone = 0; undone < 5; undone++) {
          table.elements().remove(key(1, random.nextInt(40)));
          table.elements().put(element(1, random.nextInt(40), 1));
          read(cells(), random.nextLong());
        }
        back.run();
      } else {
        change(model);
      }
      compare(model);
    }
  }

  private void change(Elements model) {
    int number = 1 + random.nextInt(2);
    int name = random.nextInt(40);
    byte[] from = key(number, name);
    byte[] to = key(number, name + 1 + random.nextInt(20));
    int choice = random.nextInt(100);
    if (choice < 70) {
      StoredValue element = element(number, name, random.nextInt(3) == 0 ? 9000 : choice);
      model.put(element);
      table.elements().put(element);
    } else if (choice < 85) {
      model.remove(from);
      table.elements().remove(from);
    } else if (choice < 99) {
      Elements.Removed expected = model.removeRange(from, to);
      Elements.Removed removed = table.elements().removeRange(from, to);
      assertThat(removed.count()).isEqualTo(expected.count());
      assertThat(removed.weight()).isEqualTo(expected.weight());
      if (choice % 3 == 0) {
        compare(model);
        expected.undo().run();
        removed.undo().run();
      }
    } else {
      model.removeAll(number);
      table.elements().removeAll(number);
    }
  }

  private void compare(Elements model) {
    long seed = random.nextLong();
    assertThat(read(cells(), seed)).isEqualTo(read(model.cells(), seed));
  }

  private static List<Object> read(OrderedCells cells, long seed) {
    Random random = new Random(seed);
    int number = 1 + random.nextInt(2);
    byte[] part = Elements.start(number, 0);
    byte[] from = random.nextBoolean() ? part : key(number, random.nextInt(40));
    byte[] to = random.nextBoolean() ? Elements.start(number, 1) : key(number, random.nextInt(40));
    List<String> selected = new ArrayList<>();
    long[] ranks = random.longs(1 + random.nextInt(4), 0, 30).sorted().toArray();
    if (ranks[ranks.length - 1] < cells.count(part)) {
      cells.select(part, ranks, row -> selected.add(text(row)));
    }
    return List.of(
        selected,
        scan(cells, from, to, random.nextBoolean(), 1 + random.nextInt(30)),
        cells.rank(part, from),
        cells.totalWeight(Elements.prefix(number)),
        text(cells.get(from)),
        text(cells.at(part, random.nextInt(30))));
  }

  private static String text(StoredValue stored) {
    return stored == null
        ? ""
        : ByteBuffer.wrap(Elements.nameOf(stored).array()).getInt() + ":" + stored.length();
  }

  private static List<String> scan(
      OrderedCells cells, byte[] from, byte[] to, boolean backward, int max) {
    List<String> found = new ArrayList<>();
    new KeyRange(from, to).scan(cells, backward, row -> found.add(text(row)) && found.size() < max);
    return found;
  }

  private void pop(boolean backward) {
    List<StoredValue> found = new ArrayList<>();
    new KeyRange(START, END).scan(cells(), backward, row -> !found.add(row));
    table.elements().remove(found.getFirst().key().array());
  }

  private void popAtRandom() {
    var sample = new ElementQuery.Sample(random.nextLong(), 1, true);
    var found = (Result.Elements) new ElementReader(cells(), 1).read(sample, 0, Long.MAX_VALUE);
    table.elements().remove(Elements.key(1, 0, found.elements().getFirst().name()));
  }

  private long touched(Runnable operation) {
    long before = engine.touched();
    operation.run();
    return engine.touched() - before;
  }

  private OrderedCells cells() {
    return table.elements().cells();
  }

  private void fill(int from, int to) {
    IntStream.range(from, to).forEach(i -> table.elements().put(element(1, i, 1)));
    flush();
  }

  private Delta capture() {
    LayeredView view = table.view(++index);
    view.release();
    return view.delta();
  }

  private void flush() {
    Delta delta = capture();
    delta.flush();
    table.flushed(delta);
  }

  private static byte[] key(int number, int name) {
    return Elements.key(number, 0, Bytes.wrap(ByteBuffer.allocate(4).putInt(name).array()));
  }

  private static StoredValue element(int number, int name, int length) {
    return StoredValue.of(
        Bytes.wrap(key(number, name)), Bytes.wrap(new byte[length]), 0, StoredValue.NO_DEADLINE);
  }
}
