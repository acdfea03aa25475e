package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Codec;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.NearCache;
import dev.memdi.RefusedException;
import dev.memdi.Texts;
import dev.memdi.UnknownOutcomeException;
import dev.memdi.Watch;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches of a client whose nodes fail. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@SharesClusters
class ClientWatchTest {
  private static final int KEYS = 12;

  /** What a watch has reported. Each number is counted up, so a change that is missing shows. */
  private static final class Seen {
    private final Map<String, Long> numbers = new HashMap<>();
    private final List<String> wrong = new ArrayList<>();

    synchronized void change(Changes.Event event) {
      String key = event.key().toString();
      long number = Long.parseLong(event.value().orElseThrow().utf8());
      long before = Objects.requireNonNullElse(numbers.put(key, number), 0L);
      if (number != before + 1) {
        wrong.add("%s: %d after %d".formatted(key, number, before));
      }
      notifyAll();
    }

    synchronized void gap(Changes.Gap gap) {
      wrong.add(gap.toString());
      notifyAll();
    }

    synchronized void await(Map<String, Long> all) throws InterruptedException {
      while (wrong.isEmpty() && !numbers.equals(all)) {
        wait();
      }
      assertThat(wrong).isEmpty();
    }
  }

  /** Counts up until it is told to stop, whatever becomes of single increments. */
  private static Thread count(Texts store, int first, AtomicBoolean over) {
    return Thread.startVirtualThread(() -> {
      for (int i = first; !over.get(); i = (i + 1) % KEYS) {
        try {
          store.increment("n:" + i, 1);
        } catch (UnknownOutcomeException e) {
          // the watch tells whether it was done
        }
      }
    });
  }

  private static Map<String, Long> numbers(Texts store) {
    Map<String, Long> numbers = new HashMap<>();
    for (int i = 0; i < KEYS; i++) {
      numbers.put("n:" + i, store.get("n:" + i).map(Long::parseLong).orElse(0L));
    }
    return numbers;
  }

  private static void awaitWrites(Texts store) {
    Map<String, Long> before = numbers(store);
    Await.value(
        "more writes",
        () -> numbers(store),
        now -> now.keySet().stream().allMatch(key -> now.get(key) >= before.get(key) + 20));
  }

  private interface Trouble {
    void make(ClientCluster cluster, Texts store) throws Exception;
  }

  private static void allIsSeenOnceDespite(boolean embedded, Trouble trouble) throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3)) {
      allIsSeenOnceDespite(cluster, embedded, trouble);
    }
  }

  private static void allIsSeenOnceDespite(ClientCluster cluster, boolean embedded, Trouble trouble)
      throws Exception {
    try (MemdiClient client = cluster.client()) {
      KeyValues store = client.keyValues();
      Texts texts = store.texts();
      Seen seen = new Seen();
      KeyValues watched = embedded ? cluster.nodes().keyValues(0) : store;
      try (Watch watch =
          watched.watch(Bytes.utf8("n:"), seen::change, seen::gap).toCompletableFuture().join()) {
        AtomicBoolean over = new AtomicBoolean();
        List<Thread> writers = List.of(count(texts, 0, over), count(texts, KEYS / 2, over));
        awaitWrites(texts);
        trouble.make(cluster, texts);
        awaitWrites(texts);
        over.set(true);
        for (Thread writer : writers) {
          writer.join();
        }
        seen.await(numbers(texts));
        assertThat(watch.ended().toCompletableFuture()).isNotDone();
      }
    }
  }

  private static int leader(ClientCluster cluster) {
    return cluster.nodes().leaderOf(Key.utf8("n:0"));
  }

  /** Meanwhile, more is written than the history of a shard holds. */
  @Test
  void slowCallbackBlocksNoRequestAndLearnsOfItsGap() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(1);
        MemdiClient client = cluster.client()) {
      Texts store = client.keyValues().texts();
      CountDownLatch busy = new CountDownLatch(1);
      CountDownLatch free = new CountDownLatch(1);
      CompletableFuture<Changes.Gap> missing = new CompletableFuture<>();
      try (Watch watch =
          client.watch(
              "k",
              change -> {
                busy.countDown();
                assertThatCode(free::await).doesNotThrowAnyException();
              },
              missing::complete)) {
        store.set("k", "first");
        busy.await();
        String large = "x".repeat(1 << 20);
        for (int i = 0; i < 40; i++) {
          store.set("k", large);
        }
        assertThat(missing).isNotDone();
        free.countDown();
        Changes.Gap gap = missing.get();
        assertThat(gap.from()).isLessThan(gap.to());
        assertThat(watch.ended().toCompletableFuture()).isNotDone();
      }
    }
  }

  @Test
  void closedClientEndsItsWatches() {
    MemdiClient client = SharedClusters.threeNodes().client();
    Watch watch = client.watch("k", change -> {}, gap -> {});

    client.close();

    assertThatThrownBy(() -> watch.ended().toCompletableFuture().get())
        .hasCauseInstanceOf(RefusedException.class);
  }

  @Test
  void stoppedNodeEndsItsWatches() {
    try (ClientCluster cluster = ClientCluster.start(1)) {
      Texts store = cluster.nodes().keyValues(0).texts();
      Watch watch = store.watch("k", change -> {}, gap -> {});
      cluster.kill(0);
      assertThatThrownBy(() -> watch.ended().toCompletableFuture().get())
          .hasCauseInstanceOf(RefusedException.class);
    }
  }

  @Test
  void killedLeaderCostsNoChange() throws Exception {
    allIsSeenOnceDespite(false, (cluster, store) -> cluster.kill(leader(cluster)));
  }

  @Test
  void plannedStopCostsNoChange() throws Exception {
    allIsSeenOnceDespite(false, (cluster, store) -> cluster.nodes().stop(leader(cluster)));
  }

  /** It may be cut off, or stopped by its machine: the connection does not end. */
  @Test
  void silentNodeCostsNoChange() throws Exception {
    allIsSeenOnceDespite(
        SharedClusters.threeNodes(),
        false,
        (cluster, store) -> {
          Relay relay = cluster.relays().get(leader(cluster));
          relay.silence(true);
          awaitWrites(store);
          relay.silence(false);
        });
  }

  @Test
  void watchOfAnEmbeddedNodeIsTheSame() throws Exception {
    allIsSeenOnceDespite(
        true,
        (cluster, store) -> {
          int leader = leader(cluster);
          cluster.kill(leader == 0 ? 1 : leader);
        });
  }

  private static ClientCluster withOrders(int shards) {
    return ClientCluster.start(
        1,
        "memdi.keyspaces = [{ name = default, shards = 1 }, { name = orders, shards = %d }]"
            .formatted(shards));
  }

  /** A new connection brings only the map of the default keyspace, so this watches another. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void watchAndNearCacheFollowAMoveToAnotherNumberOfShards(int shards) {
    List<String> keys = IntStream.range(0, 20).mapToObj(n -> "n:" + n).toList();
    Map<String, String> copy = new ConcurrentHashMap<>();
    try (ClientCluster before = withOrders(2);
        ClientCluster after = withOrders(shards);
        MemdiClient reader = before.client();
        MemdiClient writer = after.client()) {
      KeyValues orders = reader.keyspace("orders");
      Texts moved = writer.keyspace("orders").texts();
      keys.forEach(key -> moved.set(key, "restored"));
      try (NearCache<String> near = orders.nearCache("", Codec.TEXT, 100);
          Watch _ =
              orders
                  .texts()
                  .watch(
                      "n:",
                      change -> copy.put(change.key(), change.value().orElseThrow()),
                      _ -> keys.forEach(key -> copy.put(key, moved.get(key).orElseThrow())))) {
        before.relays().getFirst().switchTo(after.ports().getFirst());

        for (int round = 0; round < 5; round++) {
          String value = "round " + round;
          keys.forEach(key -> moved.set(key, value));
          for (String key : keys) {
            Await.value("the watched " + key, () -> copy.getOrDefault(key, ""), value::equals);
            Await.that("the cached " + key, () -> value.equals(near.get(key)));
          }
        }
      }
    }
  }
}
