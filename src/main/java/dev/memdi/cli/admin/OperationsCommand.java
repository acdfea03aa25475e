package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import dev.memdi.json.OperationsJson;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi operations}: lists what was done to the cluster. */
@Command(
    name = "operations",
    description = {
      "Lists what was done to the cluster, the oldest first: nodes that joined, left or restarted,"
          + " and the orders of operators.",
      ""
    })
public final class OperationsCommand extends ClusterCommand {
  @Option(
      names = "--from",
      paramLabel = "REVISION",
      description = "Leave out what has a lower revision.")
  private long from;

  @Override
  protected void run(NodeClient node) throws IOException {
    String answer = node.send("GET", "/cluster/operations?from=" + from);
    if (printed(answer)) {
      return;
    }
    TextTable table = new TextTable("REVISION", "TIME", "NODE", "USER", "ACTION", "TARGET");
    for (OperationsJson.Operation done : parse(answer, OperationsJson.class).operations()) {
      table.add(done.revision(), done.at(), done.node(), done.user(), done.action(), done.target());
    }
    table.print(out());
  }
}
