package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code memdi lead}: lets another node lead a shard. */
@Command(
    name = "lead",
    description = {
      "Lets another node lead a shard. It must have a replica.",
      "",
      "Requests wait for some milliseconds. memdi shards shows who leads.",
      "",
      "  memdi lead 3 node-2",
      ""
    })
public final class LeadCommand extends ClusterCommand {
  @Parameters(index = "0", paramLabel = "SHARD", description = "The number of the shard.")
  private int shard;

  @Parameters(index = "1", paramLabel = "NODE", description = "The node that leads it from now on.")
  private String node = "";

  @Override
  protected void run(NodeClient cluster) throws IOException {
    order(cluster, "POST", "/cluster/shards/" + shard + "/leader?node=" + escape(node));
  }
}
