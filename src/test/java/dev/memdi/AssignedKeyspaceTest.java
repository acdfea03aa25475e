package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A keyspace without leaders whose keys are on some of the nodes. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class AssignedKeyspaceTest {
  private static final String SETTINGS =
      """
      memdi.keyspaces = [
        { name = default, shards = 1 }
        { name = carts, mode = leaderless, copies = 3 }
      ]
      """;

  private final MemdiTestKit cluster = MemdiTestKit.start(4, ConfigFactory.parseString(SETTINGS));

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

  private void expectAll(int node) {
    Await.success(
        "all keys",
        () -> {
          assertThat(join(carts(node).count(Bytes.EMPTY))).isEqualTo(100);
          for (int i = 0; i < 100; i++) {
            assertThat(join(carts(node).get(key(i)))).isPresent();
          }
          return true;
        });
  }

  @Test
  void everyNodeServesAllKeysWhereverTheyAre() {
    for (int i = 0; i < 100; i++) {
      join(carts(i % 4).with(Ack.ALL).set(key(i), Bytes.utf8("1")));
    }
    for (int node = 0; node < 4; node++) {
      expectAll(node);
    }
    cluster.kill(3);
    for (int i = 0; i < 100; i++) {
      join(carts(i % 3).set(key(i), Bytes.utf8("2")));
    }
    cluster.restart(3);
    expectAll(3);
    KeyValues restarted = carts(3).with(Consistency.QUORUM);
    for (int i = 0; i < 100; i++) {
      assertThat(join(restarted.get(key(i))).orElseThrow().value()).isEqualTo(Bytes.utf8("2"));
    }
  }
}
