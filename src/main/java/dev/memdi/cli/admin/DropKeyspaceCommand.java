package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.Confirmation;
import java.io.Console;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--yes",
      description = "Do not ask. Without a terminal, the command needs this option.")
  private boolean yes;

  @Override
  public void run(NodeClient node) throws IOException {
    if (!yes) {
      confirm(
          Optional.ofNullable(System.console())
              .filter(Console::isTerminal)
              .orElseThrow(() -> wrong("nobody can confirm this here: add --yes")));
    }
    order(
        node,
        "DELETE",
        "/cluster/keyspaces/" + escape(name) + CreateKeyspaceCommand.query(Map.of()));
  }

  private void confirm(Console terminal) throws IOException {
    err().printf("This deletes all data of keyspace %s. Type its name to go on: ", name);
    err().flush();
    if (!name.equals(terminal.readLine())) {
      throw new Confirmation.DeclinedException("the keyspace stays as it is");
    }
  }
}
