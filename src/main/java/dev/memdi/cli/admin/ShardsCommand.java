package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.Keyspace;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code memdi shards}: lists the shards of a cluster. */
@Command(
    name = "shards",
    description = {
      "Lists the shards of a cluster with the nodes that hold their replicas.",
      "",
      "While replicas move, MOVING TO has the nodes that will hold them in the end. LAST CHANGE"
          + " says why a replica or the leader last moved.",
      ""
    })
public final class ShardsCommand extends ClusterCommand {
  @Override
  public void run(NodeClient node) throws IOException {
    String answer = node.send("GET", PlacementAnswer.ROUTE);
    if (!printed(answer)) {
      JsonNode placement = parse(answer);
      table(placement).print(out());
      explainReferee(placement.path("shards").findValuesAsText("keyspace"), out());
    }
  }

  /** Explains the keyspace that memdi creates by itself, if it is one of these. */
  static void explainReferee(Collection<String> keyspaces, PrintWriter out) {
    if (keyspaces.contains(Keyspace.REFEREE)) {
      out.printf(
          "The internal keyspace %s has 1 shard. It decides conditional writes in leaderless"
              + " keyspaces.%n",
          Keyspace.REFEREE);
    }
  }

  static TextTable table(JsonNode placement) {
    TextTable table =
        new TextTable(
            "SHARD", "KEYSPACE", "LEADER", "REPLICAS", "MOVING TO", "KEYS", "SIZE", "LAST CHANGE");
    for (JsonNode shard : placement.path("shards")) {
      table.add(
          shard.path("shard").asText(),
          PlacementAnswer.text(shard.path("keyspace")),
          PlacementAnswer.text(shard.path("leader")),
          PlacementAnswer.names(shard.path("members")),
          movingTo(shard),
          PlacementAnswer.text(shard.path("keys")),
          PlacementAnswer.bytes(shard.path("bytes")),
          PlacementAnswer.reason(shard.path("why")));
    }
    return table;
  }

  private static String movingTo(JsonNode shard) {
    Set<JsonNode> members = shard.path("members").valueStream().collect(Collectors.toSet());
    Set<JsonNode> seats = shard.path("seats").valueStream().collect(Collectors.toSet());
    return seats.equals(members) ? "" : PlacementAnswer.names(shard.path("seats"));
  }
}
