package dev.memdi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Conditions and locks in a keyspace without leaders, on real nodes. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class LeaderlessLocksTest {
  private static final Duration LEASE = Duration.ofSeconds(60);

  @TempDir private Path data;
  private MemdiTestKit cluster;

  /** Starts nodes with these entries of {@code memdi.keyspaces}. */
  private void start(int nodes, String keyspaces) {
    cluster =
        MemdiTestKit.start(
            nodes,
            node ->
                ConfigFactory.parseString(
                        "memdi { cluster.durability = memory, keyspaces = [%s] }"
                            .formatted(keyspaces))
                    .withValue(
                        "memdi.node.data",
                        ConfigValueFactory.fromAnyRef(data.resolve("node-" + node).toString())));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private KeyValues locks(int node) {
    return cluster.node(node).keyspace("locks");
  }

  @Test
  void keyspaceInMemoryLeavesNoLockOnDisk() throws IOException {
    start(
        1,
        "{ name = default, shards = 1, durability = sync }, { name = locks, mode = leaderless }");
    Key lock = Key.utf8("lock");
    locks(0).setIf(Condition.ABSENT, lock, Bytes.utf8("alice")).toCompletableFuture().join();
    locks(0).delete(lock).toCompletableFuture().join();
    cluster.stop(0);
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, ISO_8859_1).contains("alice")).as("%s", file).isFalse();
      }
    }
    cluster.restart(0);
    assertThat(locks(0).texts().tryLock("lock", LEASE)).isPresent();
  }

  /** The test kit expects three nodes. */
  @Test
  void fourthNodeWithADiskCountsUntilItIsRemoved() {
    start(
        4,
        "{ name = default, shards = 1, durability = sync },"
            + " { name = locks, mode = leaderless, durability = sync }");
    Await.until("four copies", () -> Await.unless(copies() == 4, "fewer"));
    cluster.stop(3);
    Await.until(
        "the stopped node to leave",
        () -> Await.unless(writeToAll().contains("count until they are removed"), writeToAll()));
    Await.until( // it is in no shard, so only the catalog knows it
        "its removal",
        () -> {
          var verdict =
              cluster.node(0).administration().removeNode("node-3").toCompletableFuture().join();
          return Await.unless(copies() == 3, verdict.toString());
        });
  }

  private Outcome write(Ack ack) {
    Operation set = Operation.Set.of(Key.utf8("k"), Bytes.EMPTY);
    return locks(0).with(ack).execute(set).toCompletableFuture().join();
  }

  private String writeToAll() {
    return write(Ack.ALL).toString();
  }

  private int copies() {
    return write(Ack.ONE) instanceof Outcome.Done(_, Assurance.Copies(_, _, int of)) ? of : 0;
  }

  @Test
  void onlyOneOfManyTakesAKey() {
    start(3, "{ name = default, shards = 1 }, { name = locks, mode = leaderless }");
    for (int round = 0; round < 20; round++) {
      Key key = Key.utf8("k" + round);
      List<CompletableFuture<Boolean>> attempts = new ArrayList<>();
      for (int i = 0; i < 9; i++) {
        attempts.add(
            locks(i % 3)
                .execute(new Operation.Set(key, Bytes.utf8("" + i), Expiry.NEVER, Condition.ABSENT))
                .toCompletableFuture()
                .thenApply(Outcome.Done.class::isInstance));
      }
      assertThat(attempts.stream().map(CompletableFuture::join).filter(taken -> taken)).hasSize(1);
    }
    assertThat(
            cluster
                .node(0)
                .clusterAdministration()
                .cluster()
                .toCompletableFuture()
                .join()
                .shards()
                .stream()
                .flatMap(shard -> cluster.node(0).routers().keyspaceOf(shard.shard()).stream())
                .map(Keyspace::name))
        .containsExactly(Keyspace.DEFAULT, Keyspace.REFEREE);
    cluster.kill(0);
    assertThat(locks(1).texts().tryLock("lock", LEASE)).isPresent();
    assertThat(locks(2).texts().tryLock("lock", LEASE)).isEmpty();
  }
}
