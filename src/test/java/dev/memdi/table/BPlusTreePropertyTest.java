package dev.memdi.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.testing.FewerTries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** A tree does what a {@link TreeMap} does, and its views stay what they were. */
@AddLifecycleHook(FewerTries.class)
class BPlusTreePropertyTest {
  private final BPlusTree tree = new BPlusTree();
  private final TreeMap<Bytes, StoredValue> model = new TreeMap<>();

  /** Ways to make a key from a number: with much in common, with nothing, ascending, nested. */
  @Provide
  Arbitrary<Function<Random, Bytes>> keys() {
    List<Function<Random, Bytes>> ways =
        List.of(
            random -> Bytes.utf8("key:%012d".formatted(random.nextInt(9000))),
            random -> Bytes.utf8(Integer.toString(random.nextInt(9000))),
            random -> Bytes.utf8("é".repeat(random.nextInt(12)) + random.nextInt(900)),
            random -> Bytes.wrap(randomBytes(random, random.nextInt(12))),
            random -> Bytes.wrap(new byte[random.nextInt(600)]),
            random -> Bytes.wrap(smallBytes(random, random.nextInt(9))));
    return Arbitraries.of(ways);
  }

  @Property(tries = 60)
  void behavesAsATreeMap(
      @ForAll("keys") Function<Random, Bytes> keys,
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 12_000) int steps) {
    Random random = new Random(seed);
    List<BPlusTree.View> views = new ArrayList<>();
    List<List<Map.Entry<Bytes, StoredValue>>> contents = new ArrayList<>();
    for (int step = 0; step < steps; step++) {
      boolean growing = step < steps / 2; // and shrinking afterwards
      Bytes key = keys.apply(random);
      if (step % 2 == 0) { // else the cursor is at the key of the step before
        assertThat(tree.get(key.array())).isEqualTo(model.get(key));
      }
      if (random.nextInt(10) < (growing ? 8 : 2)) {
        StoredValue stored =
            StoredValue.of(key, Bytes.wrap(new byte[random.nextInt(4)]), step, deadline(random));
        assertThat(tree.put(stored)).isEqualTo(model.put(key, stored));
      } else {
        Bytes gone = random.nextBoolean() && !model.isEmpty() ? nearest(key) : key;
        assertThat(tree.remove(gone.array())).isEqualTo(model.remove(gone));
      }
      assertThat(tree.get(key.array())).isEqualTo(model.get(key));
      if (random.nextInt(steps) < 4) {
        views.add(tree.view());
        contents.add(copyOfModel());
        checkSearches(keys.apply(random));
      }
    }
    checkSearches(keys.apply(random));
    for (int i = 0; i < views.size(); i++) {
      checkView(views.get(i), contents.get(i), random);
      checkScans(views.get(i), contents.get(i), keys.apply(random));
      for (Map.Entry<Bytes, StoredValue> some : contents.get(i).stream().limit(3).toList()) {
        checkScans(views.get(i), contents.get(i), some.getKey());
      }
    }

    BPlusTree restored = new BPlusTree();
    restored.restore(tree.view());
    for (Bytes key : List.copyOf(model.keySet())) {
      assertThat(restored.remove(key.array())).isEqualTo(model.get(key));
    }
    assertThat(restored.count()).isZero();
    assertThat(restored.bytes()).isZero();
    assertThat(tree.count()).isEqualTo(model.size());
  }

  @Property(tries = 30)
  void rangesAreRemovedAtOnce(
      @ForAll("keys") Function<Random, Bytes> keys,
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 12_000) int size) {
    Random random = new Random(seed);
    for (int round = 0; round < 12; round++) {
      for (int i = 0; i < size / (1 + round); i++) {
        Bytes key = keys.apply(random);
        StoredValue stored = StoredValue.of(key, Bytes.EMPTY, i, StoredValue.NO_DEADLINE);
        assertThat(tree.put(stored)).isEqualTo(model.put(key, stored));
      }
      BPlusTree.View view = tree.view();
      List<Map.Entry<Bytes, StoredValue>> before = copyOfModel();
      Bytes one = random.nextInt(5) == 0 ? Bytes.EMPTY : keys.apply(random);
      Bytes other = keys.apply(random);
      boolean ascending = one.compareTo(other) <= 0;
      Bytes from = ascending ? one : other;
      Bytes to = ascending ? other : one;
      tree.removeRange(from.array(), to.array());
      model.subMap(from, to).clear();
      checkSearches(keys.apply(random));
      assertThat(entries(view, 0)).isEqualTo(before);
      assertThat(entries(tree.view(), 0)).isEqualTo(copyOfModel());
      for (Bytes some : model.keySet().stream().limit(500).toList()) {
        assertThat(tree.remove(some.array())).isEqualTo(model.remove(some));
      }
      checkSearches(keys.apply(random));
    }
  }

  @Property(tries = 20)
  void keysThatAscendFillTheirNodes(@ForAll @IntRange(min = 1000, max = 20_000) int count) {
    BPlusTree ascending = new BPlusTree();
    for (int i = 0; i < count; i++) {
      ascending.put(
          StoredValue.of(Bytes.utf8("%08d".formatted(i)), Bytes.EMPTY, 1, StoredValue.NO_DEADLINE));
    }
    assertThat(ascending.count()).isEqualTo(count);
    assertThat(ascending.rank("%08d".formatted(count / 2).getBytes(UTF_8))).isEqualTo(count / 2);
  }

  @Property(tries = 30)
  void keysThatArePutLastMakeTheSameTree(
      @ForAll("keys") Function<Random, Bytes> keys,
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 12_000) int count) {
    tree.clear(); // all tries share them
    model.clear();
    Random random = new Random(seed);
    for (int i = 0; i < count; i++) {
      Bytes key = keys.apply(random);
      model.put(key, StoredValue.of(key, Bytes.wrap(new byte[i % 4]), i, deadline(random)));
    }

    model.values().forEach(tree::putLast);

    model.forEach((key, stored) -> assertThat(tree.get(key.array())).isEqualTo(stored));
    checkSearches(keys.apply(random));
    checkView(tree.view(), copyOfModel(), random);
  }

  private static long deadline(Random random) {
    return random.nextBoolean() ? random.nextLong() : StoredValue.NO_DEADLINE;
  }

  private void checkSearches(Bytes from) {
    long bytes = 0;
    for (Map.Entry<Bytes, StoredValue> entry : model.entrySet()) {
      bytes += entry.getKey().length() + entry.getValue().length();
    }
    assertThat(tree.count()).isEqualTo(model.size());
    assertThat(tree.bytes()).isEqualTo(bytes);
    for (int length : new int[] {0, from.length() / 2, from.length() * 7 / 8}) {
      Bytes prefix = Bytes.copyOf(from.array(), 0, length);
      var within = model.entrySet().stream().filter(entry -> entry.getKey().startsWith(prefix));
      assertThat(tree.totalWeight(prefix.array())).isEqualTo(weight(within.toList()));
    }
    assertThat(tree.rank(from.array())).isEqualTo(model.headMap(from).size());
    List<StoredValue> found = new ArrayList<>();
    tree.scan(from.array(), null, stored -> found.add(stored) && found.size() < 200);
    assertThat(found).isEqualTo(model.tailMap(from, true).values().stream().limit(200).toList());
  }

  private static void checkView(
      BPlusTree.View view, List<Map.Entry<Bytes, StoredValue>> contents, Random random) {
    assertThat(entries(view, 0)).isEqualTo(contents);
    assertThat(view.count()).isEqualTo(contents.size());
    int rank = random.nextInt(contents.size() + 1);
    assertThat(entries(view, rank)).isEqualTo(contents.subList(rank, contents.size()));

    // Pieces are as long as they can be, and no longer.
    long limit = 1 + random.nextInt(3000);
    for (long at = 0; at < contents.size(); ) {
      long end = view.endOfPiece(at, limit);
      assertThat(end).isGreaterThan(at);
      long weight = weight(contents.subList((int) at, (int) end));
      assertThat(weight <= limit || end == at + 1).isTrue();
      if (end < contents.size()) {
        assertThat(weight + weight(contents.subList((int) end, (int) end + 1)))
            .isGreaterThan(limit);
      }
      at = end;
    }
  }

  private static void checkScans(
      BPlusTree.View view, List<Map.Entry<Bytes, StoredValue>> contents, Bytes from) {
    List<StoredValue> found = new ArrayList<>();
    view.scan(from.array(), null, found::add);
    assertThat(found)
        .isEqualTo(
            contents.stream()
                .filter(entry -> entry.getKey().compareTo(from) >= 0)
                .map(Map.Entry::getValue)
                .toList());
  }

  private static long weight(List<Map.Entry<Bytes, StoredValue>> entries) {
    return entries.stream().mapToLong(entry -> BPlusTree.weight(entry.getValue().cell())).sum();
  }

  private static List<Map.Entry<Bytes, StoredValue>> entries(BPlusTree.View view, long rank) {
    List<Map.Entry<Bytes, StoredValue>> entries = new ArrayList<>();
    view.scan(rank, stored -> entries.add(Map.entry(stored.key(), stored)));
    return entries;
  }

  private List<Map.Entry<Bytes, StoredValue>> copyOfModel() {
    return model.entrySet().stream()
        .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
        .toList();
  }

  private Bytes nearest(Bytes key) {
    Bytes floor = model.floorKey(key);
    return floor == null ? model.firstKey() : floor;
  }

  private static byte[] randomBytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Of zeros, ones and 0xFF: nearly every key is the beginning of another. */
  private static byte[] smallBytes(Random random, int length) {
    byte[] bytes = randomBytes(random, length);
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (Math.floorMod(bytes[i], 3) - 1);
    }
    return bytes;
  }
}
