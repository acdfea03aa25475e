package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.Confirmation;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code memdi keyspace drop}: drops a keyspace with all its data. */
@Command(
    name = "drop",
    description = {
      "Drops a keyspace that was created while the cluster ran, with all its data.",
      "",
      "Also deletes what the nodes still have on disk of a leaderless keyspace that is not in their"
          + " configuration any more, or is in memory now. All nodes must be running for that.",
      ""
    })
public final class DropKeyspaceCommand extends ClusterCommand {
  @Parameters(paramLabel = "NAME", description = "The name of the keyspace.")
  private String name = "";

  @Mixin private Confirmation.Typed confirmation;

  @Override
  protected void run(NodeClient node) throws IOException {
    String prompt = "This deletes all data of keyspace " + name + ". Type its name to go on: ";
    confirmation.ask(prompt, name, "the keyspace stays as it is", err());
    order(node, "DELETE", "/cluster/keyspaces/" + escape(name) + query(Map.of()));
  }
}
