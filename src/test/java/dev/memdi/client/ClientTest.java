package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.Texts;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client of a cluster in which nothing fails. */
@Tag("cluster")
@SharesClusters
class ClientTest {
  private static ClientCluster cluster;
  private static MemdiClient client;

  @BeforeAll
  static void start() {
    cluster = SharedClusters.threeNodes();
    client = cluster.client(0);
  }

  @AfterAll
  static void stop() {
    client.close();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Test
  void clientWritesWhatAnEmbeddedNodeReads() {
    KeyValues store = client.keyValues();
    for (int i = 0; i < 100; i++) {
      Key key = Key.utf8("shared:" + i);
      Result.Written written = await(store.set(key, Bytes.utf8("value " + i)));
      assertThat(await(cluster.nodes().keyValues(i % 3).get(key)))
          .contains(
              new Result.Found(Bytes.utf8("value " + i), written.revision(), Optional.empty()));
    }
    assertThat(await(store.count(Bytes.utf8("shared:")))).isEqualTo(100);
    assertThat(await(store.scan(Bytes.utf8("shared:"), Optional.empty(), 1000)).entries())
        .hasSize(100);
  }

  @Test
  void conditionsCountersAndBatchesAreThoseOfTheStore() {
    KeyValues store = client.keyValues();
    Key key = Key.utf8("{order}state");
    Key count = Key.utf8("{order}count");
    await(store.set(key, Bytes.utf8("new")));
    await(store.compareAndSet(key, Bytes.utf8("new"), Bytes.utf8("paid")));
    assertThatThrownBy(() -> await(store.compareAndSet(key, Bytes.utf8("new"), Bytes.utf8("paid"))))
        .cause()
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(e.refusal()).isInstanceOf(Refusal.ConditionFailed.class));
    assertThat(await(store.increment(count, 2))).isEqualTo(2);
    await(
        store.batch(
            List.of(new Operation.Check(key, Condition.PRESENT)),
            List.of(new Operation.Increment(count, 3))));
    assertThat(await(store.getMany(List.of(count, Key.utf8("absent")))))
        .satisfiesExactly(
            found -> assertThat(found.orElseThrow().value().utf8()).isEqualTo("5"),
            absent -> assertThat(absent).isEmpty());
    assertThat(await(store.delete(key))).isTrue();
  }

  @Test
  void manyRequestsAreAnsweredAtOnce() {
    KeyValues store = client.keyValues();
    List<CompletionStage<Long>> sums =
        IntStream.range(0, 5000)
            .mapToObj(i -> store.increment(Key.utf8("sum:" + i % 10), 1))
            .toList();
    sums.forEach(ClientTest::await);
    for (int i = 0; i < 10; i++) {
      assertThat(await(store.increment(Key.utf8("sum:" + i), 0))).isEqualTo(500);
    }
  }

  @Test
  void valuesMayBeAsLargeAsTheNodeAllows() {
    KeyValues store = client.keyValues();
    Key key = Key.utf8("large");
    Bytes value = Bytes.wrap(new byte[1024 * 1024]);
    await(store.set(key, value));
    assertThat(await(store.get(key)).orElseThrow().value()).isEqualTo(value);
    assertThatThrownBy(() -> await(store.set(key, Bytes.wrap(new byte[1024 * 1024 + 1]))))
        .hasCauseInstanceOf(RefusedException.class);
    assertThatThrownBy(() -> await(store.set(key, Bytes.wrap(new byte[5 * 1024 * 1024]))))
        .hasCauseInstanceOf(RefusedException.class);
    assertThat(await(store.contains(key))).isTrue();
  }

  /** Their answers take eight times what the node holds for a connection. */
  @Test
  void largeAnswersWaitForEachOther() {
    KeyValues store = client.keyValues();
    Key key = Key.utf8("large");
    await(store.set(key, Bytes.wrap(new byte[1024 * 1024])));
    List<CompletionStage<Optional<Result.Found>>> reads =
        IntStream.range(0, 32).mapToObj(i -> store.get(key)).toList();
    await(store.set(Key.utf8("small"), Bytes.EMPTY));
    reads.forEach(read -> assertThat(await(read)).isPresent());
  }

  @Test
  void textsReadSeveralKeys() {
    Texts store = client.keyValues().texts();
    assertThat(store.setIfAbsent("page:ä", "3", Duration.ofHours(1))).isTrue();
    assertThat(store.setIfAbsent("page:ä", "4", Duration.ofHours(1))).isFalse();
    store.set("page:a", "1");
    store.set("page:b", "\ufffd");

    assertThat(store.ttl("page:ä")).isPresent();
    assertThat(store.contains("page:a")).isTrue();
    assertThat(store.contains("page:")).isFalse();
    assertThat(store.getMany(List.of("page:ä", "page:", "page:a")))
        .containsExactly(Optional.of("3"), Optional.empty(), Optional.of("1"));
    assertThat(store.getMany(List.of())).isEmpty();
    Texts.Page first = store.scan("page:", Optional.empty(), 2);
    assertThat(first.entries())
        .containsExactly(Map.entry("page:a", "1"), Map.entry("page:b", "\ufffd"));
    assertThat(store.scan("page:", first.next(), 2))
        .isEqualTo(new Texts.Page(Map.of("page:ä", "3"), Optional.empty()));
  }

  @Test
  void textsRefuseToReadBytesThatAreNoText() {
    KeyValues bytes = client.keyValues();
    Bytes latin1 = Bytes.wrap(new byte[] {'M', (byte) 0xfc});
    bytes.set(Key.utf8("raw:value"), latin1).toCompletableFuture().join();
    bytes.sets().add(Key.utf8("raw:set"), latin1).toCompletableFuture().join();
    bytes.hashes().set(Key.utf8("raw:hash"), Bytes.utf8("f"), latin1).toCompletableFuture().join();
    Texts store = bytes.texts();

    for (Runnable read :
        List.<Runnable>of(
            () -> store.get("raw:value"),
            () -> store.getMany(List.of("raw:value")),
            () -> store.scan("raw:", Optional.empty(), 9),
            () -> store.sets().members("raw:set"),
            () -> store.sets().forEach("raw:set", _ -> {}),
            () -> store.hashes().get("raw:hash", "f"),
            () -> store.hashes().getMany("raw:hash", List.of("f")),
            () -> store.hashes().getAll("raw:hash"),
            () -> store.hashes().forEach("raw:hash", (_, _) -> {}))) {
      assertThatThrownBy(read::run)
          .isInstanceOf(RefusedException.class)
          .hasMessageContainingAll("the key raw:", "not UTF-8");
    }
  }

  @Test
  void textsWaitForTheirResult() {
    Texts store = client.keyspace("default").texts();
    store.set("{t}greeting", "hello");
    assertThat(store.get("{t}greeting")).contains("hello");
    assertThat(store.get("{t}none")).isEmpty();
    assertThat(store.setIfAbsent("{t}greeting", "other")).isFalse();
    assertThat(store.compareAndSet("{t}greeting", "hello", "bye")).isTrue();
    assertThat(store.compareAndSet("{t}greeting", "hello", "bye")).isFalse();
    assertThatThrownBy(() -> store.increment("{t}greeting", 1))
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(e.refusal()).isInstanceOf(Refusal.NotAnInteger.class));
    assertThat(store.delete("{t}greeting")).isTrue();
  }

  @Test
  void unknownKeyspaceIsAnError() {
    assertThatThrownBy(() -> client.keyspace("none"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("there is no keyspace 'none'");
  }

  @Test
  void clientThatFindsNoNodeSaysSo() throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> hangUp(listener));
      assertThatThrownBy(() -> MemdiClient.connect("memdi://127.0.0.1:" + listener.getLocalPort()))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("no node has answered");
    }
  }

  private static void hangUp(ServerSocket listener) {
    try {
      listener.accept().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
