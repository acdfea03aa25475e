package dev.memdi.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.ByteSize;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.cli.terminal.TextTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.Locale;
import java.util.stream.Collectors;

/** The memory of keys by prefix, as the last line of {@code GET /prefixes} has it. */
public record PrefixReport(JsonNode json) {
  /** Waits for the end of the node's scan, and prints its progress. */
  public static PrefixReport read(NodeClient node, String target, PrintWriter err)
      throws IOException {
    ProgressPrinter progress = new ProgressPrinter(err);
    try (var lines = new BufferedReader(new InputStreamReader(node.stream(target), UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode sums = ClusterCommand.parse(line);
        if (sums.has("problem")) {
          throw new IOException(sums.path("problem").asText());
        } else if (sums.path("done").asBoolean()) {
          return new PrefixReport(sums);
        }
        progress.update(ProgressPrinter.keys(sums.path("keys").asLong()) + " measured");
      }
    }
    throw new IOException("the answer was cut short");
  }

  public void print(PrintWriter out) {
    TextTable table = new TextTable("PREFIX", "KEYS", "MEMORY", "SHARE", "DATABASES");
    for (JsonNode group : json.path("prefixes")) {
      String prefix =
          group.has("prefix")
              ? group.path("prefix").asText()
              : TerminalText.decode(
                  Base64.getDecoder().decode(group.path("prefixBase64").asText()));
      add(table, TerminalText.line(prefix), group);
    }
    add(table, "(other prefixes)", json.path("others"));
    add(table, "(no further prefix)", json.path("ungrouped"));
    add(table, "(total)", json);
    table.print(out);
  }

  private void add(TextTable table, String name, JsonNode sum) {
    long bytes = sum.path("memoryBytes").asLong();
    if (bytes > 0) {
      table.add(
          name,
          sum.path("keys").asLong(),
          ByteSize.text(bytes),
          String.format(Locale.ROOT, "%.1f%%", 100.0 * bytes / json.path("memoryBytes").asLong()),
          sum.path("databases")
              .valueStream()
              .map(JsonNode::asText)
              .collect(Collectors.joining(",")));
    }
  }
}
