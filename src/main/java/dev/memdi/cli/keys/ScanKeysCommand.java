package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Pages;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi cli scan}: lists keys. */
@Command(
    name = "scan",
    description = "Lists the keys that begin with a text, or all keys, in their order.")
final class ScanKeysCommand extends KeyCommand {
  @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "How the keys begin.")
  private String prefix = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "How many keys to list (default: ${DEFAULT-VALUE}).")
  private int limit = 100;

  @Override
  protected void run(NodeClient node) throws IOException {
    TextTable table = new TextTable("KEY", "VALUE", "REVISION", "TTL");
    Pages pages = keyPages(node, prefix, "all", limit);
    long found = 0;
    while (pages.hasNext()) {
      JsonNode page = pages.next();
      found += page.path("entries").size();
      if (!printed(page.toString())) {
        page.path("entries").forEach(entry -> add(table, entry));
      }
    }
    if (!wantsJson()) {
      table.print(out());
      if (pages.isCut()) {
        out().println("There are more keys: raise --limit, or give a longer prefix.");
      }
    }
    explainPrefix(prefix, found);
  }

  private static void add(TextTable table, JsonNode entry) {
    table.add(
        TerminalText.line(KeyText.key(entry)),
        KeyText.preview(entry),
        entry.path("revision").asText(),
        KeyText.ttl(entry));
  }
}
