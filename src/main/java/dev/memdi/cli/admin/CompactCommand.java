package dev.memdi.cli.admin;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.ErasureJson;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code memdi compact}: begins an erasure, and waits for its end. */
@Command(name = "compact", description = "Erases deleted values from the files of all nodes.")
public final class CompactCommand extends ClusterCommand {
  @Override
  protected void run(NodeClient node) throws IOException, InterruptedException {
    node.send(Endpoint.ERASE);
    print(
        await(node, Endpoint.ERASURE, CompactCommand::progress),
        "No node's files have a value that was deleted before this command.");
  }

  private static Optional<String> progress(ErasureJson erasure) throws IOException {
    String nodes = String.join("\n", erasure.nodes());
    return switch (erasure.state()) {
      case "running" -> Optional.of(nodes);
      case "done" -> Optional.empty();
      default -> throw new IOException("not all is erased; repeat it\n" + nodes);
    };
  }
}
