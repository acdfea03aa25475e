package dev.memdi.leaderless.data;

import static dev.memdi.api.CollectionType.HASH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class VersionTableTest {
  private final SplittableRandom random = new SplittableRandom(1);

  private Key key() {
    return Key.utf8("key " + random.nextInt(200));
  }

  private List<Version> versions() {
    List<Version> versions = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      Dot dot = new Dot(random.nextLong(), 1 + random.nextInt(1_000));
      long deadline = random.nextBoolean() ? Version.NO_DEADLINE : random.nextLong(1L << 45);
      byte[] value = new byte[random.nextInt(20)];
      random.nextBytes(value);
      versions.add(new Version(dot, random.nextLong(), deadline, Bytes.wrap(value)));
    }
    return versions;
  }

  private static List<String> contents(KeyTable.View view, Optional<Key> after, int max) {
    List<String> contents = new ArrayList<>();
    view.scan(
        after,
        (key, versions) -> {
          contents.add(key + " " + versions);
          return contents.size() < max;
        });
    return contents;
  }

  @Test
  void scanOfKeysCopiesNoLongValue() {
    VersionTable table = SharedTable.of(new PublishedKeys());
    Dot dot = new Dot(1, 1);
    table.put(Key.utf8("k"), List.of(new Version(dot, 2, 3, Bytes.wrap(new byte[100]))));
    List<Version> seen = new ArrayList<>();

    table.contents().scanKeys(Bytes.EMPTY, true, (_, versions) -> seen.addAll(versions));

    assertThat(seen).containsExactly(new Version(dot, 2, 3, Bytes.EMPTY));
  }

  private static long[] keysAndBytes(KeyTable table) {
    long[] sum = new long[2];
    table
        .view()
        .scan(
            Optional.empty(),
            (key, versions) -> {
              sum[0]++;
              sum[1] += key.bytes().length();
              versions.forEach(version -> sum[1] += version.value().length());
              return true;
            });
    return sum;
  }

  /** Of one of two hashes, every third field stays. */
  private void removeElements(KeyTable table, KeyTable plain) {
    KeyTable.View without = plain.view();
    List<Key> hashes = List.of(Key.utf8("hash"), Key.utf8("hash 2"));
    for (int i = 0; i < 2_000; i++) {
      Bytes field = Bytes.utf8("field " + i);
      Key row = TableKeys.element(hashes.get(i % 2), HASH, field);
      Dot dot = new Dot(1, i + 1);
      List<Version> versions = List.of(new Version(dot, i, Version.NO_DEADLINE, field));
      table.put(row, versions);
      plain.put(row, versions);
    }
    BiPredicate<Key, Supplier<List<Version>>> which =
        (_, versions) -> versions.get().getFirst().dot().count() % 3 > 0;
    Key collection = TableKeys.collection(TableKeys.element(hashes.get(0), HASH, Bytes.EMPTY));
    table.removeElements(collection, which);
    plain.removeElements(collection, which);
    List<String> left = contents(plain.view(), Optional.empty(), 10_000);
    assertThat(contents(table.view(), Optional.empty(), 10_000)).isEqualTo(left);
    assertThat(left).hasSize(contents(without, Optional.empty(), 10_000).size() + 1_333);
    for (Key hash : hashes) {
      Key all = TableKeys.collection(TableKeys.element(hash, HASH, Bytes.EMPTY));
      table.removeElements(all, (_, _) -> true);
      plain.removeElements(all, (_, _) -> true);
    }
    assertThat(contents(table.view(), Optional.empty(), 10_000))
        .isEqualTo(contents(without, Optional.empty(), 10_000));
  }

  @Test
  void tableBehavesLikeAPlainOne() {
    long[] sizes = new long[3];
    KeyTable table =
        new VersionTable(
            (keys, bytes, heap) -> {
              sizes[0] += keys;
              sizes[1] += bytes;
              sizes[2] += heap;
            },
            new PublishedKeys(),
            Optional.empty());
    KeyTable plain = new TreeKeyTable();
    for (int i = 0; i < 5_000; i++) {
      Key key = key();
      List<Version> versions = versions();
      table.put(key, versions);
      plain.put(key, versions);
      assertThat(table.get(key)).isEqualTo(versions);
      if (i % 50 == 0) {
        Optional<Key> after = random.nextBoolean() ? Optional.of(key()) : Optional.empty();
        int max = 1 + random.nextInt(100);
        assertThat(contents(table.view(), after, max))
            .isEqualTo(contents(plain.view(), after, max));
        assertThat(Arrays.copyOf(sizes, 2)).isEqualTo(keysAndBytes(plain));
        assertThat(table.nextDeadline()).isEqualTo(plain.nextDeadline());
        long now = random.nextLong(1L << 45);
        assertThat(table.due(now, _ -> true, max)).isEqualTo(plain.due(now, _ -> true, max));
      }
    }
    removeElements(table, plain);
    assertThat(Arrays.copyOf(sizes, 2)).isEqualTo(keysAndBytes(plain));
    KeyTable.View before = table.view();
    List<String> contents = contents(before, Optional.empty(), 1_000);
    assertThat(sizes[2]).isGreaterThan(1_000);
    table.clear();
    assertThat(sizes).containsOnly(0);
    assertThat(table.nextDeadline()).isEqualTo(Version.NO_DEADLINE);
    assertThat(contents(table.view(), Optional.empty(), 1_000)).isEmpty();
    assertThat(contents(before, Optional.empty(), 1_000)).isEqualTo(contents).isNotEmpty();
  }
}
