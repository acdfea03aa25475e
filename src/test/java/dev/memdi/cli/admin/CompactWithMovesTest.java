package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An erasure in a cluster in which each shard has only one replica, so that most are blank. */
@Timeout(400)
@Tag("cluster")
@Tag("long")
class CompactWithMovesTest extends ErasedCluster {
  CompactWithMovesTest() {
    super("memdi.cluster { shards = 1, replicas = 1, expect = 1 }");
  }

  @Test
  void aReplicaThatJoinsLaterGetsNoFlushedValue() {
    try (RawRespClient client = client(0, "default")) {
      call(client, "SET", "key", marker("flushed"));
      call(client, "FLUSHALL");
      call(client, "SET", "kept", marker("kept"));
    }
    assertThat(found()).contains("flushed in journal");
    Ended ended = compact();
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(found()).containsExactly("kept in snapshot");

    String holder = "node-" + memdi.leaderOf("kept");
    ended = Ended.run(new DrainCommand(), holder, "--wait", "--at", memdi.httpUri(0).toString());
    assertThat(ended.code()).as(ended.err()).isZero();
    assertThat(found()).containsExactly("kept in snapshot");
  }
}
