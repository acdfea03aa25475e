package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/**
 * Clients write through the followers, and read at the leader as soon as they have their answers.
 * The proxies between the nodes let such a read overtake the follower's acknowledgement.
 */
@Tag("cluster")
@Tag("long")
class RealFollowerAnswersTest {
  private static final int ROUNDS = 300;
  private static final String KEYSPACES =
      "[{name=default},{name=async,shards=1,durability=async},{name=memory,shards=1,durability=memory}]";
  private static final ProxiedWiring WIRING = new ProxiedWiring();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.through(WIRING, 1)
          .outwaitingStalls()
          .on(new PlainDisks())
          .with("memdi.keyspaces", KEYSPACES)
          .preparing(RealFollowerAnswersTest::prepare);

  private static void prepare(Node node) {
    EmbeddedNode.embed(node);
    WIRING.prepare(node);
    node.serveResp();
  }

  @ParameterizedTest
  @CsvSource({"default, 0", "async, 1", "memory, 2"})
  void aReadAtTheLeaderSeesWhatAFollowerHasAnswered(String keyspace, int shard) throws Exception {
    Node leader = CLUSTER.awaitLeader(shard, CLUSTER.nodes());
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> clients = new ArrayList<>();
      for (Node follower : CLUSTER.without(leader)) {
        clients.add(threads.submit(() -> race(follower, leader, keyspace)));
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
  }

  @Test
  void waitEndsAlthoughAVoterAlwaysLags() throws Exception {
    Node leader = CLUSTER.awaitLeader(2, CLUSTER.nodes());
    AtomicBoolean busy = new AtomicBoolean(true);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        writers.add(threads.submit(() -> writeWhile(busy, leader)));
      }
      try (Jedis redis = connect(leader, "memory")) {
        for (int round = 0; round < 10; round++) {
          redis.set("awaited", "v");
          assertThat(redis.waitReplicas(2, 10_000)).isEqualTo(2);
        }
      } finally {
        busy.set(false);
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
    }
  }

  private static void writeWhile(AtomicBoolean busy, Node node) {
    try (Jedis redis = connect(node, "memory")) {
      while (busy.get()) {
        redis.set("load", "v");
      }
    }
  }

  private static void race(Node follower, Node leader, String keyspace) {
    String key = follower.name() + ":key";
    String renamed = follower.name() + ":renamed";
    try (Jedis writer = connect(follower, keyspace);
        Jedis reader = connect(leader, keyspace)) {
      for (int round = 0; round < ROUNDS; round++) {
        String value = Integer.toString(round);
        writer.set(key, value);
        assertThat(reader.get(key)).isEqualTo(value);
        writer.rename(key, renamed);
        assertThat(reader.get(renamed)).isEqualTo(value);
        writer.del(renamed);
        assertThat(reader.keys(follower.name() + ":*")).isEmpty();
      }
    }
  }

  private static Jedis connect(Node node, String keyspace) {
    Jedis redis = new Jedis("127.0.0.1", node.respPort(), 30_000);
    redis.sendCommand(Protocol.Command.CLIENT, "KEYSPACE", keyspace);
    return redis;
  }
}
