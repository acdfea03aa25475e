package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Codec;
import dev.memdi.Lock;
import dev.memdi.Memdi;
import dev.memdi.MemdiClient;
import dev.memdi.NearCache;
import dev.memdi.Texts;
import dev.memdi.Watch;
import dev.memdi.api.Bytes;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.http.watch.EventStreamReader;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that follow changes while real nodes reshard. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class ReshardedWatchesTest {
  private static final int KEYS = 12;
  private static final Duration HOUR = Duration.ofHours(1);

  private final ClientCluster cluster =
      ClientCluster.start(
          3,
          """
          memdi.cluster.shards = 2
          memdi.resharding.drop-after = 1h
          memdi.node.http { enabled = on, port = 0 }
          """);
  private final Texts embedded = cluster.nodes().node(0).keyValues().texts();
  private final List<String> written = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void reshard(int shards) {
    Memdi node = cluster.nodes().node(0);
    Verdict verdict =
        node.clusterAdministration()
            .execute(new AdminCommand.ReshardKeyspace("default", shards))
            .toCompletableFuture()
            .join();
    assertThat(verdict).isInstanceOf(Verdict.Accepted.class);
    Await.that(
        shards + " shards",
        () ->
            node.clusterAdministration()
                    .reshardings()
                    .toCompletableFuture()
                    .join()
                    .getFirst()
                    .shards()
                == shards);
  }

  private void incrementAll() {
    for (int i = 0; i < KEYS; i++) {
      written.add("n:" + i + "=" + embedded.increment("n:" + i, 1));
    }
  }

  /** The next changes must be those that were written, in the order of each key. */
  private void expectWritten(Callable<String> next) throws Exception {
    List<String> seen = new ArrayList<>();
    while (seen.size() < written.size()) {
      seen.add(next.call());
      assertThat(seen.getLast()).startsWith("n:");
    }
    assertThat(byKey(seen)).isEqualTo(byKey(written));
  }

  private static Map<String, List<String>> byKey(List<String> changes) {
    return changes.stream().collect(Collectors.groupingBy(it -> it.substring(0, it.indexOf('='))));
  }

  private static Watch watch(Texts store, Queue<String> seen) {
    return store.watch(
        "n:",
        change -> seen.add(change.key() + "=" + change.value().orElseThrow()),
        gap -> seen.add(gap.toString()));
  }

  private EventStreamReader watchHttp(String from) throws IOException {
    int port = cluster.nodes().node(1).serveHttp().orElseThrow().getPort();
    return new EventStreamReader(
        URI.create("http://127.0.0.1:%d/watch?prefix=n:&from=%s".formatted(port, from))
            .toURL()
            .openStream());
  }

  private static String nextChange(EventStreamReader events) {
    return events
        .nextEvent()
        .data()
        .replaceAll(".*\"key\":\"(.*)\",\"value\":\"(\\d+)\".*", "$1=$2");
  }

  @Test
  void watchesGetEachChangeOnceAndInOrder() throws Exception {
    BlockingQueue<String> remote = new LinkedBlockingQueue<>();
    BlockingQueue<String> local = new LinkedBlockingQueue<>();
    try (MemdiClient client = cluster.client();
        MemdiClient idle = cluster.client();
        RawRespClient subscriber = new RawRespClient(cluster.ports().get(2));
        EventStreamReader http = watchHttp("start");
        Watch _ = watch(client.keyValues().texts(), remote);
        Watch _ = watch(cluster.nodes().node(1).keyValues().texts(), local)) {
      assertThat(subscriber.call("CONFIG", "SET", "notify-keyspace-events", "E$")).isEqualTo("+OK");
      subscriber.call("SUBSCRIBE", "__keyevent@0__:incrby");
      for (int shards : List.of(1, 2, 5)) {
        var done = CompletableFuture.runAsync(() -> reshard(shards), Thread::startVirtualThread);
        while (!done.isDone()) {
          incrementAll();
        }
        done.join();
      }
      incrementAll();

      expectWritten(remote::take);
      expectWritten(local::take);
      expectWritten(() -> nextChange(http));
      Map<String, Integer> counts = new HashMap<>();
      expectWritten(() -> {
        String key = subscriber.read().replaceAll(".*(n:\\d+).*", "$1");
        return key + "=" + counts.merge(key, 1, Integer::sum);
      });
      try (EventStreamReader resumed = watchHttp("1.1")) {
        expectWritten(() -> nextChange(resumed));
      }
      written.clear();
      BlockingQueue<String> late = new LinkedBlockingQueue<>();
      try (Watch _ = watch(idle.keyValues().texts(), late)) {
        incrementAll();
        expectWritten(late::take);
      }
    }
  }

  @Test
  void cachesLocksAndWaitsSurviveAMerge() throws Exception {
    embedded.set("c:a", "old");
    try (MemdiClient client = cluster.client();
        NearCache<String> cache = client.keyValues().nearCache("c:", Codec.TEXT, 10);
        RawRespClient tracking = new RawRespClient(cluster.ports().get(1))) {
      Texts remote = client.keyValues().texts();
      Lock lock = remote.tryLock("lock", HOUR).orElseThrow();
      var pop = client.keyValues().lists().takeFirst(Key.utf8("a"), HOUR);
      assertThat(cache.get("a")).isEqualTo("old");
      tracking.call("HELLO", "3");
      tracking.call("CLIENT", "TRACKING", "ON");
      tracking.call("GET", "c:a");

      reshard(1);

      assertThat(tracking.read()).isEqualTo("[invalidate, [c:a]]");
      assertThat(tracking.call("GET", "c:a")).isEqualTo("old");
      embedded.set("c:a", "new");
      assertThat(tracking.read()).isEqualTo("[invalidate, [c:a]]");
      Await.value("the new value", () -> cache.get("a"), "new"::equals);
      assertThat(
              remote
                  .quorumGet("c:a")
                  .awaitAll(1, TimeUnit.MINUTES)
                  .flatMap(Copies::mostUpToDate)
                  .map(found -> found.value().utf8()))
          .contains("new");
      tracking.call("RPUSH", "a", "job");
      assertThat(pop.result().toCompletableFuture().get()).contains(Bytes.utf8("job"));
      assertThat(remote.tryLock("lock", HOUR)).isEmpty();
      lock.close();
      try (Lock next = remote.tryLock("lock", HOUR).orElseThrow()) {
        assertThat(next.fence()).isGreaterThan(lock.fence());
      }
    }
  }
}
