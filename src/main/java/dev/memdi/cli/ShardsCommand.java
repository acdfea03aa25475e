package dev.memdi.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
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
  public ShardsCommand() {
    this(System.getenv());
  }

  ShardsCommand(Map<String, String> environment) {
    super(environment);
  }

  @Override
  void run(NodeClient node) throws IOException {
    String answer = node.send("GET", PlacementAnswer.ROUTE);
    if (!printed(answer)) {
      table(parse(answer)).print(out());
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
