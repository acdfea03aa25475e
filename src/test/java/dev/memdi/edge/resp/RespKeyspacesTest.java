package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A connection is in one keyspace at a time. */
@Tag("cluster")
@SharesClusters
class RespKeyspacesTest {
  private static final String CACHE =
"""
memdi.keyspaces = [ { name = default }, { name = cache, shards = 2, ack = leader } ]
memdi.node.resp.keyspace = cache
""";

  private static RespNode nodes;

  @BeforeAll
  static void start() {
    nodes = RespNode.sharedOne().server(CACHE);
  }

  @Test
  void connectionStartsInTheConfiguredKeyspace() {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("CLIENT", "KEYSPACE")).isEqualTo("cache");
      assertThat(client.call("CLIENT", "KEYSPACE", "default")).isEqualTo("+OK");
      assertThat(client.call("CLIENT", "KEYSPACE")).isEqualTo("default");
      assertThat(client.call("CLIENT", "INFO")).contains("keyspace=default");
      assertThat(client.call("RESET")).isEqualTo("+RESET");
      assertThat(client.call("CLIENT", "KEYSPACE")).isEqualTo("cache");
    }
  }

  @Test
  void keyBelongsToOneKeyspace() {
    try (RawRespClient client = nodes.raw(0)) {
      client.send("SET", "k", "of cache");
      client.send("CLIENT", "KEYSPACE", "default");
      client.send("GET", "k");
      client.send("SET", "k", "of default");
      client.send("CLIENT", "KEYSPACE", "cache");
      client.send("GET", "k");
      assertThat(client.read()).isEqualTo("+OK");
      assertThat(client.read()).isEqualTo("+OK");
      assertThat(client.read()).isEqualTo("nil");
      assertThat(client.read()).isEqualTo("+OK");
      assertThat(client.read()).isEqualTo("+OK");
      assertThat(client.read()).isEqualTo("of cache");
    }
  }

  @Test
  void commandsOnAllKeysCoverOneKeyspace() {
    try (RawRespClient client = nodes.raw(0)) {
      client.call("SET", "a", "1");
      client.call("CLIENT", "KEYSPACE", "default");
      client.call("MSET", "a", "1", "b", "2");
      assertThat(client.call("DBSIZE")).isEqualTo(":2");
      assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
      assertThat(client.call("DBSIZE")).isEqualTo(":0");
      client.call("CLIENT", "KEYSPACE", "cache");
      assertThat(client.call("DBSIZE")).isEqualTo(":1");
      assertThat(client.call("KEYS", "*")).isEqualTo("[a]");
    }
  }

  /** As a program means it that was written for a single Redis. */
  @Test
  void inOneShardAnyKeysAreChangedTogether() throws IOException {
    try (RespNode node = RespNode.start(1, Files.readString(Path.of("conf/redis.conf")));
        RawRespClient client = node.raw(0)) {
      client.call("MULTI");
      for (int i = 0; i < 20; i++) {
        assertThat(client.call("SET", "k" + i, "v", "EX", "100")).isEqualTo("+QUEUED");
      }
      assertThat(client.call("EXEC")).startsWith("[+OK, +OK, ").doesNotContain("CROSSSLOT");
      assertThat(client.call("MSETNX", "a", "1", "b", "2", "c", "3")).isEqualTo(":1");
      assertThat(client.call("RENAME", "a", "d")).isEqualTo("+OK");
      assertThat(client.call("DBSIZE")).isEqualTo(":23");
    }
  }

  @Test
  void selectingAKeyspaceSetsItsAck() {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("CLIENT", "ACK")).isEqualTo("leader");
      client.call("CLIENT", "KEYSPACE", "default");
      assertThat(client.call("CLIENT", "ACK")).isEqualTo("quorum");
      assertThat(client.call("CLIENT", "ACK", "DISK"))
          .contains("the durability of keyspace default is memory and not sync");
    }
  }

  @Test
  void errorNamesAnUnknownKeyspace() {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("CLIENT", "KEYSPACE", "cahce"))
          .isEqualTo("-ERR there is no keyspace 'cahce'");
      assertThat(client.call("CLIENT", "KEYSPACE", "a", "b")).isEqualTo("-ERR syntax error");
      assertThat(client.call("CLIENT", "KEYSPACE")).isEqualTo("cache");
    }
  }

  @Test
  void transactionStaysInOneKeyspace() {
    try (RawRespClient client = nodes.raw(0)) {
      client.call("WATCH", "k");
      assertThat(client.call("CLIENT", "KEYSPACE", "default")).contains("keys are watched");
      client.call("UNWATCH");
      client.call("CLIENT", "KEYSPACE", "default");
      client.call("MULTI");
      assertThat(client.call("CLIENT", "KEYSPACE", "cache"))
          .contains("not allowed inside a transaction");
      client.call("DISCARD");
      client.call("MULTI");
      client.call("SET", "k", "1");
      assertThat(client.call("EXEC")).isEqualTo("[+OK]");
      client.call("CLIENT", "KEYSPACE", "cache");
      assertThat(client.call("EXISTS", "k")).isEqualTo(":0");
    }
  }
}
