package dev.memdi.store.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.NodeId;
import dev.memdi.api.Quota;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.store.capacity.ShardPressure.Admission;
import dev.memdi.store.eviction.Evictor;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.store.eviction.KeySample;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardPressureTest {
  private static final Clock CLOCK =
      new Clock() {
        @Override
        public long nanos() {
          return 0;
        }

        @Override
        public long epochMillis() {
          return 0;
        }
      };

  private final KeyspaceUse use = new KeyspaceUse(0, 1, new Quota(0, 100, 0));
  private final ShardPressure pressure =
      new ShardPressure(0, new DataMemory(Long.MAX_VALUE), use, () -> {});

  private Admission with(long keys, long waitedMillis, long nowMillis) {
    use.holds(0, keys, keys);
    return pressure.admission(waitedMillis * 1_000_000, nowMillis * 1_000_000);
  }

  @Test
  void writesWaitAtTheQuotaUntilEvictionIsStuck() {
    use.evictBy(() -> EvictionPolicy.ALLKEYS_LRU);
    assertThat(with(99, 0, 0)).isEqualTo(Admission.ACCEPT);
    assertThat(with(100, 0, 0)).isEqualTo(Admission.WAIT);
    assertThat(with(100, 2000, 2000)).isEqualTo(Admission.WAIT);
    assertThat(with(100, 3000, 3000)).isEqualTo(Admission.CHECK_ROOM);
  }

  @Test
  void writesPassDuringALongEvictionOnlyIfItHasGained() {
    use.evictBy(() -> EvictionPolicy.ALLKEYS_LRU);
    assertThat(with(900, 0, 0)).isEqualTo(Admission.WAIT);
    assertThat(with(800, 50, 50)).isEqualTo(Admission.WAIT);
    assertThat(with(700, 100, 100)).isEqualTo(Admission.ACCEPT);
    assertThat(with(750, 200, 300)).isEqualTo(Admission.WAIT);
    assertThat(with(699, 300, 400)).isEqualTo(Admission.ACCEPT);
  }

  @Test
  void writesPassWhenTheQuotaShrinksUnderOverload() {
    use.evictBy(() -> EvictionPolicy.ALLKEYS_LRU);
    assertThat(with(101, 0, 0)).isEqualTo(Admission.WAIT);
    use.limit(new Quota(0, 10, 0));
    assertThat(with(100, 2, 2)).isEqualTo(Admission.WAIT);
    assertThat(with(90, 100, 100)).isEqualTo(Admission.ACCEPT);
  }

  @Test
  void leaderEvictsNothingUntilThePolicyIsConfirmed() {
    Table table = new MemoryTable();
    Bytes key = Bytes.utf8("k");
    var _ = table.put(key.array(), StoredValue.of(key, key, 1, StoredValue.NO_DEADLINE));
    use.holds(0, 1000, 1000);
    use.evictBy(() -> EvictionPolicy.ALLKEYS_LRU);
    List<Burst> proposed = new ArrayList<>();
    Evictor evictor =
        new Evictor(table, new KeyAccesses(), () -> pressure, proposed::add, () -> {}, CLOCK);
    evictor.lead(0);

    use.evictOnlyIf((_, _) -> false);
    IntStream.range(0, 200).forEach(_ -> evictor.review());
    assertThat(proposed).isEmpty();

    use.evictOnlyIf((_, _) -> true);
    IntStream.range(0, 200).forEach(_ -> evictor.review());
    assertThat(proposed).hasSize(1);
  }

  @Test
  void samplesOfOtherShardsWakeASlowLeaderOnce() {
    DataMemory memory = new DataMemory(Long.MAX_VALUE);
    AtomicInteger woken = new AtomicInteger();
    KeyspaceUse both = new KeyspaceUse(0, 2, Quota.NONE);
    var _ = new ShardPressure(0, memory, both, woken::incrementAndGet);
    both.leads(0, true);
    KeySample sample = new KeySample(EvictionPolicy.ALLKEYS_LRU, 1, 1, List.of(0L));
    IntStream.range(0, 100).forEach(now -> memory.samples().put(1, sample, now));
    assertThat(woken).hasValue(1);
  }

  @Test
  void hotShardEvictsOnlyIfTheColdOneDoesNot() {
    DataMemory memory = new DataMemory(Long.MAX_VALUE);
    KeyspaceUse both = new KeyspaceUse(0, 2, new Quota(0, 100, 0));
    both.holds(0, 10, 10);
    both.holds(1, 90, 90);
    ShardPressure hot = new ShardPressure(0, memory, both, () -> {});
    KeySample own = new KeySample(EvictionPolicy.ALLKEYS_LFU, 10, 10, List.of(9L));
    assertThat(hot.cutoff(own, 0)).as("the other's sample is missing").isEmpty();
    memory.samples().put(1, new KeySample(own.policy(), 90, 90, List.of(5L)), 900);
    assertThat(hot.cutoff(own, 900)).contains(new KeySample.Cutoff(5, 0));
    assertThat(hot.cutoff(own, 1100)).contains(KeySample.Cutoff.NONE);
  }

  @Test
  void hotShardSparesItsKeysIfAFullNodeAlsoHasAColdOne() {
    DataMemory memory = new DataMemory(100);
    var full =
        new ClusterView.Node(
            new NodeId("full", 1),
            "full:1",
            Optional.empty(),
            Optional.empty(),
            true,
            false,
            100L,
            false,
            ClusterView.Node.LATEST,
            true,
            Long.MAX_VALUE);
    memory.viewChanged(new ClusterView(List.of(full)));
    var _ = memory.share(0);
    KeyspaceUse three = new KeyspaceUse(0, 3, Quota.NONE);
    three.holds(0, 10, 10);
    ShardPressure hot = new ShardPressure(0, memory, three, () -> {});
    KeySample own = new KeySample(EvictionPolicy.ALLKEYS_LFU, 10, 10, List.of(9L));
    memory.samples().put(1, new KeySample(own.policy(), 90, 90, List.of(5L)), 0);

    memory.reported(fullOf(Map.of(0, 10L, 1, 90L, 2, 0L)));
    assertThat(hot.cutoff(own, 0)).contains(new KeySample.Cutoff(5, 0));

    memory.reported(fullOf(Map.of(0, 10L, 1, 0L, 7, 90L)));
    assertThat(hot.cutoff(own, 0)).as("with another keyspace").contains(KeySample.Cutoff.NONE);
  }

  private static Map<String, SpaceReport> fullOf(Map<Integer, Long> shards) {
    return Map.of("full", new SpaceReport(shards, Set.of(), false));
  }

  @Test
  void noWriteWaitsIfNoKeyHasATtl() {
    use.evictBy(() -> EvictionPolicy.VOLATILE_LRU);
    assertThat(with(100, 0, 0)).isEqualTo(Admission.CHECK_ROOM);
  }
}
