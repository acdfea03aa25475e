package dev.memdi.table.layered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyDrawsTest {
  private static final Bytes HIGH = Bytes.wrap(new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1});
  private static final List<Bytes> STARTS = List.of(Bytes.utf8("a:"), Bytes.utf8("b:"), HIGH);

  private final Random random = new Random(1);
  private final SimEngine engine = new SimEngine(random);
  private final LayeredTable layered =
      new LayeredTable(new ReplicaStores("sim", engine, "r", random::nextLong, FlushRules.SOUND));
  private long index;

  @Test
  void tablesDrawTheKeyWithTheSeedsRankInItsDatabase() {
    List<Table> tables = List.of(new MemoryTable(), layered);
    TreeSet<Key> keys = new TreeSet<>();
    for (int step = 0; step < 8000; step++) {
      Bytes name = start().concat(Bytes.utf8("" + random.nextInt(500)));
      Key key = Database.key(3 * random.nextInt(3), name);
      if (random.nextInt(4) == 0) {
        keys.remove(key);
        tables.forEach(table -> table.remove(key));
      } else {
        keys.add(key);
        tables.forEach(table -> put(table, key));
      }
      if (step % 1000 == 0) {
        flush();
      }
      if (step > 2000 && step % 20 == 0) {
        int database = 3 * random.nextInt(4);
        Bytes prefix = Database.key(database, random.nextBoolean() ? start() : Bytes.EMPTY).bytes();
        List<Key> among =
            keys.stream()
                .filter(it -> Database.of(it) == database && it.bytes().startsWith(prefix))
                .toList();
        long seed = random.nextLong();
        for (Table table : tables) {
          assertThat(table.draw(prefix, seed)).isEqualTo(DrawnKey.among(among, seed));
        }
      }
    }
  }

  @Test
  void laterDrawsReadFewRowsOfAnEngine() {
    IntStream.range(0, 20_000).forEach(i -> put(layered, Key.utf8("k" + i)));
    flush();
    IntStream.range(0, 50).forEach(seed -> layered.draw(Bytes.EMPTY, seed));
    long before = engine.touched();
    IntStream.range(50, 150).forEach(seed -> layered.draw(Bytes.EMPTY, seed));
    assertThat((engine.touched() - before) / 100).isLessThan(200);
  }

  /** Shards of the same size draw the same rank, since they all get the same seed. */
  @Test
  void joinedDrawsOfUnequalShardsAreUniform() {
    List<List<Key>> shards = new ArrayList<>();
    for (int size : new int[] {1, 0, 2, 3, 3, 9, 22}) {
      shards.add(
          IntStream.range(0, size).mapToObj(i -> Key.utf8(shards.size() + "/" + i)).toList());
    }
    Map<Key, Integer> times = new HashMap<>();
    for (int i = 0; i < 40_000; i++) {
      long seed = random.nextLong();
      List<DrawnKey> parts = shards.stream().map(keys -> DrawnKey.among(keys, seed)).toList();
      DrawnKey first = DrawnKey.join(parts.subList(0, 4), seed);
      DrawnKey rest = DrawnKey.join(parts.subList(4, 7), seed);
      times.merge(DrawnKey.join(List.of(first, rest), seed).key().orElseThrow(), 1, Integer::sum);
    }
    assertThat(times.values()).hasSize(40).allSatisfy(n -> assertThat(n).isBetween(880, 1120));
  }

  private Bytes start() {
    return STARTS.get(random.nextInt(STARTS.size()));
  }

  private static void put(Table table, Key key) {
    table.put(StoredValue.of(key.bytes(), Bytes.EMPTY, 1, StoredValue.NO_DEADLINE));
  }

  private void flush() {
    LayeredView view = layered.view(++index);
    view.release();
    Delta delta = view.delta();
    delta.flush();
    layered.flushed(delta);
  }
}
