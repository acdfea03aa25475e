package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.Confirmation;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi remove}: removes a node from the cluster. */
@Command(
    name = "remove",
    description = {
      "Removes a node from the cluster. First its replicas move to other nodes, as far as these"
          + " have room. Then its process ends.",
      "",
      "The command ends when the order is given. Repeat it to see the progress.",
      ""
    })
public final class RemoveCommand extends ClusterCommand {
  @Option(
      names = "--gone",
      description =
          "The process of the node has ended for good. Only you can know that: if the node lives,"
              + " it ends, and what it had in memory only is lost.")
  private boolean gone;

  @Mixin private Confirmation confirmation;

  @Parameters(paramLabel = "NODE", description = "The name of the node.")
  private String name = "";

  @Override
  protected void run(NodeClient node) throws IOException {
    confirmation.ask("Remove " + name + " from the cluster for good?", err());
    order(
        node,
        "DELETE",
        "/cluster/nodes/" + escape(name) + "?timeout=15s" + (gone ? "&gone=true" : ""));
  }

  @Override
  protected String inWordsOfTheCommand(String message) {
    return message
        .replace("the request with gone=true", "the command with --gone")
        .replace("gone=true", "--gone");
  }
}
