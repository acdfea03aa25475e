package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a heap of 256 MiB does large commands or refuses them, and lives on. */
@Tag("long")
class SmallHeapIT {
  private static final int BATCH = 10_000;
  private static final int SHARDS = 8;

  @RegisterExtension static final SmallHeaps cluster = SmallHeaps.inMemory(1, SHARDS);

  private RawRespClient client;

  @BeforeEach
  void connect() {
    client = cluster.client(0);
  }

  @AfterEach
  void lives() {
    client.close();
    try (RawRespClient last = cluster.client(0)) {
      assertThat(last.call("FLUSHALL")).isEqualTo("+OK");
      assertThat(last.call("SET", "other", "v")).isEqualTo("+OK");
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RPUSH | 1 | LRANGE k 0 -1; SORT k STORE {k}2; SORT k BY nosort GET # GET #; LREM k 0 7; LPOP k 4000000; LTRIM k 5 9
          ZADD  | 2 | ZRANGE k 0 -1 WITHSCORES; ZUNIONSTORE {k}2 1 k; ZUNIONSTORE far 1 k; ZDIFF 1 k; ZPOPMIN k 300000; ZREMRANGEBYRANK k 1 -2
          SADD  | 1 | SMEMBERS k; SUNIONSTORE {k}2 k; SUNIONSTORE far k; SRANDMEMBER k -1099511627776; SRANDMEMBER k 600000; SPOP k 300000; SPOP k 4000000
          HSET  | 2 | HGETALL k; HKEYS k; HRANDFIELD k -600000 WITHVALUES; HSCAN k 0 COUNT 5000000
          """)
  void aCollectionGrowsUntilMemoryIsFull(String add, int argumentsEach, String commands) {
    cluster.fill(TestProfile.size(SmallHeaps.Fill.TWO_THIRDS, SmallHeaps.Fill.EMPTY));
    String reply = "";
    for (int size = 0; !reply.startsWith("-") && size < 20_000_000; size += BATCH) {
      int from = size;
      reply =
          call(add + " k", BATCH * argumentsEach, i -> Integer.toString(from + i / argumentsEach));
    }
    assertThat(reply).startsWith("-OOM");

    for (String line :
        ("COPY k {k}2; COPY k far; DUMP k; " + commands + "; RENAME k far").split("; ", -1)) {
      worksOrNamesItsLimit(line, client.call(line.split(" ")));
    }
  }

  @Test
  void largeReadsOfAllShardsTakeTurns() throws Exception {
    List<Callable<String>> reads = new ArrayList<>();
    for (int set = 0; set < TestProfile.size(6, 12); set++) {
      String key = keyIn(set % SHARDS, "s" + set);
      for (int size = 0; size < 400_000; size += BATCH) {
        int from = size;
        assertThat(call("SADD " + key, BATCH, i -> Integer.toString(from + i)))
            .isEqualTo(":" + BATCH);
      }
      String[] arguments = {set % 2 == 0 ? "SMEMBERS" : "SUNION", key};
      reads.add(() -> {
        try (RawRespClient other = cluster.client(0)) {
          return other.call(arguments);
        }
      });
    }
    cluster.fill(SmallHeaps.Fill.FULL);

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<String> reply : threads.invokeAll(reads)) {
        worksOrNamesItsLimit("a read", reply.get());
      }
    }
  }

  /** The leader gets all of them before it has applied the first. */
  @ParameterizedTest(name = "{0} clients copy {1} members to {2}")
  @CsvSource({"1000, 500, {k}", "1000, 500, far", "8, 50000, far"})
  void manyCopiesAtOnceStopAtTheLimit(int clients, int members, String prefix) {
    for (int size = 0; size < members; size += 500) {
      int from = size;
      assertThat(call("SADD k", 500, i -> "%01000d".formatted(from + i))).isEqualTo(":500");
    }
    List<RawRespClient> all = IntStream.range(0, clients).mapToObj(_ -> cluster.client(0)).toList();
    try {
      all.forEach(each -> each.call("PING"));
      IntStream.range(0, clients).forEach(i -> all.get(i).send("COPY", "k", prefix + i));
      List<String> replies = all.stream().map(RawRespClient::read).toList();

      assertThat(replies).contains(":1");
      replies.forEach(reply -> worksOrNamesItsLimit("a copy", reply));
    } finally {
      all.forEach(RawRespClient::close);
    }
  }

  /** Random members can't be compressed, so each copy of the commit has their whole size. */
  @ParameterizedTest(name = "{0} MB")
  @ValueSource(ints = {16, 30, 60})
  void aCopyToAnotherShardIsBoundedByItsCommit(int megabytes) {
    Random random = new Random(megabytes);
    for (int i = 0; i < megabytes; i++) {
      String added =
          call("SADD k", 1000, _ -> new String(random.ints(1000, '!', '~').toArray(), 0, 1000));
      assertThat(added).isEqualTo(":1000");
    }

    String reply = client.call("COPY", "k", "far0");

    assertThat(reply).contains(megabytes == 16 ? ":1" : "(memdi.limits.");
  }

  @Test
  void largeValuesAndReplies() {
    assertThat(client.call("SET", "k", "v".repeat(100_000_000))).endsWith("(memdi.limits.value)");
    assertThat(client.call("SETRANGE", "k", "500000000", "v")).contains("proto-max-bulk-len");
    assertThat(client.call("SET", "k", "v".repeat(10_000_000))).isEqualTo("+OK");
    assertThat(call("MGET", 50, _ -> "k")).endsWith("(memdi.limits.message)");
    assertThat(client.call("LCS", "k", "k")).endsWith("(memdi.limits.command-memory)");
    assertThat(client.call("MULTI")).isEqualTo("+OK");
    client.pipeline(Collections.nCopies(50, List.of("GET", "k")));
    assertThat(client.call("EXEC")).contains("(memdi.limits.message)");
  }

  @Test
  void manyKeysAndArguments() {
    assertThat(call("WATCH", 100_000, i -> "w" + i)).isEqualTo("+OK");
    client.pipeline(List.of(List.of("MULTI"), List.of("SET", "k", "1")));
    assertThat(client.call("EXEC")).isEqualTo("[+OK]");
    client.pipeline(IntStream.range(0, 20_000).mapToObj(i -> List.of("WATCH", "w" + i)).toList());
    client.pipeline(List.of(List.of("MULTI"), List.of("SET", "k", "2")));
    assertThat(client.call("EXEC")).isEqualTo("[+OK]");

    for (int arguments : TestProfile.size(List.of(500_000), List.of(200_000, 500_000, 1_000_000))) {
      for (String start : List.of("MSET", "MGET", "DEL", "SADD s", "RPUSH l", "WATCH")) {
        worksOrNamesItsLimit(start + " " + arguments, call(start, arguments, i -> "w" + i));
      }
      assertThat(client.call("UNWATCH")).isEqualTo("+OK");
      assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
    }
  }

  @Test
  void scriptsWithAMillionCalls() {
    List<String> calls =
        List.of("'incr','k'", "'set',i,i", "'rpush','l',i", "'get','k'", "'hset',i,i,i");
    for (String call : calls.subList(0, TestProfile.size(3, calls.size()))) {
      String script = "for i=1,1000000 do redis.call(" + call + ") end";
      worksOrNamesItsLimit(script, client.call("EVAL", script, "0"));
    }
  }

  private static String keyIn(int shard, String prefix) {
    return IntStream.iterate(0, n -> n + 1)
        .mapToObj(n -> prefix + "." + n)
        .filter(key -> HashSlot.shardOf(HashSlot.of(Key.utf8(key)), SHARDS) == shard)
        .findFirst()
        .orElseThrow();
  }

  private String call(String start, int further, IntFunction<String> argument) {
    List<String> arguments = new ArrayList<>(List.of(start.split(" ")));
    IntStream.range(0, further).mapToObj(argument).forEach(arguments::add);
    return client.call(arguments.toArray(String[]::new));
  }

  private static void worksOrNamesItsLimit(String what, String reply) {
    if (reply.startsWith("-")) {
      assertThat(reply).as(what).containsAnyOf("-OOM", "memdi.limits.");
    }
  }
}
