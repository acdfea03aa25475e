package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.UnknownOutcomeException;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client uses a keyspace without leaders, on three real nodes. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@SharesClusters
class LeaderlessClientTest {

  private static final Key KEY = Key.utf8("alice");

  private static ClientCluster cluster;

  @BeforeAll
  static void start() {
    cluster = SharedClusters.threeNodes();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Test
  void clientDoesWhatNeedsNoLeader() {
    try (MemdiClient client = cluster.client()) {
      KeyValues carts = client.keyspace("carts");
      Key key = Key.utf8("done:1");
      assertThat(await(carts.set(key, Bytes.utf8("online"), Duration.ofHours(1))).created())
          .isTrue();
      assertThat(await(carts.get(key)).flatMap(Result.Found::ttl)).isPresent();
      Map<Key, Bytes> more =
          Map.of(Key.utf8("done:2"), Bytes.utf8("a"), Key.utf8("done:3"), Bytes.utf8("b"));
      await(carts.setAll(more));
      assertThat(await(carts.getMany(List.copyOf(more.keySet())))).allMatch(Optional::isPresent);
      assertThat(await(carts.delete(Key.utf8("done:3")))).isTrue();
      assertThat(await(carts.contains(Key.utf8("done:3")))).isFalse();
      assertThat(await(carts.count(Bytes.utf8("done:")))).isEqualTo(2);
      assertThat(await(carts.scan(Bytes.utf8("done:"), Optional.empty(), 10)).entries())
          .extracting(entry -> entry.key().toString())
          .containsExactly("done:1", "done:2");
      assertThat(client.keyValues().texts().get("done:1")).as("in another keyspace").isEmpty();
    }
  }

  @Test
  void clientReplacesSiblings() {
    try (MemdiClient client = cluster.client()) {
      KeyValues lists = client.keyspace("lists").with(Ack.ALL).with(Consistency.QUORUM);
      await(lists.set(KEY, Bytes.utf8("milk")));
      await(lists.set(KEY, Bytes.utf8("bread")));
      Result.Versions seen = await(lists.versions(KEY));
      assertThat(seen.versions())
          .extracting(version -> version.value().utf8())
          .containsExactly("bread", "milk");
      await(lists.replace(KEY, seen.context(), Bytes.utf8("milk, bread")));
      assertThat(await(lists.get(KEY)).map(found -> found.value().utf8())).contains("milk, bread");
      await(lists.forget(KEY, await(lists.versions(KEY)).context()));
      assertThat(await(lists.get(KEY))).isEmpty();
    }
  }

  @Test
  void applicationReadsItsOwnWrites() {
    try (MemdiClient client = cluster.client()) {
      await(client.keyValues().set(KEY, Bytes.EMPTY)); // opens more connections
      KeyValues carts = client.keyspace("carts").with(Ack.ONE);
      for (int i = 0; i < 200; i++) {
        Bytes value = Bytes.utf8("own " + i);
        await(carts.set(KEY, value));
        assertThat(await(carts.get(KEY)).map(Result.Found::value)).contains(value);
      }
    }
  }

  /** What only a leader can do. */
  private static final List<Consumer<KeyValues>> NEED_LEADER =
      List.of(store -> store.quorumGet(KEY).awaitQuorum(5, TimeUnit.SECONDS));

  private static String refusal(Consumer<KeyValues> work, KeyValues store) {
    try {
      work.accept(store);
      return "none";
    } catch (RefusedException e) {
      return e.getMessage();
    } catch (CompletionException e) {
      assertThat(e).hasCauseInstanceOf(RefusedException.class);
      return e.getCause().getMessage();
    }
  }

  @Test
  void operationThatNeedsALeaderFailsAsInAnEmbeddedNode() {
    KeyValues embedded = cluster.nodes().node(0).keyspace("carts");
    try (MemdiClient client = cluster.client()) {
      KeyValues carts = client.keyspace("carts");
      assertThat(NEED_LEADER)
          .allSatisfy(work ->
              assertThat(refusal(work, carts))
                  .isEqualTo(refusal(work, embedded))
                  .contains("needs a leader"));
    }
  }

  /** Somebody else may have changed the key since the silent node did the write. */
  @Test
  @Tag("long")
  void writeWithoutAnswerIsNotRetriedAtAnotherNode() {
    Key key = Key.utf8("late");
    try (MemdiClient client = cluster.client()) {
      KeyValues carts = client.keyspace("carts");
      int used = cluster.used(carts);
      cluster.relays().get(used).silence(true);
      CompletionStage<?> write = carts.within(Duration.ofSeconds(3)).set(key, Bytes.utf8("late"));
      await(
          cluster
              .nodes()
              .node((used + 1) % 3)
              .keyspace("carts")
              .set(key, Bytes.utf8("somebody else's")));
      Await.that(
          "the other write arrives",
          () -> await(carts.within(Duration.ofMinutes(1)).get(key)).isPresent());
      assertThatThrownBy(() -> await(write)).hasCauseInstanceOf(UnknownOutcomeException.class);
      assertThat(await(carts.get(key)).map(Result.Found::value))
          .contains(Bytes.utf8("somebody else's"));
    } finally {
      cluster.relays().forEach(relay -> relay.silence(false));
    }
  }
}
