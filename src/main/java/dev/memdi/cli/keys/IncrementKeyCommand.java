package dev.memdi.cli.keys;

import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.NotEmpty;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code memdi cli incr}: adds to a number. */
@Command(name = "incr", description = "Adds to the number in a key, and prints the new one.")
final class IncrementKeyCommand extends KeyWriteCommand.OfOneKey {
  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "BY",
      converter = NotEmpty.class,
      description = "What to add (default: 1). For a negative number, put -- before the key.")
  private String by = "1";

  @Override
  protected void run(NodeClient node) throws IOException {
    printValue(node.send("POST", route("/incr", Map.of("by", by))));
  }
}
