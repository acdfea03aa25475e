package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Status;
import dev.memdi.testing.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code SAVE} and {@code min-replicas-to-write}. */
@Tag("cluster")
@Tag("long")
class DurabilityCommandsTest {
  @Test
  void saveCommitsAnEntryInEachShard(@TempDir Path data) {
    String settings = "memdi.node.data = \"%s\", memdi.cluster.durability = sync".formatted(data);
    try (RespNode node = RespNode.start(1, settings);
        RawRespClient client = node.raw(0)) {
      long second = System.currentTimeMillis() / 1000;
      assertThat(client.call("BGSAVE", "SCHEDULE")).isEqualTo("+Background saving started");
      assertThat(Long.parseLong(client.call("LASTSAVE").substring(1))).isGreaterThan(second - 1);
      assertThat(client.call("INFO")).contains("aof_enabled:1", "rdb_changes_since_last_save:0");
      assertThat(client.call("SAVE")).isEqualTo("+OK");
      List<Status.Replica> before = replicas(node);
      assertThat(client.call("SAVE")).isEqualTo("+OK");
      assertThat(replicas(node))
          .hasSize(4)
          .zipSatisfy(
              before, (now, then) -> assertThat(now.commitIndex()).isGreaterThan(then.lastIndex()));
    }
  }

  @Test
  void appendfsyncShowsThatWritesDoNotWaitForTheDisk(@TempDir Path data) {
    String settings = "memdi.node.data = \"%s\", memdi.cluster.durability = async".formatted(data);
    try (RespNode node = RespNode.start(1, settings);
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("CONFIG", "GET", "appendfsync")).isEqualTo("[appendfsync, everysec]");
      assertThat(client.call("CONFIG", "SET", "appendfsync", "always")).startsWith("-ERR");
      assertThat(client.call("CONFIG", "SET", "appendfsync", "everysec")).isEqualTo("+OK");
    }
  }

  private static List<Status.Replica> replicas(RespNode node) {
    return node.cluster()
        .node(0)
        .clusterAdministration()
        .node()
        .toCompletableFuture()
        .join()
        .replicas();
  }

  @Test
  void writesAreRefusedWhileAFollowerIsMissing() {
    try (RespNode nodes = RespNode.start(3);
        RawRespClient client = nodes.raw(0);
        RawRespClient queued = nodes.raw(0)) {
      assertThat(client.call("SAVE"))
          .startsWith("-ERR SAVE needs a keyspace with durability = sync");
      assertThat(client.call("CONFIG", "SET", "min-replicas-to-write", "2")).isEqualTo("+OK");
      Await.value("two followers", () -> client.call("SET", "a", "1"), "+OK"::equals);
      assertThat(queued.call("MULTI")).isEqualTo("+OK");
      assertThat(queued.call("INCR", "a")).isEqualTo("+QUEUED");

      nodes.kill(2);
      Await.value(
          "a refusal", () -> client.call("SET", "a", "1"), it -> it.startsWith("-NOREPLICAS"));
      assertThat(queued.call("EXEC")).startsWith("-EXECABORT").contains("NOREPLICAS");
      assertThat(client.call("EVAL", RespScriptsTest.INCR, "1", "a")).startsWith("-NOREPLICAS");
      assertThat(client.call("EVAL", "return redis.call('flushall')", "0"))
          .startsWith("-NOREPLICAS");
      assertThat(client.call("EVAL", "#!lua\nreturn 1", "0")).startsWith("-NOREPLICAS");
      assertThat(client.call("EVAL", "return redis.call('get', 'a')", "0")).isEqualTo("1");

      nodes.restart(2);
      Await.value("a write", () -> client.call("INCR", "a"), ":2"::equals);
    }
  }
}
