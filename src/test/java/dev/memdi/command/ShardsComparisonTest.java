package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Key;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.command.bitmap.BitmapComparisonTest;
import dev.memdi.command.bitmap.LongStringComparisonTest;
import dev.memdi.command.geo.GeoComparisonTest;
import dev.memdi.command.hash.FieldTtlComparisonTest;
import dev.memdi.command.hyperloglog.HyperLogLogComparisonTest;
import dev.memdi.command.list.ListComparisonTest;
import dev.memdi.command.set.SetAlgebraComparisonTest;
import dev.memdi.command.sort.SortComparisonTest;
import dev.memdi.command.sortedset.SortedSetComparisonTest;
import dev.memdi.command.stream.StreamComparisonTest;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.routing.Router;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The random commands of all types, in pipelines and transactions over eight shards. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
class ShardsComparisonTest {
  private static final String SHARDS = "memdi.cluster.shards = 8\n";

  private static final int COMMANDS = TestProfile.size(120, RandomComparison.COMMANDS_PER_SEED);

  @TempDir private Path directory;

  @BeforeAll
  static void needsRedis() throws IOException, InterruptedException {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 or newer here");
  }

  @Test
  void inMemory() throws IOException {
    try (RespNode node = RespNode.start(1, SHARDS)) {
      compare(node, 0, 2);
    }
  }

  @Test
  void withRocksDbAndFrequentFlushes() throws IOException {
    String settings =
        """
        memdi.node.data = "%s"
        memdi.keyspaces = [ { name = default, durability = async, engine = rocksdb } ]
        memdi.raft.snapshot.log-entries = 40
        """;
    try (RespNode node =
        RespNode.start(1, SHARDS + settings.formatted(directory.resolve("memdi")))) {
      compare(node, 100, 1);
    }
  }

  @Test
  void withShardsOfWhichTheCoordinatorHasNoReplica() throws IOException {
    String settings = "memdi.cluster { expect = 1, replicas = 1 }, memdi.placement.balance = off";
    try (RespNode nodes = RespNode.start(2, SHARDS + settings)) {
      ClusterAdministration cluster = nodes.cluster().node(0).clusterAdministration();
      for (int shard : List.of(1, 5, 7)) { // of the keys b, d and a
        Await.value(
            "the move of shard " + shard,
            () ->
                cluster
                    .execute(new AdminCommand.MoveReplica(shard, "node-0", "node-1"))
                    .toCompletableFuture()
                    .join(),
            verdict -> verdict.toString().contains("node-0 has no replica"));
      }
      compare(nodes, 201, 1);
    }
  }

  @Test
  void withEachCommandAtAnotherNode() throws IOException {
    try (RespNode nodes = RespNode.start(3, SHARDS)) {
      Supplier<List<RawRespClient>> all = () -> List.of(nodes.raw(0), nodes.raw(1), nodes.raw(2));
      compare(nodes, all, 300, 1, false);
      compare(nodes, all, 301, 1, true);
    }
  }

  private void compare(RespNode node, int first, int seeds) throws IOException {
    compare(node, () -> List.of(node.raw(0)), first, seeds, true);
  }

  private void compare(
      RespNode node, Supplier<List<RawRespClient>> clients, int first, int seeds, boolean grouped)
      throws IOException {
    try (RedisServer redis = RedisServer.start(directory)) {
      Router router = node.cluster().node(0).routers().byDefault();
      assertThat(router.shardOf(Key.utf8("far 1"))).isNotEqualTo(router.shardOf(Key.utf8("far 2")));
      List<RandomComparison> types =
          List.of(
              new AnyKeys(),
              new FieldTtlComparisonTest(),
              new SortedSetComparisonTest(),
              new BitmapComparisonTest(),
              new LongStringComparisonTest(),
              new HyperLogLogComparisonTest(),
              new SortComparisonTest(),
              new GeoComparisonTest(),
              new ListComparisonTest(),
              new StreamComparisonTest(),
              new SetAlgebraComparisonTest());
      assertAll(
          types.stream()
              .map(type ->
                  () ->
                      assertThat(
                              type.compare(node, clients, redis, first, seeds, COMMANDS, grouped))
                          .isNotEmpty()));
    }
  }

  /** Strings, TTLs, and keys of all types that move between shards. */
  static final class AnyKeys extends RandomComparison {
    @Override
    protected List<String> next(Random random) {
      String a = any(random, "a", "b", "c", "d", "e");
      String b = any(random, "a", "b", "c", "d", "e");
      String value = any(random, "1", "-7", "x", "");
      String ttl = (1 + random.nextInt(9)) + "500";
      return switch (random.nextInt(20)) {
        case 0 -> List.of(any(random, "MSET", "MSETNX"), a, value, b, "2");
        case 1, 2 -> List.of(any(random, "DEL", "UNLINK", "EXISTS", "TOUCH", "MGET"), a, b);
        case 3, 4, 5 -> List.of(any(random, "RENAME", "RENAMENX", "COPY"), a, b);
        case 6 -> List.of("COPY", a, b, "REPLACE");
        case 7 -> List.of("SET", a, value, "EX", ttl, any(random, "NX", "XX", "GET"));
        case 8 -> List.of("EXPIRE", a, random.nextInt(5) == 0 ? "0" : ttl);
        case 9, 10 -> List.of(any(random, "TTL", "TTL", "PERSIST", "TYPE"), a);
        case 11 -> List.of(any(random, "INCR", "GET", "GETDEL", "STRLEN"), a);
        case 12, 13 -> List.of(any(random, "RPUSH", "SADD", "APPEND"), a, value + ttl);
        case 14 -> List.of(any(random, "HSET", "ZADD"), a, ttl, value);
        case 15 -> List.of("XADD", a, ttl, "f", value);
        case 16 -> List.of(any(random, "SMEMBERS", "HGETALL"), a);
        case 17 -> List.of(any(random, "LRANGE", "ZRANGE"), a, "0", "-1");
        case 18 -> List.of("XREAD", "STREAMS", a, b, "0", "0");
        default -> List.of("RPOPLPUSH", a, b);
      };
    }

    @Override
    protected WireReply comparable(List<String> arguments, WireReply answer) {
      return switch (arguments.getFirst()) {
        case "SMEMBERS" -> answer.sorted(1);
        case "HGETALL" -> answer.sorted(2);
        case "TTL" ->
            new WireReply(':', answer.text().replaceAll("(\\d)[45]\\d\\d$", "$1500"), List.of());
        default -> answer;
      };
    }

    @Override
    protected List<DataCommand> covers() {
      return List.of();
    }
  }
}
