package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.testkit.MemdiTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Conditions and locks in a keyspace without leaders, on three real nodes. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class LeaderlessLocksTest {
  private static final Duration LEASE = Duration.ofSeconds(60);

  private MemdiTestKit cluster;

  @BeforeEach
  void start() {
    cluster =
        MemdiTestKit.start(
            3,
            ConfigFactory.parseString(
                """
                memdi.keyspaces = [
                  { name = default, shards = 1 }
                  { name = locks, mode = leaderless }
                ]
                """));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private KeyValues locks(int node) {
    return cluster.node(node).keyspace("locks");
  }

  @Test
  void onlyOneOfManyTakesAKey() {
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
                .administration()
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
