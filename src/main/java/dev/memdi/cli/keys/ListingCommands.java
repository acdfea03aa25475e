package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that list or count keys by their prefix or a pattern. */
final class ListingCommands {
  private ListingCommands() {}

  @Command(
      name = "scan",
      description = "Lists the keys that begin with a text, or all keys, in their order.")
  static final class Scan extends KeyCommand {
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
        if (!printedAsJson(page.toString())) {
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

  @Command(name = "keys", description = "Lists the names of all keys that match a pattern.")
  static final class Match extends KeyCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "PATTERN",
        description = "* stands for any text, and ? for one letter (default: *).")
    private String pattern = "*";

    @Override
    protected void run(NodeClient node) throws IOException {
      Pattern wanted = regex();
      String prefix = pattern.replaceFirst("(?s)[*?].*", "");
      Pages pages = keyPages(node, prefix, "names", Long.MAX_VALUE);
      while (pages.hasNext() && isOutputOpen()) {
        for (JsonNode entry : pages.next().path("entries")) {
          String key = KeyText.key(entry);
          if (wanted.matcher(key).matches() && !printedAsJson(entry.toString())) {
            out().println(TerminalText.line(key));
          }
        }
      }
    }

    private Pattern regex() {
      return Pattern.compile(
          pattern
              .codePoints()
              .mapToObj(letter ->
                  switch (letter) {
                    case '*' -> ".*";
                    case '?' -> ".";
                    default -> "\\x{%x}".formatted(letter);
                  })
              .collect(Collectors.joining()),
          Pattern.DOTALL);
    }
  }

  @Command(name = "count", description = "Counts the keys that begin with a text, or all keys.")
  static final class Count extends KeyCommand {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "How the keys begin.")
    private String prefix = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = node.send("GET", target("/kv", Map.of("prefix", prefix, "count", "true")));
      print(answer, parse(answer).path("count").asText());
      explainPrefix(prefix, parse(answer).path("count").asLong());
    }
  }
}
