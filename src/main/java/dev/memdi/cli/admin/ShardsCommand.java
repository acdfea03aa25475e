package dev.memdi.cli.admin;

import dev.memdi.api.Keyspace;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import dev.memdi.json.PlacementJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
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
  protected void run(NodeClient node) throws IOException {
    String answer = node.send("GET", PlacementJson.ROUTE);
    if (!printed(answer)) {
      PlacementJson placement = parse(answer, PlacementJson.class);
      table(placement).print(out());
      explainReferee(placement.shards(), out());
    }
  }

  /** Explains the keyspace that memdi creates by itself, if one of the shards belongs to it. */
  static void explainReferee(List<PlacementJson.Shard> shards, PrintWriter out) {
    if (shards.stream().anyMatch(shard -> shard.keyspace().equals(Keyspace.REFEREE))) {
      out.printf(
          "The internal keyspace %s has 1 shard. It decides conditional writes in leaderless"
              + " keyspaces.%n",
          Keyspace.REFEREE);
    }
  }

  static TextTable table(PlacementJson placement) {
    TextTable table =
        new TextTable(
            "SHARD", "KEYSPACE", "LEADER", "REPLICAS", "MOVING TO", "KEYS", "SIZE", "LAST CHANGE");
    for (PlacementJson.Shard shard : placement.shards()) {
      boolean moves = !Set.copyOf(shard.seats()).equals(Set.copyOf(shard.members()));
      table.add(
          shard.shard(),
          shard.keyspace(),
          shard.leader(),
          String.join(",", shard.members()),
          moves ? String.join(",", shard.seats()) : "",
          shard.keys(),
          PlacementAnswer.bytes(shard.bytes()),
          PlacementAnswer.reason(shard.why()));
    }
    return table;
  }
}
