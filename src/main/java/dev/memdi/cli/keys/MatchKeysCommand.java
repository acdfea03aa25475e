package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Pages;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code memdi cli keys}: lists the names of keys. */
@Command(name = "keys", description = "Lists the names of all keys that match a pattern.")
final class MatchKeysCommand extends KeyCommand {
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
    while (pages.hasNext() && isRead()) {
      for (JsonNode entry : pages.next().path("entries")) {
        String key = KeyText.key(entry);
        if (wanted.matcher(key).matches() && !printed(entry.toString())) {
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
