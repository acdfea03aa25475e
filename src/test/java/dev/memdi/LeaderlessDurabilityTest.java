package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leaderless keyspace whose durability changes between the lives of a node. */
@Tag("cluster")
@Tag("long")
class LeaderlessDurabilityTest {
  private static final Key KEY = Key.utf8("k");

  @TempDir private Path data;

  private MemdiTestKit start(String settings) {
    return MemdiTestKit.start(
        1,
        ConfigFactory.parseString(
            """
            memdi.node.data = "%s"
            memdi.keyspaces = [
              { name = default, shards = 1, durability = sync }
              { name = carts, mode = leaderless, %s }
            ]
            """
                .formatted(data, settings)));
  }

  private static KeyValues carts(MemdiTestKit cluster) {
    return cluster.node(0).keyspace("carts");
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private String notedOnDisk() {
    try {
      return Files.readString(data.resolve("leaderless-keyspaces.txt"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void dataAreThereAfterARestartAndGoneAfterALifeInMemory() throws Exception {
    try (MemdiTestKit cluster = start("durability = async")) {
      get(carts(cluster).with(Ack.DISK).set(KEY, Bytes.utf8("v")));
    }
    try (MemdiTestKit cluster = start("durability = sync")) {
      assertThat(get(carts(cluster).get(KEY))).isPresent();
    }
    try (MemdiTestKit cluster = start("durability = memory")) {
      assertThat(get(carts(cluster).get(KEY))).isEmpty();
      Await.value("the note is gone", this::notedOnDisk, String::isEmpty);
    }
    try (MemdiTestKit cluster = start("durability = sync")) {
      assertThat(get(carts(cluster).get(KEY))).isEmpty();
    }
  }

  /** Until now, each node had all keys. Then there is one copy of each. */
  @Test
  void dataAreThereWhenTheKeyspaceGetsCopies() throws Exception {
    try (MemdiTestKit cluster = start("durability = sync")) {
      get(carts(cluster).set(KEY, Bytes.utf8("v")));
    }
    for (String copies : List.of("copies = 1", "copies = 1", "")) {
      try (MemdiTestKit cluster = start("durability = sync, " + copies)) {
        assertThat(get(carts(cluster).with(Consistency.QUORUM).get(KEY))).isPresent();
      }
    }
  }
}
