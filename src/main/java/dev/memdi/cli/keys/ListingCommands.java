package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.ByteSize;
import dev.memdi.api.CollectionType;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.PrefixReport;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that list or count keys by their prefix or a pattern. */
final class ListingCommands {
  private static final String TYPE = "Only keys of this type: ${COMPLETION-CANDIDATES}.";

  private ListingCommands() {}

  static final class TypeNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.concat(
              Stream.of("string"), Stream.of(CollectionType.values()).map(CollectionType::text))
          .iterator();
    }
  }

  @Command(
      name = "scan",
      description = "Lists the keys that begin with a text, or all keys, in their order.")
  static final class Scan extends KeyCommand.OfPrefix {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "How many keys to list (default: ${DEFAULT-VALUE}).")
    private int limit = 100;

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description = TYPE,
        completionCandidates = TypeNames.class)
    private String type = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      TextTable table = new TextTable("KEY", "VALUE", "REVISION", "TTL");
      Pages pages = keyPages(node, prefix, type, "all", limit);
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
      if (found == 0 && prefix.equals("0")) {
        err().println("memdi: 0 is a prefix here; for Redis' SCAN, use: call scan 0");
      }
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

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description = TYPE,
        completionCandidates = TypeNames.class)
    private String type = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      Pattern wanted = regex();
      String prefix = pattern.replaceFirst("(?s)[*?].*", "");
      Pages pages = keyPages(node, prefix, type, "names", Long.MAX_VALUE);
      boolean found = false;
      while (pages.hasNext() && isOutputOpen()) {
        for (JsonNode entry : pages.next().path("entries")) {
          String key = KeyText.key(entry);
          boolean matches = wanted.matcher(key).matches();
          found |= matches;
          if (matches && !printedAsJson(entry.toString())) {
            out().println(TerminalText.line(key));
          }
        }
      }
      if (!found && pattern.contains("[")) {
        err().println("memdi: [ stands for itself here; for Redis' patterns, use: call keys");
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
  static final class Count extends KeyCommand.OfPrefix {
    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = node.send("GET", target("/kv", Map.of("prefix", prefix, "count", "true")));
      print(answer, parse(answer).path("count").asText());
      explainPrefix(prefix, parse(answer).path("count").asLong());
    }
  }

  @Command(name = "largest", description = "Finds the keys that take the most memory.")
  static final class Largest extends KeyCommand.OfPrefix {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "How many keys or prefixes to list (default: ${DEFAULT-VALUE}).")
    private int limit = 20;

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description = TYPE,
        completionCandidates = TypeNames.class)
    private String type = "";

    @Option(
        names = "--by-prefix",
        description =
            "Sum the keys by their next part, which ends with : or /. It covers all databases, unless one is chosen.")
    private boolean byPrefix;

    @Override
    protected void run(NodeClient node) throws IOException {
      require(limit >= 1, "--limit must be at least 1");
      explainPrefix(prefix, byPrefix ? printPrefixes(node) : printKeys(node));
    }

    private long printPrefixes(NodeClient node) throws IOException {
      var query =
          Map.of("prefix", prefix, "type", type, "limit", "" + limit, "database", chosenDatabase());
      PrefixReport report = PrefixReport.read(node, target("/prefixes", query), err());
      if (!printedAsJson(report.json().toString())) {
        report.print(out());
      }
      return report.json().path("keys").asLong();
    }

    private long printKeys(NodeClient node) throws IOException {
      String target = target("/kv", Map.of("prefix", prefix, "type", type, "largest", "" + limit));
      Pages pages = new Pages(node, target, "", Long.MAX_VALUE, /* isFiltered= */ false);
      ProgressPrinter progress = new ProgressPrinter(err());
      List<JsonNode> largest = List.of();
      long examined = 0;
      while (pages.hasNext()) {
        JsonNode page = pages.next();
        largest =
            Stream.concat(largest.stream(), page.path("entries").valueStream())
                .sorted(Comparator.comparingLong(Largest::bytes).reversed())
                .limit(limit)
                .toList();
        examined += page.path("examined").asLong();
        progress.update(ProgressPrinter.keys(examined) + " examined");
      }
      TextTable table = new TextTable("KEY", "TYPE", "MEMORY", "TTL");
      for (JsonNode entry : largest) {
        if (!printedAsJson(entry.toString())) {
          table.add(
              TerminalText.line(KeyText.key(entry)),
              entry.path("type").asText(),
              ByteSize.text(bytes(entry)),
              KeyText.ttl(entry));
        }
      }
      if (!wantsJson()) {
        table.print(out());
      }
      return examined;
    }

    private static long bytes(JsonNode entry) {
      return entry.path("memoryBytes").asLong();
    }
  }
}
