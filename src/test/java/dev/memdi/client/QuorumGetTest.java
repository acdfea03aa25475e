package dev.memdi.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.QuorumGet;
import dev.memdi.Texts;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
class QuorumGetTest {
  private static final String KEY = "key1";

  @Test
  void copiesAnswerEachForItself() {
    try (ClientCluster cluster = ClientCluster.start(3);
        MemdiClient client = cluster.client()) {
      List<Texts> stores =
          List.of(client.keyValues().texts(), cluster.nodes().keyValues(1).texts());
      for (Texts store : stores) {
        assertThat(store.quorumGet("none").awaitAll(30, SECONDS).orElseThrow().mostUpToDate())
            .isEmpty();
        store.set(KEY, "newest");
        assertThat(awaitValue(store)).isEqualTo("newest");
        Copies all = store.quorumGet(KEY).awaitAll(30, SECONDS).orElseThrow();
        assertThat(all.copies())
            .extracting(Copies.Copy::node)
            .containsExactlyInAnyOrder("node-0", "node-1", "node-2");
      }

      int leader = cluster.nodes().leaderOf(Key.utf8(KEY));
      cluster.kill(leader);
      Texts survivor = cluster.nodes().keyValues((leader + 1) % 3).texts();
      for (Texts store : List.of(stores.getFirst(), survivor)) {
        assertThat(awaitValue(store)).as("without its leader").isEqualTo("newest");
        assertThat(store.quorumGet(KEY).awaitAll(200, MILLISECONDS)).isEmpty();
      }
      cluster.kill((leader + 1) % 3);
      assertThat(stores.getFirst().quorumGet(KEY).awaitQuorum(200, MILLISECONDS)).isEmpty();
    }
  }

  /** A follower applies a write a little after it was acknowledged. */
  private static String awaitValue(Texts store) {
    while (true) {
      Copies majority = store.quorumGet(KEY).awaitQuorum(30, SECONDS).orElseThrow();
      if (majority.mostUpToDate().isPresent()) {
        return majority.mostUpToDate().get().value().utf8();
      }
    }
  }

  /** What the first question found may be a copy that has gone, or a connection that breaks. */
  @Test
  void copyThatIsBackInTimeAnswers() throws Exception {
    try (ClientCluster cluster = ClientCluster.start(3)) {
      Texts store = cluster.nodes().keyValues(0).texts();
      store.set(KEY, "value");
      cluster.kill(2);
      FutureTask<Optional<Copies>> all =
          new FutureTask<>(() -> store.quorumGet(KEY).awaitAll(60, SECONDS));
      Thread.startVirtualThread(all);
      cluster.nodes().restart(2);
      assertThat(all.get()).isPresent(); // with two copies if the third is just being replaced
    }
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
