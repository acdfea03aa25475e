package dev.memdi.cli.admin;

import dev.memdi.api.ClusterPlacement;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import dev.memdi.json.PlacementJson;
import dev.memdi.json.StatusJson;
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
  protected void run(NodeClient node) throws IOException {
    String answer = node.send("GET", PlacementJson.ROUTE);
    if (printed(answer)) {
      return;
    }
    PlacementJson placement = parse(answer, PlacementJson.class);
    table(placement).print(out());
    PlacementAnswer.printBalancer(placement, out());
    for (String warning : node.get("/cluster", StatusJson.Cluster.class).warnings()) {
      out().println("warning: " + warning);
    }
  }

  static TextTable table(PlacementJson placement) {
    TextTable table =
        new TextTable("NODE", "STATE", "ZONE", "MEMORY", "DISK", "REPLICAS", "LEADERS");
    for (PlacementJson.Node node : placement.nodes()) {
      table.add(
          node.node(),
          state(node),
          node.zone(),
          space(node.memory()),
          space(node.disk()),
          node.holds(),
          node.leads());
    }
    return table;
  }

  /**
   * In the words of the console. Membership notices a crash late, but a report is missing at once.
   */
  private static String state(PlacementJson.Node node) {
    boolean answers = node.reachable() && node.memory().used().isPresent();
    String state = node.drained().orElse(false) && node.holds() == 0 ? "drained" : node.state();
    if (state.isEmpty() || state.equals("in")) {
      return answers ? "up" : PlacementAnswer.NO_ANSWER;
    }
    return answers ? state : state + ", " + PlacementAnswer.NO_ANSWER;
  }

  private static String space(ClusterPlacement.Space space) {
    String used = PlacementAnswer.bytes(space.used());
    String capacity = PlacementAnswer.bytes(space.capacity());
    return capacity.isEmpty() ? used : (used.isEmpty() ? "?" : used) + " of " + capacity;
  }
}
