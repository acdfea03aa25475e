package dev.memdi.store.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VictimsTest {
  /** The heap is sampled by rank, and an engine in rounds over all its keys. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void randomVictimsAreSpreadOverAllNames(boolean isInEngine) {
    var engine = new SimEngine(new Random(1));
    Table table =
        isInEngine
            ? new LayeredTable(new ReplicaStores("sim", engine, "r", () -> 1, FlushRules.SOUND))
            : new MemoryTable();
    for (int i = 0; i < 990; i++) {
      Bytes key = Bytes.utf8((i < 99 ? "cache:" : "session:") + i);
      table.put(StoredValue.of(key, key, 1, StoredValue.NO_DEADLINE));
    }
    var victims = new Victims(table, new KeyAccesses(), new Random(1));
    List<String> chosen = new ArrayList<>();
    for (int i = 0; i < 3000; i++) {
      victims
          .choose(EvictionPolicy.ALLKEYS_RANDOM, 1, Long.MAX_VALUE, 0)
          .forEach((key, _) -> chosen.add(key.toString()));
    }
    assertThat(chosen.stream().filter(it -> it.startsWith("cache:")).count()).isBetween(240L, 360L);
    assertThat(chosen.stream().distinct().count()).isGreaterThan(910);
  }

  @Test
  void keysOfAnEngineAreChosenAmongThoseThatTheCutoffCameFrom() {
    var engine = new SimEngine(new Random(1));
    var table = new LayeredTable(new ReplicaStores("sim", engine, "r", () -> 1, FlushRules.SOUND));
    for (int i = 10; i < 50; i++) { // more than one sample, and less than two
      Bytes key = Bytes.utf8("k" + i);
      table.put(key.array(), StoredValue.of(key, key, 1, StoredValue.NO_DEADLINE));
    }
    var accesses = new KeyAccesses();
    accesses.start(EvictionPolicy.ALLKEYS_LRU, () -> 0, 1 << 20);
    for (int i = 10; i < 50; i++) {
      accesses.touch(Key.utf8("k" + i), 1000L * i);
    }
    var victims = new Victims(table, accesses, new Random(1));

    long coldest = Collections.min(victims.sample(EvictionPolicy.ALLKEYS_LRU, 60_000).worths());

    assertThat(victims.choose(EvictionPolicy.ALLKEYS_LRU, 1, coldest, 60_000))
        .containsOnlyKeys(Key.utf8("k10"));
  }
}
