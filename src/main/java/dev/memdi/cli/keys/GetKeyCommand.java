package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi cli get}: prints the value of a key. */
@Command(name = "get", description = "Prints the value of a key.")
final class GetKeyCommand extends KeyCommand.ReadingOneKey {

  @Option(
      names = "--read",
      paramLabel = "READ",
      description = "linearizable, or local: the copy of the node that answers.")
  private String read = "";

  @Option(names = "--raw", description = KeyCommand.RAW)
  private boolean raw;

  @Option(
      names = "--all",
      description =
          "Print all siblings, a line each, and then the context for a write that replaces them.")
  private boolean all;

  @Override
  protected void run(NodeClient node) throws IOException {
    if (all) {
      printSiblings(node);
      return;
    }
    JsonNode found = find(node, key, read);
    if (!printed(found.toString())) {
      printValue(KeyText.value(found), raw);
    }
  }

  private void printSiblings(NodeClient node) throws IOException {
    NodeClient.Read answer = node.read(target(path(key), Map.of("read", read)));
    JsonNode siblings =
        answer.isSeveral() ? parse(TerminalText.decode(answer.body())) : one(answer);
    if (!printed(siblings.toString())) {
      for (JsonNode version : siblings.path("versions")) {
        out().println("value " + TerminalText.line(KeyText.value(version)));
      }
      if (siblings.has("context")) {
        out().println("context " + siblings.path("context").asText());
      }
    }
  }

  /** A single value in the form that a node gives to several. */
  private static JsonNode one(NodeClient.Read answer) {
    ObjectNode siblings = JsonNodeFactory.instance.objectNode();
    KeyText.put(
        siblings.putArray("versions").addObject(), "value", TerminalText.decode(answer.body()));
    answer.context().ifPresent(context -> siblings.put("context", context));
    return siblings;
  }
}
