package dev.memdi.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TerminalText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi cli watch}: prints changes as they happen. */
@Command(
    name = "watch",
    description = {
      "Prints the changes of the keys that begin with a text, or of all keys, until Ctrl-C.",
      "",
      "If the node ends, it resumes at another one, without a gap."
    })
final class WatchKeysCommand extends KeyCommand.OfPrefix {
  private static final long PAUSE_MILLIS = 500;

  @Option(
      names = "--from-start",
      description = "Begin with the oldest change that is still stored, and not at the present.")
  private boolean fromStart;

  @Option(names = "--count", paramLabel = "N", description = "End after N changes.")
  private long count = Long.MAX_VALUE;

  private String token = "";

  @Override
  protected void run(NodeClient node) throws IOException, InterruptedException {
    token = fromStart ? "start" : "";
    while (count > 0 && isOutputOpen()) {
      try {
        follow(node);
      } catch (NodeClient.RefusedException e) {
        throw e;
      } catch (IOException e) {
        if (token.isEmpty()) {
          throw e; // it has never begun
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private void follow(NodeClient node) throws IOException {
    try (BufferedReader events =
        new BufferedReader(
            new InputStreamReader(
                node.stream(target("/watch", Map.of("prefix", prefix, "from", token))), UTF_8))) {
      Map<String, String> fields = new HashMap<>();
      while (count > 0 && isOutputOpen()) {
        String line = events.readLine();
        if (line == null) {
          return;
        }
        int colon = line.indexOf(": ");
        if (colon > 0) {
          fields.put(line.substring(0, colon), line.substring(colon + 2));
        } else if (line.isEmpty()) { // only now the event is whole, so its token skips nothing
          if (fields.containsKey("data")) {
            printEvent(fields.getOrDefault("event", ""), fields.get("data"));
          }
          token = fields.getOrDefault("id", token);
          fields.clear();
        }
      }
    }
  }

  private void printEvent(String event, String data) throws IOException {
    if (printedAsJson(data)) {
      count--;
    } else if (event.equals("change")) {
      for (JsonNode change : parse(data).path("changes")) {
        String key = TerminalText.line(KeyText.key(change));
        out().println(change.path("deleted").asBoolean() ? "del " + key : shown(key, change));
        count--;
      }
    } else {
      out().println("some changes are no longer stored: read the keys again");
    }
    out().flush();
  }

  private static String shown(String key, JsonNode change) {
    return "set " + key + " " + TerminalText.line(KeyText.value(change));
  }
}
