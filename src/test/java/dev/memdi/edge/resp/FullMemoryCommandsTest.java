package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.edge.resp.dispatch.RedisServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What several writes at once come to that there is no free memory for: nothing, as in Redis. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
class FullMemoryCommandsTest {
  private static final String OOM = "-OOM command not allowed when used memory > 'maxmemory'.";
  private static final String ABORTED =
      "-EXECABORT Transaction discarded because of: " + OOM.substring(1);

  /** Of its two nodes the second one holds no data, and so does not know that memory is full. */
  private static RespNode nodes;

  private RawRespClient client;

  @BeforeAll
  static void start() {
    nodes =
        RespNode.start(2, "memdi { cluster { expect = 1, replicas = 1 }, limits.memory = 1MiB }");
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @BeforeEach
  void connect() {
    client = nodes.raw(0);
    client.call("FLUSHALL");
    client.call("MSET", "{t}a", "1", "{t}b", "2");
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void infoCountsTheKeysOfShardsThatTheNodeDoesNotHold() {
    try (RawRespClient other = nodes.raw(1)) {
      assertThat(other.call("INFO", "keyspace")).contains("db0:keys=2,");
    }
  }

  @Test
  void indexIsSearchedAndDroppedThroughEitherNodeWhileNoneIsCreated() {
    try (RawRespClient other = nodes.raw(1)) {
      assertThat(other.call("FT.CREATE i SCHEMA t TAG".split(" "))).isEqualTo("+OK");
      other.call("HSET", "doc", "t", "x");
      assertThat(other.call("FT.TAGVALS", "i", "t")).isEqualTo("[x]");
      fill();

      for (RawRespClient each : List.of(client, other)) {
        assertThat(each.call("FT.SEARCH", "i", "@t:{x}")).isEqualTo("[:1, doc, [t, x]]");
        assertThat(each.call("FT._LIST")).isEqualTo("[i]");
        assertThat(each.call("FT.CREATE more SCHEMA t TAG".split(" "))).isEqualTo(OOM);
      }
      assertThat(other.call("FT.DROPINDEX", "i", "DD")).isEqualTo("+OK");
    }
  }

  private static void fill() {
    try (RawRespClient other = nodes.raw(0)) {
      int added = 0;
      while (other.call("SET", "fill" + added, "v".repeat(50_000)).equals("+OK")) {
        added++;
      }
      assertThat(added).isBetween(10, 25);
    }
  }

  private static List<String> fillsUpMeanwhile(RawRespClient client, Runnable fill) {
    List<String> answers = new ArrayList<>();
    answers.add(client.call("MULTI"));
    answers.add(client.call("DEL", "{t}a"));
    answers.add(client.call("SET", "{t}new", "1"));
    fill.run();
    answers.add(client.call("EXEC"));
    answers.add(client.call("MGET", "{t}a", "{t}b", "{t}new"));
    answers.add(client.call("MULTI"));
    answers.add(client.call("SET", "{t}new", "1"));
    answers.add(client.call("EXEC"));
    answers.add(client.call("MSET", "{t}a", "3", "{t}new", "3"));
    answers.add(client.call("MGET", "{t}a", "{t}b", "{t}new"));
    return answers;
  }

  @Test
  void commandThatMayAddDataAbortsItsTransaction() {
    assertThat(fillsUpMeanwhile(client, FullMemoryCommandsTest::fill))
        .containsExactly(
            "+OK",
            "+QUEUED",
            "+QUEUED",
            ABORTED,
            "[1, 2, nil]",
            "+OK",
            OOM,
            "-EXECABORT Transaction discarded because of previous errors.",
            OOM,
            "[1, 2, nil]");
  }

  @Test
  void redisAnswersAlike(@TempDir Path directory) throws Exception {
    assumeTrue(RedisTools.isInstalled("redis-server"), "there is no redis-server here");
    try (RedisServer redis = RedisServer.start(directory);
        RawRespClient theirs = redis.raw();
        RawRespClient other = redis.raw()) {
      theirs.call("MSET", "{t}a", "1", "{t}b", "2");
      assertThat(fillsUpMeanwhile(client, FullMemoryCommandsTest::fill))
          .isEqualTo(fillsUpMeanwhile(theirs, () -> other.call("CONFIG", "SET", "maxmemory", "1")));
    }
  }

  @Test
  void leaderRefusesTheTransactionIfTheEdgeMissesFullMemory() {
    fill();
    try (RawRespClient spare = nodes.raw(1)) {
      spare.write("MULTI\r\nDEL {t}a\r\nSET {t}new 1\r\nEXEC\r\nMGET {t}a {t}new\r\n");
      assertThat(List.of(spare.read(), spare.read(), spare.read(), spare.read(), spare.read()))
          .containsExactly("+OK", "+QUEUED", "+QUEUED", ABORTED, "[1, nil]");
    }
  }

  @Test
  void msetAcrossShardsIsRefusedWholeIfMemoryIsKnownToBeFull() {
    client.call("SET", "a", "1");
    fill();
    assertThat(client.call("MSET", "a", "2", "b", "2", "c", "2")).isEqualTo(OOM);
    assertThat(client.call("MGET", "a", "b", "c")).isEqualTo("[1, nil, nil]");
  }

  @Test
  void commandsThatFreeMemoryAreExecuted() {
    fill();
    client.write("MULTI\r\nGET {t}a\r\nDEL {t}a\r\nEXPIRE {t}b 100\r\nEXEC\r\n");
    assertThat(List.of(client.read(), client.read(), client.read(), client.read(), client.read()))
        .containsExactly("+OK", "+QUEUED", "+QUEUED", "+QUEUED", "[1, :1, :1]");
  }

  /** Each command of a pipeline is by itself. */
  @Test
  void aPipelineIsNoTransaction() {
    fill();
    client.write("DEL {t}a\r\nSET {t}new 1\r\nGET {t}a\r\n");
    assertThat(List.of(client.read(), client.read(), client.read()))
        .containsExactly(":1", OOM, "nil");
  }
}
