package dev.memdi.cli.keys;

import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code memdi cli append}: appends to a value. */
@Command(name = "append", description = "Appends to the value of a key, and prints the new one.")
final class AppendKeyCommand extends KeyWriteCommand.OfOneKey {
  @Parameters(index = "1", paramLabel = "TEXT", description = "What to append.")
  private String text = "";

  @Override
  protected void run(NodeClient node) throws IOException {
    printValue(node.send("POST", route("/append", Map.of()), text));
  }
}
