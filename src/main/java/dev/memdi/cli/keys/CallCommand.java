package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs any Redis command on keys, and prints its reply. */
@Command(
    name = "call",
    description = {
      "Runs a Redis command on keys, and prints its reply.",
      "",
      "  call rpush jobs a b",
      "  call --json zrange ranks 0 -1 withscores",
      "",
      "Options come first: all words from COMMAND on are the command."
    })
final class CallCommand extends KeyWriteCommand {
  @Parameters(arity = "1..*", paramLabel = "COMMAND", description = "Its name and its arguments.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description =
          "The longest wait, also of a blocking command, such as 30s (default: the keyspace's).")
  private String timeout = "";

  @Override
  protected void run(NodeClient node) throws IOException {
    String answer = call(node, Map.of("ack", ack(), "timeout", timeout), words);
    JsonNode reply = parse(answer).path("reply");
    if (reply.has("error")) { // a script keeps the writes before its error
      throw new NodeClient.RefusedException(200, true, reply.path("error").asText());
    }
    if (printedAsJson(answer)) {
      return;
    }
    if (reply.isArray() || reply.isNull()) {
      printNested(reply, "", "");
    } else {
      printValue(KeyText.ofReply(reply), false);
    }
  }

  /**
   * Numbers the items of a list as redis-cli does.
   *
   * @param first what stands before the first line
   * @param further what stands before the other lines
   */
  private void printNested(JsonNode reply, String first, String further) {
    if (reply.has("error")) {
      out().println(first + "(error) " + TerminalText.word(reply.path("error").asText()));
    } else if (!reply.isArray()) {
      out().println(first + (reply.isNull() ? "(nil)" : shown(KeyText.ofReply(reply))));
    } else if (reply.isEmpty()) {
      out().println(first + "(empty list)");
    } else {
      String form = "%" + Integer.toString(reply.size()).length() + "s) ";
      for (int i = 0; i < reply.size(); i++) {
        String number = form.formatted(i + 1);
        printNested(
            reply.get(i),
            (i == 0 ? first : further) + number,
            further + " ".repeat(number.length()));
      }
    }
  }

  /** A value must not look like a missing one. */
  private static String shown(String value) {
    return value.equals("(nil)") ? "'(nil)'" : TerminalText.word(value);
  }
}
