package dev.memdi.cli.admin;

import static dev.memdi.api.ByteSize.text;

import dev.memdi.admin.json.AccountsJson;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.Confirmation;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that list, stop and remove nodes. */
public final class MembershipCommands {
  private MembershipCommands() {}

  /** A command whose only parameter is a node. */
  abstract static class OfNode extends ClusterCommand {
    @Parameters(paramLabel = "NODE", description = "The name of the node.")
    String name = "";
  }

  @Command(
      name = "nodes",
      description = {
        "Lists the nodes of a cluster: how full they are, how many shards they hold a replica of, and"
            + " how many they lead.",
        "",
        "STATE is up, or no answer. A node that was stopped cleanly is restarting, and one that"
            + " has died is down. It is draining while its replicas move away, and then drained.",
        "",
        "Below the table are the balancer's work, its obstacles, and security warnings of the"
            + " node that answers.",
        ""
      })
  public static final class Nodes extends ClusterCommand {
    @Option(names = "--memory", description = "List what each node uses its heap for instead.")
    private boolean memory;

    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = node.send(memory ? Endpoint.MEMORY : Endpoint.PLACEMENT);
      if (printedAsJson(answer)) {
        return;
      }
      if (memory) {
        table(parse(answer, AccountsJson.class)).print(out());
        return;
      }
      PlacementJson placement = parse(answer, PlacementJson.class);
      table(placement).print(out());
      PlacementText.printBalancer(placement, out());
      for (String warning : node.get(Endpoint.CLUSTER).warnings()) {
        out().println("warning: " + warning);
      }
    }

    static TextTable table(AccountsJson accounts) {
      TextTable table = new TextTable("NODE", "USE", "USED", "LIMIT", "WAITS", "REFUSALS");
      for (AccountsJson.Node node : accounts.nodes()) {
        var data = node.data();
        table.add(node.node(), "data", text(data.used()), text(data.limit()), "", "");
        for (AccountsJson.Child child : node.children()) {
          String used = text(child.used());
          String limit = text(child.limit());
          table.add(node.node(), child.child(), used, limit, child.waits(), child.refusals());
        }
      }
      return table;
    }

    static TextTable table(PlacementJson placement) {
      TextTable table =
          new TextTable("NODE", "STATE", "ZONE", "MEMORY", "DISK", "REPLICAS", "LEADERS");
      for (PlacementJson.Node node : placement.nodes()) {
        table.add(
            node.node(),
            state(node) + (node.holdsData().orElse(true) ? "" : ", no data"),
            node.zone(),
            space(node.memory()),
            space(node.disk()),
            node.holds(),
            node.leads());
      }
      return table;
    }

    /**
     * Uses the console's wording. A missing report shows a crash earlier than the membership does.
     */
    private static String state(PlacementJson.Node node) {
      boolean answers = node.reachable() && node.memory().used().isPresent();
      String state = node.drained().orElse(false) && node.holds() == 0 ? "drained" : node.state();
      if (state.isEmpty() || state.equals("in")) {
        return answers ? "up" : PlacementText.NO_ANSWER;
      }
      return answers ? state : state + ", " + PlacementText.NO_ANSWER;
    }

    private static String space(ClusterPlacement.Space space) {
      String used = PlacementText.bytes(space.used());
      String capacity = PlacementText.bytes(space.capacity());
      return capacity.isEmpty() ? used : (used.isEmpty() ? "?" : used) + " of " + capacity;
    }
  }

  @Command(
      name = "stop",
      description = {
        "Stops the process of a node. Other nodes lead its shards first, so clients notice next to"
            + " nothing.",
        "",
        "The node keeps its data and its place. Start it again as before. To take it out of the"
            + " cluster for good, use memdi remove.",
        ""
      })
  public static final class Stop extends OfNode {
    @Mixin private Confirmation confirmation;

    @Override
    protected void run(NodeClient cluster) throws IOException {
      confirmation.ask("Stop " + name + "?", err());
      submit(cluster, Endpoint.STOP_NODE.at(escape(name)));
    }
  }

  @Command(
      name = "remove",
      description = {
        "Removes a node from the cluster. First its replicas move to other nodes, as far as these"
            + " have free capacity. Then its process ends.",
        "",
        "The command returns once the cluster accepts it. Repeat it to see the progress.",
        ""
      })
  public static final class Remove extends OfNode {
    @Option(
        names = "--gone",
        description =
            "The process of the node has ended for good. Only you can know that: if the node lives,"
                + " it ends, and what it had in memory only is lost.")
    private boolean gone;

    @Mixin private Confirmation confirmation;

    @Override
    protected void run(NodeClient node) throws IOException {
      confirmation.ask("Remove " + name + " from the cluster for good?", err());
      String query = "?timeout=15s" + (gone ? "&gone=true" : "");
      submit(node, Endpoint.REMOVE_NODE.at(escape(name)).with(query));
    }

    @Override
    protected String rephrase(String message) {
      return message
          .replace("the request with gone=true", "the command with --gone")
          .replace("gone=true", "--gone");
    }
  }
}
