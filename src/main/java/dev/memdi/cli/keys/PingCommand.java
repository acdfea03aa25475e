package dev.memdi.cli.keys;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code memdi cli ping}: checks that a node answers. */
@Command(name = "ping", description = "Checks that a node answers; status checks the cluster.")
final class PingCommand extends ClusterCommand {
  @Override
  protected void run(NodeClient node) throws IOException {
    String answer = node.send("GET", "/health/live");
    var _ = parse(answer);
    print(answer, "PONG");
  }
}
