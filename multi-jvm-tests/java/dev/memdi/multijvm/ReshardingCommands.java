package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reshards the default keyspace as an operator does, and reads its progress. */
final class ReshardingCommands {
  private ReshardingCommands() {}

  /** Runs {@code memdi keyspace ACTION default}, which must succeed. Returns its last line. */
  static String command(Node node, String action, String... options) {
    String[] words =
        Stream.concat(Stream.of("keyspace", action, "default"), Stream.of(options))
            .toArray(String[]::new);
    Commands.Said said = Commands.memdi(node, words);
    assertThat(said.exitCode()).as(said.text()).isZero();
    return said.text().lines().reduce("", (_, last) -> last);
  }

  static JsonNode status(Node node) throws IOException, InterruptedException {
    return node.json("/cluster/reshardings").path("keyspaces").path(0);
  }

  static void await(Node node, String what, Predicate<JsonNode> wanted) {
    Await.until(
        what,
        () -> {
          JsonNode status = status(node);
          return Await.unless(wanted.test(status), status.toString());
        });
  }

  /** Waits until that many shards serve, and the node has no other replica. */
  static void awaitEnd(Node node, int shards) {
    await(
        node,
        shards + " shards at " + node,
        status ->
            status.path("shards").asInt() == shards
                && status.path("phase").asText().equals("idle")
                && status.path("retiredShards").asInt() == 0);
    Await.until(
        "the end of the other replicas at " + node,
        () -> {
          JsonNode replicas = node.status().path("shards");
          return Await.unless(replicas.size() <= shards, replicas.toString());
        });
  }
}
