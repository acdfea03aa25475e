package dev.memdi.edge.resp;

import static dev.memdi.edge.resp.RespScriptsTest.INCR;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scripts and functions after a restart, and while memory is full. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class ScriptsOnDiskTest {
  @TempDir private Path data;

  @Test
  void textsSurviveRestarts() {
    String settings =
        """
        memdi.node.data = "%s"
        memdi.cluster.durability = sync
        memdi.raft.snapshot.log-entries = 300
        """;
    try (RespNode nodes = RespNode.start(1, settings.formatted(data))) {
      String sha;
      try (RawRespClient client = nodes.raw(0)) {
        sha = client.call("SCRIPT", "LOAD", INCR);
        assertThat(client.call("EVAL", "return 1", "1", "c")).isEqualTo(":1");
        assertThat(client.call("FUNCTION", "LOAD", RespScriptsTest.library("x"))).isEqualTo("lib");
      }
      for (int life = 0; life < 2; life++) { // from the log, and then from a snapshot
        nodes.kill(0);
        nodes.restart(0);
        try (RawRespClient client = nodes.raw(0)) {
          assertThat(client.call("FCALL", "f", "1", "a")).isEqualTo("x");
          assertThat(client.call("EVALSHA", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db", "0"))
              .isEqualTo(":1");
          for (int i = 1; i <= 320; i++) {
            assertThat(client.call("EVALSHA", sha, "1", "b")).isEqualTo(":" + (320 * life + i));
          }
        }
      }
    }
  }

  @Test
  void scriptsThatReadOrDeleteFirstRunWhileMemoryIsFull() {
    try (RespNode nodes = RespNode.start(1, "memdi.limits.memory = 1MiB");
        RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("MSET", "a", "1", "b", "1", "c", "1")).isEqualTo("+OK");
      assertThat(client.call("FUNCTION", "LOAD", RespScriptsTest.library("x"))).isEqualTo("lib");
      String reader =
          "#!lua name=reader\nredis.register_function{function_name = 'reads', flags = {'no-writes'},"
              + " callback = function() return 'x' end}";
      assertThat(client.call("FUNCTION", "LOAD", reader)).isEqualTo("reader");
      int added = 0;
      while (client.call("SET", "fill" + added, "v".repeat(50_000)).equals("+OK")) {
        added++;
      }
      assertThat(added).isBetween(10, 25);
      String move = "redis.call('del', KEYS[1]) return redis.call('rpush', KEYS[1], 'job')";
      String sha = client.call("SCRIPT", "LOAD", move);
      for (String key : List.of("a", "b", "c")) {
        assertThat(client.call("EVAL", INCR, "1", key + "-new")).startsWith("-OOM");
        assertThat(client.call("EVALSHA", sha, "1", key)).isEqualTo(":1");
        assertThat(client.call("FCALL", "f", "1", key)).startsWith("-OOM"); // it may write
        assertThat(client.call("FCALL", "reads", "1", key)).isEqualTo("x");
      }
      String catches = "return redis.pcall('set', 'new', 'x').err";
      assertThat(client.call("EVAL", catches, "0")).startsWith("OOM");
      assertThat(client.call("EVAL", "#!lua\n" + catches, "0")).startsWith("-OOM");
      assertThat(client.call("EVAL", "#!lua flags=allow-oom\n" + catches, "0")).startsWith("OOM");
      assertThat(client.call("EVAL", "redis.call('del', 'new') " + catches, "0")).startsWith("OOM");
      client.call("CONFIG", "SET", "maxmemory", "10kb"); // the heap counts, whatever the quota is
      assertThat(client.call("EVAL", "#!lua flags=allow-oom\n" + catches, "0")).startsWith("OOM");
      assertThat(client.call("EXISTS", "new")).isEqualTo(":0");
      assertThat(client.call("FUNCTION", "LOAD", "REPLACE", RespScriptsTest.library("longer")))
          .startsWith("-OOM");
      assertThat(client.call("SCRIPT", "FLUSH")).isEqualTo("+OK");
    }
  }
}
