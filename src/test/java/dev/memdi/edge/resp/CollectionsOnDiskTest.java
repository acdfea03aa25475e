package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hashes and sets outlive the nodes that hold them. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class CollectionsOnDiskTest {
  private static final int FIELDS = 500;

  @TempDir private Path data;

  @Test
  void survivesFailoverAndReturnOfItsLeader() {
    try (RespNode nodes = RespNode.start(3)) {
      int leader = nodes.cluster().leaderOf(Key.utf8("h"));
      int other = (leader + 1) % 3;
      try (RawRespClient client = nodes.raw(leader)) {
        fill(client);
      }
      nodes.kill(leader);
      try (RawRespClient client = nodes.raw(other)) {
        check(client);
        assertThat(client.call("HSET", "h", "after", "1")).isEqualTo(":1");
        assertThat(client.call("HDEL", "h", "after")).isEqualTo(":1");
      }
      nodes.restart(leader);
      nodes.handOver(Key.utf8("h"), leader);
      try (RawRespClient client = nodes.raw(leader)) {
        check(client);
      }
    }
  }

  /** Some fields are in the snapshot, and the last ones only in the log. */
  @Test
  void survivesRestartFromDisk() {
    try (RespNode nodes =
        RespNode.start(
            1,
            """
            memdi.node.data = "%s"
            memdi.cluster { durability = sync, shards = 1 }
            memdi.raft.snapshot.log-entries = 300
            """
                .formatted(data))) {
      try (RawRespClient client = nodes.raw(0)) {
        fill(client);
      }
      for (int life = 0; life < 2; life++) {
        nodes.kill(0);
        nodes.restart(0);
        try (RawRespClient client = nodes.raw(0)) {
          check(client);
        }
      }
    }
  }

  private static void fill(RawRespClient client) {
    for (int i = 0; i < FIELDS; i++) {
      assertThat(client.call("HSET", "h", "field-" + i, "value-" + i)).isEqualTo(":1");
    }
    assertThat(client.call("SADD", "s", "a", "b", "c")).isEqualTo(":3");
    assertThat(client.call("SADD", "gone", "a")).isEqualTo(":1");
    assertThat(client.call("DEL", "gone")).isEqualTo(":1");
    assertThat(client.call("EXPIRE", "s", "1000")).isEqualTo(":1");
  }

  private static void check(RawRespClient client) {
    assertThat(client.call("HLEN", "h")).isEqualTo(":" + FIELDS);
    for (int i = 0; i < FIELDS; i += 99) {
      assertThat(client.call("HGET", "h", "field-" + i)).isEqualTo("value-" + i);
    }
    assertThat(client.call("TYPE", "h")).isEqualTo("+hash");
    assertThat(client.call("SMEMBERS", "s")).isEqualTo("[a, b, c]");
    assertThat(client.call("TTL", "s")).matches(":\\d{2,4}");
    assertThat(client.call("EXISTS", "gone")).isEqualTo(":0");
    assertThat(client.call("DBSIZE")).isEqualTo(":2");
  }
}
