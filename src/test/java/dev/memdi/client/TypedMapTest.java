package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import dev.memdi.Codec;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.NearCache;
import dev.memdi.RefusedException;
import dev.memdi.TypedMap;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Maps and near caches on real nodes, embedded and over the network. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class TypedMapTest {
  private static final Codec<Long> NUMBER =
      new Codec<>(
          number -> Codec.TEXT.encoder().encode(number.toString()),
          bytes -> Long.valueOf(Codec.TEXT.decoder().decode(bytes)));

  @Test
  void mapAndNearCacheKeepTheContractOfConcurrentMap() {
    try (ClientCluster cluster = ClientCluster.start(1);
        MemdiClient client = cluster.client();
        NearCache<String> cache = client.keyValues().nearCache("c:", Codec.TEXT, 2)) {
      KeyValues store = cluster.nodes().keyValues(0);
      AtomicInteger maps = new AtomicInteger();
      assertContract(() -> store.map(maps.incrementAndGet() + ":", Codec.TEXT));
      assertContract(() -> {
        cache.clear();
        return cache;
      });

      TypedMap<Long> many = store.map("many:", NUMBER);
      IntStream.range(0, 600).forEach(n -> many.set("k" + n, 1L, Duration.ofHours(1)));
      assertThat(many.merge("k0", 1L, Long::sum)).isEqualTo(2);
      assertThat(store.texts().ttl("many:k0")).isPresent();
      assertThat(many.values().stream().mapToLong(n -> n).sum()).isEqualTo(601);
      assertThat(many.keySet().stream().filter(many::delete).toList()).hasSize(600);
    }
  }

  private static void assertContract(Supplier<Map<String, String>> empty) {
    TestResult result = new TestResult();
    ConcurrentMapTestSuiteBuilder.using(
            new TestStringMapGenerator() {
              @Override
              protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                Map<String, String> map = empty.get();
                for (Map.Entry<String, String> entry : entries) {
                  map.put(entry.getKey(), entry.getValue());
                }
                return map;
              }
            })
        .named("memdi")
        .withFeatures(
            MapFeature.GENERAL_PURPOSE,
            CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
            CollectionSize.ANY)
        .createTestSuite()
        .run(result);
    assertThat(Collections.list(result.errors())).isEmpty();
    assertThat(Collections.list(result.failures())).isEmpty();
    assertThat(result.runCount()).isGreaterThan(900);
  }

  @Test
  void racingThreadsLoseNoUpdateWhenTheLeaderIsKilled() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3, "memdi.requests.timeout = 1m");
        MemdiClient client = cluster.client()) {
      int leader = cluster.nodes().leaderOf(Key.utf8("n:sum"));
      KeyValues embedded = cluster.nodes().keyValues((leader + 1) % 3);
      KeyValues remote = client.keyValues().within(Duration.ofMinutes(1));
      try (NearCache<Long> here = embedded.nearCache("n:", NUMBER, 10);
          NearCache<Long> there = remote.nearCache("n:", NUMBER, 10);
          var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        AtomicInteger done = new AtomicInteger();
        List<Future<List<Long>>> races = new ArrayList<>();
        for (TypedMap<Long> map : List.of(here, there, there, embedded.map("n:", NUMBER))) {
          races.add(
              threads.submit(() -> {
                List<Long> sums = new ArrayList<>();
                for (int i = 0; i < 50; i++) {
                  sums.add(map.merge("sum", 1L, Long::sum));
                  assertThat(map.get("sum")).isGreaterThanOrEqualTo(sums.getLast());
                  if (done.incrementAndGet() == 60) {
                    threads.execute(() -> cluster.kill(leader));
                  }
                }
                return sums;
              }));
        }
        List<Long> all = new ArrayList<>();
        for (Future<List<Long>> race : races) {
          all.addAll(race.get());
        }
        assertThat(all).hasSize(200).doesNotHaveDuplicates().contains(200L);
        Await.that("both caches", () -> here.get("sum") == 200 && there.get("sum") == 200);
      }
    }
  }

  @Test
  void cacheWithoutAConnectionStopsAnsweringAndRecovers() {
    try (ClientCluster cluster = ClientCluster.start(1);
        MemdiClient client = cluster.client()) {
      TypedMap<String> truth = cluster.nodes().keyValues(0).map("s:", Codec.TEXT);
      KeyValues remote = client.keyValues().within(Duration.ofSeconds(2));
      try (NearCache<String> cache =
          Await.success("a cache", () -> remote.nearCache("s:", Codec.TEXT, 10))) {
        truth.set("k", "old");
        assertThat(cache.get("k")).isEqualTo("old");
        cluster.relays().getFirst().silence(true);
        truth.set("k", "new");
        Await.success(
            "a refusal",
            () -> assertThatThrownBy(() -> cache.get("k")).isInstanceOf(RefusedException.class));
        cluster.relays().getFirst().silence(false);
        assertThat(Await.success("an answer", () -> cache.get("k"))).isEqualTo("new");
        Await.that("a cached value", () -> isCached(cache));
        truth.set("k", "newer");
        Await.value("the next change", () -> cache.get("k"), "newer"::equals);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // each read from the cluster decodes a new object
  private static boolean isCached(NearCache<String> cache) {
    String first = cache.get("k");
    return first == cache.get("k");
  }
}
