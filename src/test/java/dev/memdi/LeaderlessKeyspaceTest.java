package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A keyspace without leaders on three real nodes. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class LeaderlessKeyspaceTest {
  private static final String SETTINGS =
      """
      memdi.keyspaces = [
        { name = default, shards = 1 }
        { name = carts, mode = leaderless }
      ]
      """;

  private MemdiTestKit cluster;

  @BeforeEach
  void start() {
    cluster = MemdiTestKit.start(3, ConfigFactory.parseString(SETTINGS));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private KeyValues carts(int node) {
    return cluster.node(node).keyspace("carts");
  }

  private static Key key(int number) {
    return Key.utf8("cart:" + number);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private List<Optional<Bytes>> all(int node) {
    List<Key> keys = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      keys.add(key(i));
    }
    return join(carts(node).getMany(keys)).stream()
        .map(found -> found.map(Result.Found::value))
        .toList();
  }

  private void awaitLevel(int node, int other) {
    Await.success("equal copies", () -> assertThat(all(node)).isEqualTo(all(other)));
  }

  @Test
  void restartedNodeGetsWhatTheOthersHave() {
    for (int i = 0; i < 100; i++) {
      join(carts(i % 3).set(key(i), Bytes.utf8("1")));
    }
    awaitLevel(0, 1);
    awaitLevel(0, 2);
    assertThat(all(0)).hasSize(100).allMatch(Optional::isPresent);

    cluster.kill(2);
    for (int i = 0; i < 50; i++) {
      join(carts(i % 2).delete(key(i)));
    }
    cluster.restart(2);
    awaitLevel(2, 0);
    assertThat(all(2).subList(0, 50)).allMatch(Optional::isEmpty);
    assertThat(all(2).subList(50, 100)).allMatch(Optional::isPresent);
  }

  @Test
  void lastNodeContinuesAlone() {
    for (int i = 0; i < 100; i++) {
      join(carts(i % 3).set(key(i), Bytes.utf8("1")));
    }
    awaitLevel(2, 0);
    awaitLevel(2, 1);
    cluster.kill(0);
    cluster.kill(1);
    KeyValues alone = carts(2).with(Ack.ONE);
    join(alone.set(key(0), Bytes.utf8("2")));
    assertThat(join(alone.get(key(0))).orElseThrow().value()).isEqualTo(Bytes.utf8("2"));
    assertThat(join(alone.count(Bytes.EMPTY))).isEqualTo(100);
  }
}
