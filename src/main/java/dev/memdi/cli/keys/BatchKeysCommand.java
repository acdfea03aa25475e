package dev.memdi.cli.keys;

import dev.memdi.api.TextFile;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code memdi cli batch}: changes several keys at once. */
@Command(
    name = "batch",
    description = {
      "Does several changes, or none of them.",
      "",
      "The changes are JSON, as for the route /batch:",
      "  {\"operations\": [{\"op\": \"incr\", \"key\": \"{7}stock\", \"by\": -1}]}",
      ""
    })
final class BatchKeysCommand extends KeyCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "The file with the JSON (default: standard input).")
  private Path file = Path.of("-");

  @Override
  boolean isWrite() {
    return true;
  }

  @Override
  protected void run(NodeClient node) throws IOException {
    String json;
    try {
      json = TextFile.decode(content(file), file.toString().equals("-") ? "standard input" : file);
    } catch (TextFile.NotUtf8Exception e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    out().println(node.send("POST", target("/batch", Map.of()), json).strip());
  }
}
