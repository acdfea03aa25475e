package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code memdi cli cas}: compares and sets. */
@Command(name = "cas", description = "Sets a key if it has the expected value.")
final class SwapKeyCommand extends KeyWriteCommand.OfOneKey {
  @Parameters(index = "1", paramLabel = "EXPECTED", description = "The value that it must have.")
  private String expected = "";

  @Parameters(index = "2", paramLabel = "NEW", description = "The new value.")
  private String replacement = "";

  @Override
  protected void run(NodeClient node) throws IOException {
    ObjectNode values = JsonNodeFactory.instance.objectNode();
    KeyText.put(values, "expected", expected);
    KeyText.put(values, "new", replacement);
    printValue(node.send("POST", route("/cas", Map.of()), values.toString()));
  }
}
