package dev.memdi.cli.keys;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.json.AccessJson;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code use}: selects the keyspace of the commands that follow. */
@Command(name = "use", description = "Changes the keyspace.")
final class UseKeyspaceCommand extends ClusterCommand {
  private final Consumer<String> select;

  @Parameters(paramLabel = "KEYSPACE", description = "Its name.")
  private String name = "";

  UseKeyspaceCommand(Consumer<String> select) {

    this.select = select;
  }

  /** Asks for the user's rights, since every user may read these, but not the cluster's state. */
  @Override
  protected void run(NodeClient node) throws IOException {
    List<String> usable =
        node.get("/access/me", AccessJson.class).keyspaces().stream()
            .map(AccessJson.Keys::keyspace)
            .toList();
    if (!usable.contains(name)) {
      throw new NodeClient.RefusedException(
          400,
          false,
          "there is no keyspace '%s' that you may use; there are: %s"
              .formatted(name, usable.isEmpty() ? "none" : String.join(", ", usable)));
    }
    select.accept(name);
  }
}
