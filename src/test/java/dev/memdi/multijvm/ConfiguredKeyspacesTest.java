package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A keyspace on disk and one in memory, in nodes that restart one after the other. */
@Tag("cluster")
@Tag("long")
class ConfiguredKeyspacesTest {
  private static final String CACHE = "{name=default},{name=cache,shards=2,durability=memory}";

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .outwaitingStalls()
          .on(new PlainDisks())
          .with("memdi.keyspaces", "[" + CACHE + "]")
          .preparing(EmbeddedNode::embed);

  private static HttpResponse<String> set(Node node, String keyspace, String key) throws Exception {
    return node.send("POST", "/kv/" + key + "/incr?timeout=20s&keyspace=" + keyspace);
  }

  private static String count(Node node, String keyspace) throws Exception {
    return node.send("GET", "/kv?count=true&timeout=20s&prefix=kept&keyspace=" + keyspace)
        .body()
        .strip();
  }

  @Test
  void oneNodeAfterTheOtherEachKeyspaceKeepsItsKeys() throws Exception {
    Node witness = CLUSTER.nodes().getFirst();
    assertThat(set(witness, "default", "kept").statusCode()).isEqualTo(200);
    assertThat(set(witness, "cache", "kept").statusCode()).isEqualTo(200);
    String onDisk = count(witness, "default");
    String inMemory = count(witness, "cache");
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (Node node : CLUSTER.nodes()) {
        node.kill();
        clients.awaitProgress();
        node.start();
        CLUSTER.awaitWhole();
      }
      clients.judge();
    }
    assertThat(count(witness, "default")).isEqualTo(onDisk);
    assertThat(count(witness, "cache")).isEqualTo(inMemory);
  }

  @Test
  void aKeyspaceIsAppendedByARollingRestart() throws Exception {
    String longer = "[" + CACHE + ",{name=sessions,shards=1,durability=sync}]";
    Node last = CLUSTER.nodes().getLast();
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (Node node : CLUSTER.nodes()) {
        node.set("memdi.keyspaces", longer);
        node.terminate();
        clients.startAgain(node);
        if (node != last) {
          HttpResponse<String> unborn = node.send("GET", "/kv/a?timeout=200ms&keyspace=sessions");
          assertThat(unborn.body()).contains("urn:memdi:unavailable").contains("shard 4");
          assertThat(set(last, "sessions", "a").body()).contains("there is no keyspace 'sessions'");
        }
        clients.awaitProgress();
      }
      CLUSTER.awaitWhole();
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
    }
    assertThat(set(last, "sessions", "a").statusCode()).isEqualTo(200);
  }
}
