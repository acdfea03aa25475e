package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code memdi keyspace list}: lists the keyspaces. */
@Command(
    name = "list",
    description = {
      "Lists the keyspaces with their settings, quotas and sizes.",
      "",
      "Leaderless keyspaces have no shards. Their size is that on the node that answers.",
      ""
    })
public final class ListKeyspacesCommand extends ClusterCommand {
  @Override
  public void run(NodeClient node) throws IOException, InterruptedException {
    String answer = node.send("GET", "/cluster/keyspaces");
    if (printed(answer)) {
      return;
    }
    Map<String, Size> sizes = sizes(node);
    TextTable table =
        new TextTable(
            "KEYSPACE",
            "MODE",
            "SHARDS",
            "COPIES",
            "DURABILITY",
            "ACK",
            "READ",
            "MERGE",
            "QUOTA",
            "KEYS",
            "SIZE");
    for (JsonNode keyspace : parse(answer).path("keyspaces")) {
      String name = keyspace.path("keyspace").asText();
      String mode = keyspace.path("mode").asText("leader"); // earlier nodes don't say it
      Size size = keyspace.has("keys") ? Size.of(keyspace) : sizes.getOrDefault(name, Size.UNKNOWN);
      table.add(
          name,
          mode,
          mode.equals("leaderless") ? "" : keyspace.path("shards").asText(),
          keyspace.path("copies").asText(),
          keyspace.path("durability").asText(),
          keyspace.path("ack").asText(),
          keyspace.path("read").asText(),
          keyspace.path("merge").asText(),
          quota(keyspace.path("quota")),
          size.isKnown() ? size.keys() : "",
          size.isKnown() ? ProgressPrinter.bytes(size.bytes()) : "");
    }
    table.print(out());
    ShardsCommand.explainReferee(sizes.keySet(), out());
    for (JsonNode unused : parse(answer).path("unused")) {
      out()
          .printf(
              "Warning: keyspace %1$s has unused data on the disks of %2$s. Correct the"
                  + " configuration to use it again, or delete it: memdi keyspace drop %1$s%n",
              unused.path("keyspace").asText(),
              String.join(", ", unused.path("nodes").valueStream().map(JsonNode::asText).toList()));
    }
  }

  /** The size of a keyspace or a shard; negative if it is unknown. */
  private record Size(long keys, long bytes) {
    static final Size UNKNOWN = new Size(-1, -1);

    static Size of(JsonNode json) {
      return json.path("keys").isNumber()
          ? new Size(json.path("keys").asLong(), json.path("bytes").asLong())
          : UNKNOWN;
    }

    boolean isKnown() {
      return keys >= 0;
    }

    Size and(Size other) {
      return isKnown() && other.isKnown()
          ? new Size(keys + other.keys, bytes + other.bytes)
          : UNKNOWN;
    }
  }

  /** The sizes of the keyspaces with leaders, by name. */
  private static Map<String, Size> sizes(NodeClient node) throws InterruptedException {
    Map<String, Size> sizes = new HashMap<>();
    try {
      String answer = settled(node, PlacementAnswer.ROUTE, ListKeyspacesCommand::hasAllSizes);
      for (JsonNode shard : parse(answer).path("shards")) {
        sizes.merge(shard.path("keyspace").asText(), Size.of(shard), Size::and);
      }
    } catch (IOException e) {
      return Map.of(); // the cluster has no majority, say
    }
    return sizes;
  }

  /** Only a leader reports the size of its shard. */
  private static boolean hasAllSizes(JsonNode placement) {
    return placement.path("shards").valueStream().map(Size::of).allMatch(Size::isKnown);
  }

  /** The limits of a quota; empty if it has none. */
  static String quota(JsonNode quota) {
    List<String> limits = new ArrayList<>();
    if (quota.has("bytes")) {
      limits.add(ProgressPrinter.bytes(quota.path("bytes").asLong()));
    }
    if (quota.has("keys")) {
      limits.add(ProgressPrinter.keys(quota.path("keys").asLong()));
    }
    if (quota.has("writesPerSecond")) {
      limits.add(quota.path("writesPerSecond").asLong() + " writes/s");
    }
    return String.join(", ", limits);
  }
}
