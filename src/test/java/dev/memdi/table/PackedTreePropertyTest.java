package dev.memdi.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.testing.FewerTries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.jspecify.annotations.Nullable;

/** A tree of packed leaves does what a {@link TreeMap} does, and its views stay what they were. */
@AddLifecycleHook(FewerTries.class)
class PackedTreePropertyTest {
  private static final int KINDS_OF_KEYS = 7;

  private Random random = new Random(0);
  private int kind;
  private int longestValue;
  private long pushed;
  private int fills;

  @Property(tries = 60, shrinking = ShrinkingMode.OFF)
  void behavesAsATreeMap(@ForAll long seed) {
    random = new Random(seed);
    kind = random.nextInt(KINDS_OF_KEYS + 1);
    longestValue = List.of(0, 3, 40, 300, 3000).get(random.nextInt(5));
    pushed = 0;
    fills = 0;
    BPlusTree tree = BPlusTree.packed();
    TreeMap<Bytes, StoredValue> model = new TreeMap<>();
    List<Map.Entry<BPlusTree.View, TreeMap<Bytes, StoredValue>>> views = new ArrayList<>();
    Bytes prefix = Bytes.EMPTY;
    int steps = 1 + random.nextInt(random.nextBoolean() ? 500 : 12_000);
    for (int step = 0; step < steps; step++) {
      Bytes key = key();
      if (step % 3 == 0) { // leaves the cursor at the key, or near it
        checkPrefix(tree, step % 2 == 0 ? key : near(model, key), model);
      }
      if (random.nextInt(10) < (step < steps / 2 ? 9 : 2)) {
        Bytes value = Bytes.wrap(bytes(random.nextInt(longestValue + 1), 256));
        StoredValue plain = StoredValue.of(key, value, 0, StoredValue.NO_DEADLINE);
        // Snapshots of earlier releases have elements with revisions.
        same(tree.put(plain.as(key, step % 2, StoredValue.NO_DEADLINE)), model.put(key, plain));
      } else if (random.nextInt(100) == 0) {
        Bytes far = key();
        Bytes to = random.nextInt(8) == 0 && far.compareTo(key) > 0 ? far : near(model, key);
        tree.removeRange(key.array(), to.array());
        model.subMap(key, to).clear();
      } else {
        Bytes gone = Objects.requireNonNullElse(step % 4 > 0 ? model.floorKey(key) : key, key);
        same(tree.remove(gone.array()), model.remove(gone));
      }
      if (random.nextInt(steps) < 6) {
        fill(tree, model);
      }
      same(tree.get(key.array()), model.get(key));
      checkEnds(tree, prefix, model);
      if (step % 50 == 0) { // the tree keeps the latest count up to date
        same(tree.count(prefix.array()), countOf(prefix, model));
        prefix = Bytes.wrap(Arrays.copyOf(key.array(), Math.min(key.length(), random.nextInt(10))));
        same(tree.count(prefix.array()), countOf(prefix, model));
      }
      if (random.nextInt(steps) < 4) {
        views.add(Map.entry(tree.view(), new TreeMap<>(model)));
      }
    }
    views.add(Map.entry(tree.view(), model));
    views.forEach(view -> check(view.getKey(), view.getValue()));

    TreeMap<Bytes, StoredValue> middle = views.get(views.size() / 2).getValue();
    BPlusTree built = BPlusTree.packed();
    middle.values().forEach(built::putLast);
    check(built.view(), middle);
    same(tree.count(new byte[0]), (long) model.size());
    tree.restore(built.view());
    same(tree.count(new byte[0]), (long) middle.size());
    middle.forEach((key, stored) -> same(built.remove(key.array()), stored));
    check(built.view(), new TreeMap<>());
  }

  /** Adds keys above all others, most of them in order. */
  private void fill(BPlusTree tree, TreeMap<Bytes, StoredValue> model) {
    Bytes above = Bytes.wrap(new byte[] {-1, -1, (byte) ++fills});
    List<Bytes> keys = new ArrayList<>();
    for (int i = random.nextInt(400); i > 0; i--) {
      keys.add(above.concat(key()));
    }
    keys.sort(null);
    Consumer<Bytes> put =
        next -> {
          Bytes key =
              random.nextInt(100) == 0 ? keys.get(random.nextInt(keys.size() / 4 + 1)) : next;
          Bytes value = Bytes.wrap(bytes(random.nextInt(longestValue + 1), 256));
          StoredValue stored = StoredValue.of(key, value, 0, StoredValue.NO_DEADLINE);
          same(tree.put(stored), model.put(key, stored));
        };
    tree.fill(() -> keys.forEach(put), _ -> {});
    keys.forEach(key -> same(tree.get(key.array()), model.get(key)));
  }

  private void checkPrefix(RankedCells cells, Bytes key, TreeMap<Bytes, StoredValue> model) {
    Bytes prefix = Bytes.copyOf(key.array(), 0, Math.max(0, key.length() - random.nextInt(2)));
    List<StoredValue> first =
        model.tailMap(prefix).values().stream()
            .takeWhile(stored -> stored.key().startsWith(prefix))
            .limit(3)
            .toList();
    int rank = random.nextInt(3);
    same(cells.at(prefix.array(), rank), rank < first.size() ? first.get(rank) : null);
    checkEnds(cells, prefix, model);
    same(cells.rank(prefix.array(), key.array()), (long) model.subMap(prefix, key).size());
  }

  private static void checkEnds(RankedCells tree, Bytes prefix, TreeMap<Bytes, StoredValue> model) {
    byte[] behind = OrderedCells.behind(prefix.array());
    var range = behind == null ? model.tailMap(prefix) : model.subMap(prefix, Bytes.wrap(behind));
    same(tree.isEmpty(prefix.array()), range.isEmpty());
    same(tree.end(prefix.array(), false), range.isEmpty() ? null : range.firstEntry().getValue());
    same(tree.end(prefix.array(), true), range.isEmpty() ? null : range.lastEntry().getValue());
  }

  private static long countOf(Bytes prefix, TreeMap<Bytes, StoredValue> model) {
    return model.tailMap(prefix).keySet().stream().takeWhile(key -> key.startsWith(prefix)).count();
  }

  private void check(BPlusTree.View view, TreeMap<Bytes, StoredValue> model) {
    List<StoredValue> all = List.copyOf(model.values());
    assertThat(view.count()).isEqualTo(all.size());
    scans(all, visitor -> view.scan(visitor));
    scans(all.reversed(), visitor -> view.scanBackward(new byte[0], null, visitor));
    walks(view, Bytes.EMPTY, null, all);
    long weight = 0;
    for (int rank = 0; rank < all.size(); rank++) {
      StoredValue stored = all.get(rank);
      if (all.size() < 100 || random.nextInt(20) == 0) {
        same(view.rank(stored.key().array()), (long) rank);
        same(view.weightOf(rank), weight);
        same(view.at(new byte[0], rank), stored);
        same(view.endOfPiece(0, weight), Math.max(1L, rank));
      }
      weight += BPlusTree.weight(stored.cell());
    }
    assertThat(view.weightOf(all.size())).isEqualTo(weight);
    for (int i = 0; i < 20; i++) {
      Bytes from = i % 2 == 0 || all.isEmpty() ? key() : all.get(random.nextInt(all.size())).key();
      Bytes to = near(model, from);
      var range = model.subMap(from, true, to, false);
      scans(range.values(), visitor -> view.scan(from.array(), to.array(), visitor));
      scans(
          range.reversed().values(),
          visitor -> view.scanBackward(from.array(), to.array(), visitor));
      walks(view, from, to.array(), List.copyOf(range.values()));
      same(view.rank(to.array()) - view.rank(from.array()), (long) range.size());
      same(view.countBetween(from.array(), to.array()), (long) range.size());
      checkPrefix(view, from, model);
      Bytes prefix = Bytes.copyOf(from.array(), 0, Math.min(from.length(), random.nextInt(10)));
      same(view.count(prefix.array()), countOf(prefix, model));
      List<StoredValue> next = new ArrayList<>();
      view.scan(from.array(), null, stored -> next.add(stored) && next.size() < 3);
      same(next, model.tailMap(from, true).values().stream().limit(3).toList());
    }
  }

  private static void scans(Collection<StoredValue> expected, Consumer<BPlusTree.Visitor> scan) {
    List<StoredValue> found = new ArrayList<>();
    scan.accept(found::add);
    same(found, List.copyOf(expected));
  }

  private static void walks(
      BPlusTree.View view, Bytes from, byte @Nullable [] to, List<StoredValue> range) {
    for (boolean backward : new boolean[] {false, true}) {
      List<StoredValue> found = new ArrayList<>();
      view.walk(
          from.array(),
          to,
          backward,
          each -> {
            // The whole key, since some have no prefix of an element.
            Bytes key =
                Bytes.copyOf(each.nameArray(), each.nameFrom() - Elements.PREFIX, each.nameTo());
            return found.add(StoredValue.of(key, each.value(), 0, StoredValue.NO_DEADLINE));
          });
      same(found, backward ? range.reversed() : range);
    }
  }

  /** Faster than an assertion of AssertJ, which matters in these loops. */
  private static void same(@Nullable Object actual, @Nullable Object expected) {
    if (!Objects.equals(actual, expected)) {
      assertThat(actual).isEqualTo(expected);
    }
  }

  /** A key up to 60 entries above that one. */
  private Bytes near(TreeMap<Bytes, StoredValue> model, Bytes from) {
    Bytes to = from;
    for (int i = random.nextInt(60); i > 0; i--) {
      to = Objects.requireNonNullElse(model.higherKey(to), to);
    }
    return random.nextBoolean() ? to : Bytes.wrap(OrderedCells.after(to.array()));
  }

  /** Keys that are pushed, random, prefixes of each other, or near the limits of a header. */
  private Bytes key() {
    return switch (kind == KINDS_OF_KEYS ? random.nextInt(KINDS_OF_KEYS) : kind) {
      case 0 -> Bytes.utf8(Integer.toString(random.nextInt(9000)));
      case 1 -> Bytes.wrap(bytes(random.nextInt(70), 256));
      case 2 -> Bytes.wrap(bytes(random.nextInt(10), 3));
      case 3 -> Bytes.wrap(new byte[random.nextInt(600)]);
      case 4 -> Bytes.wrap(new byte[248]).concat(Bytes.wrap(bytes(random.nextInt(14), 3)));
      case 5 -> Bytes.wrap(new byte[random.nextInt(5) * 30]).concat(Bytes.wrap(bytes(6, 3)));
      default -> {
        int list = random.nextInt(4);
        long position = (1L << 40) + (list % 2 == 0 ? ++pushed : - ++pushed);
        yield Bytes.wrap(Elements.key(list, 0, Bytes.wrap(Elements.prefix(position))));
      }
    };
  }

  private byte[] bytes(int length, int kinds) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    for (int i = 0; kinds < 256 && i < length; i++) {
      bytes[i] = (byte) (Math.floorMod(bytes[i], kinds) - 1);
    }
    return bytes;
  }
}
