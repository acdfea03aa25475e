package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.TextTable;
import java.io.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code memdi top}: shows what the nodes of a cluster do, again and again. */
@Command(
    name = "top",
    description = {
      "Shows every two seconds what each node does, until Ctrl+C. If the output is no terminal, shows"
          + " it once.",
      "",
      "MEDIAN and P99 are the latencies of requests for which the node had to ask a shard's leader."
          + " CPU is the number of cores that it keeps busy.",
      ""
    })
public final class TopCommand extends ClusterCommand {
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** For how long a node may fail to answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final String LOAD = "/cluster/load";

  /** Moves the cursor to the first line, and clears what is below. */
  private static final String CLEAR = "\u001b[H\u001b[J";

  @Override
  public void run(NodeClient node) throws IOException, InterruptedException {
    boolean repeats =
        !wantsJson()
            && Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    node.send("GET", LOAD); // nodes tell what they did since the last question
    do {
      Thread.sleep(PAUSE);
      String answer = ask(node, LOAD);
      if (printed(answer)) {
        return;
      }
      String health = parse(ask(node, "/cluster/health")).path("summary").asText();
      JsonNode placement = parse(ask(node, PlacementAnswer.ROUTE));
      unguardedOut().print(repeats ? CLEAR : "");
      out().println(health);
      out().println();
      table(parse(answer), placement).print(out());
      out().flush();
    } while (repeats);
  }

  /** The node may be the one that restarts. */
  private static String ask(NodeClient node, String route)
      throws IOException, InterruptedException {
    List<String> answers = new ArrayList<>();
    new Retry(PATIENCE).run(() -> answers.add(node.send("GET", route)));
    return answers.getFirst();
  }

  /** {@code load} has only the nodes that have answered, and {@code placement} has all. */
  static TextTable table(JsonNode load, JsonNode placement) {
    TextTable table =
        new TextTable("NODE", "REQUESTS/S", "MEDIAN", "P99", "CPU", "HEAP", "DATA", "LEADS");
    for (JsonNode node : load.path("nodes")) {
      table.add(
          node.path("node").asText(),
          node.has("requestsPerSecond") ? number("%.0f", node.path("requestsPerSecond")) : "",
          latency(node.path("latencyMillis").path("median")),
          latency(node.path("latencyMillis").path("p99")),
          node.has("processors") ? number("%.2f cores", node.path("processors")) : "",
          space(node.path("heap")),
          space(node.path("memory")),
          node.path("leads").size());
    }
    List<String> answering = load.findValuesAsText("node");
    for (JsonNode node : placement.path("nodes")) {
      String name = node.path("node").asText();
      if (!answering.contains(name)) {
        table.add(name, PlacementAnswer.NO_ANSWER, "", "", "", "", "", "");
      }
    }
    return table;
  }

  private static String latency(JsonNode millis) {
    return millis.isNumber() ? number("%.1f ms", millis) : "";
  }

  private static String number(String format, JsonNode number) {
    return String.format(Locale.ROOT, format, number.asDouble());
  }

  private static String space(JsonNode space) {
    return space.isMissingNode()
        ? ""
        : PlacementAnswer.bytes(space.path("used"))
            + " of "
            + PlacementAnswer.bytes(space.path("limit"));
  }
}
