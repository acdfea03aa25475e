package dev.memdi.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.QuorumGet;
import dev.memdi.Texts;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class QuorumGetTest {
  private static final String KEY = "key1";

  @Test
  void eachReplicaAnswersSeparately() {
    try (ClientCluster cluster = ClientCluster.start(3);
        MemdiClient client = cluster.client()) {
      List<Texts> stores =
          List.of(client.keyValues().texts(), cluster.nodes().keyValues(1).texts());
      for (Texts store : stores) {
        assertThat(store.quorumGet("none").awaitAll(30, SECONDS).orElseThrow().mostUpToDate())
            .isEmpty();
        for (int write = 0; write < 20; write++) {
          store.set(KEY, "value " + write);
          Copies all = store.quorumGet(KEY).awaitAll(30, SECONDS).orElseThrow();
          assertThat(newest(all)).as("the leader is among all").isEqualTo("value " + write);
          assertThat(nodes(all)).containsExactlyInAnyOrder("node-0", "node-1", "node-2");
        }
        String large = "needs a reservation".repeat(10_000);
        store.set(KEY, large);
        Copies ofLarge = store.quorumGet(KEY).awaitAll(30, SECONDS).orElseThrow();
        assertThat(newest(ofLarge).equals(large)).isTrue();
        store.set(KEY, "newest");
        awaitApplied(store);
        assertThat(newest(majority(store))).isEqualTo("newest");
      }

      int leader = cluster.nodes().leaderOf(Key.utf8(KEY));
      cluster.kill(leader);
      Texts survivor = cluster.nodes().keyValues((leader + 1) % 3).texts();
      for (Texts store : List.of(stores.getFirst(), survivor)) {
        Copies rest = majority(store);
        assertThat(newest(rest)).as("without its leader").isEqualTo("newest");
        assertThat(nodes(rest)).hasSize(2).doesNotContain("node-" + leader);
        assertThat(store.quorumGet(KEY).awaitAll(200, MILLISECONDS)).isEmpty();
      }
      cluster.kill((leader + 1) % 3);
      assertThat(stores.getFirst().quorumGet(KEY).awaitQuorum(200, MILLISECONDS)).isEmpty();
    }
  }

  private static Copies majority(Texts store) {
    return store.quorumGet(KEY).awaitQuorum(30, SECONDS).orElseThrow();
  }

  private static String newest(Copies copies) {
    return copies.mostUpToDate().orElseThrow().value().utf8();
  }

  private static List<String> nodes(Copies copies) {
    return copies.copies().stream().map(Copies.Copy::node).toList();
  }

  /** A follower applies a write a little after it was acknowledged. */
  private static void awaitApplied(Texts store) {
    Await.until(
        "the write in all replicas",
        () -> {
          Copies all = store.quorumGet(KEY).awaitAll(30, SECONDS).orElseThrow();
          return Await.unless(!all.differ(), all.toString());
        });
  }

  /** With its log on disk the replica stays a voter, so the read can only end with its answer. */
  @Test
  void replicaThatIsBackInTimeAnswers(@TempDir Path data) throws Exception {
    try (MemdiTestKit cluster =
        MemdiTestKit.start(3, node -> onDisk(data.resolve("node-" + node)))) {
      Texts store = cluster.keyValues(0).texts();
      store.set(KEY, "value");
      awaitApplied(store);
      cluster.kill(2);
      FutureTask<Optional<Copies>> all =
          new FutureTask<>(() -> store.quorumGet(KEY).awaitAll(90, SECONDS));
      Thread.startVirtualThread(all);
      assertThat(store.quorumGet(KEY).awaitAll(200, MILLISECONDS)).isEmpty();
      assertThat(all.isDone()).isFalse();

      cluster.restart(2);

      Copies copies = all.get().orElseThrow();
      assertThat(nodes(copies)).containsExactlyInAnyOrder("node-0", "node-1", "node-2");
      assertThat(newest(copies)).isEqualTo("value");
    }
  }

  private static Config onDisk(Path data) {
    return ConfigFactory.parseMap(
        Map.of(
            "memdi.node.data",
            data.toString(),
            "memdi.cluster.durability",
            "sync",
            "memdi.cluster.shards",
            1));
  }

  @Test
  void anyTimeoutWillDo() {
    try (ClientCluster cluster = ClientCluster.start(1);
        MemdiClient client = cluster.client()) {
      for (KeyValues store : List.of(client.keyValues(), cluster.nodes().keyValues(0))) {
        QuorumGet read = store.texts().quorumGet(KEY);
        assertThat(read.awaitQuorum(Long.MAX_VALUE, SECONDS)).isPresent();
        assertThat(read.awaitAll(-1, SECONDS)).isEmpty();
      }
    }
  }
}
