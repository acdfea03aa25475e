package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code memdi nodes}: lists the nodes of a cluster. */
@Command(
    name = "nodes",
    description = {
      "Lists the nodes of a cluster: how full they are, how many shards they hold a replica of, and"
          + " how many they lead.",
      "",
      "STATE is up, or no answer. A node that was stopped in order is restarting, and one that has"
          + " died is down. It is draining while its replicas move away, and then drained.",
      "",
      "Below is what the balancer is doing, what it can't move, and what anybody may do who reaches"
          + " the node that answers.",
      ""
    })
public final class NodesCommand extends ClusterCommand {
  @Override
  public void run(NodeClient node) throws IOException {
    String answer = node.send("GET", PlacementAnswer.ROUTE);
    if (printed(answer)) {
      return;
    }
    JsonNode placement = parse(answer);
    table(placement).print(out());
    PlacementAnswer.printBalancer(placement, out());
    parse(node.send("GET", "/cluster"))
        .path("warnings")
        .forEach(warning -> out().println("warning: " + warning.asText()));
  }

  static TextTable table(JsonNode placement) {
    TextTable table =
        new TextTable("NODE", "STATE", "ZONE", "MEMORY", "DISK", "REPLICAS", "LEADERS");
    for (JsonNode each : placement.path("nodes")) {
      table.add(
          each.path("node").asText(),
          state(each),
          PlacementAnswer.text(each.path("zone")),
          space(each.path("memory")),
          space(each.path("disk")),
          each.path("holds").asText(),
          each.path("leads").asText());
    }
    return table;
  }

  /**
   * In the words of the console. Membership notices a crash late, but a report is missing at once.
   */
  private static String state(JsonNode node) {
    boolean answers =
        node.path("reachable").asBoolean() && node.path("memory").path("used").isNumber();
    boolean isEmpty = node.path("drained").asBoolean() && node.path("holds").asInt() == 0;
    String state = isEmpty ? "drained" : PlacementAnswer.text(node.path("state"));
    if (state.isEmpty() || state.equals("in")) {
      return answers ? "up" : PlacementAnswer.NO_ANSWER;
    }
    return answers ? state : state + ", " + PlacementAnswer.NO_ANSWER;
  }

  private static String space(JsonNode space) {
    String used = PlacementAnswer.bytes(space.path("used"));
    String capacity = PlacementAnswer.bytes(space.path("capacity"));
    return capacity.isEmpty() ? used : (used.isEmpty() ? "?" : used) + " of " + capacity;
  }
}
