package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.Confirmation;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code memdi stop}: stops a node, which keeps its place. */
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
public final class StopCommand extends ClusterCommand {
  @Mixin private Confirmation confirmation;

  @Parameters(paramLabel = "NODE", description = "The name of the node.")
  private String name = "";

  @Override
  protected void run(NodeClient cluster) throws IOException {
    confirmation.ask("Stop " + name + "?", err());
    order(cluster, "POST", "/cluster/nodes/" + escape(name) + "/stop");
  }
}
