package dev.memdi.cli.keys;

import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code memdi cli count}: counts keys. */
@Command(name = "count", description = "Counts the keys that begin with a text, or all keys.")
final class CountKeysCommand extends KeyCommand {
  @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "How the keys begin.")
  private String prefix = "";

  @Override
  protected void run(NodeClient node) throws IOException {
    String answer = node.send("GET", target("/kv", Map.of("prefix", prefix, "count", "true")));
    print(answer, parse(answer).path("count").asText());
    explainPrefix(prefix, parse(answer).path("count").asLong());
  }
}
