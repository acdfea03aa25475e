package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.ProgressWait;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi moves}: lists the moves of replicas that have not ended. */
@Command(
    name = "moves",
    description = {"Lists the moves of replicas between nodes that have not ended yet.", ""})
public final class MovesCommand extends ClusterCommand {
  @Option(names = "--wait", description = "Wait until all moves have ended, and show the progress.")
  private boolean wait;

  @Override
  public void run(NodeClient node) throws IOException, InterruptedException {
    String answer =
        wait
            ? new ProgressWait(err()).until(() -> moves(node), MovesCommand::progress)
            : moves(node);
    if (printed(answer)) {
      return;
    }
    JsonNode moves = parse(answer).path("moves");
    print(moves);
    if (moves.isEmpty() && !wait) {
      PlacementAnswer.printBalancer(parse(node.send("GET", PlacementAnswer.ROUTE)), out());
    }
  }

  private static String moves(NodeClient node) throws IOException {
    return node.send("GET", "/cluster/moves");
  }

  private void print(JsonNode moves) {
    if (moves.isEmpty()) {
      out().println(wait ? "All moves have ended." : "No replica is moving.");
      return;
    }
    TextTable table =
        new TextTable("SHARD", "KEYSPACE", "FROM", "TO", "WHY", "PROGRESS", "BYTES/S", "WAITS FOR");
    for (JsonNode move : moves) {
      table.add(
          move.path("shard").asText(),
          move.path("keyspace").asText(),
          PlacementAnswer.names(move.path("from")),
          PlacementAnswer.names(move.path("to")),
          PlacementAnswer.reason(move.path("why")),
          percent(move),
          PlacementAnswer.bytes(move.path("bytesPerSecond")),
          move.path("waitsFor").asText());
    }
    table.print(out());
  }

  private static Optional<String> progress(JsonNode answer) {
    JsonNode moves = answer.path("moves");
    JsonNode first = moves.path(0);
    return moves.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s under way; shard %s: %s, waits for %s"
                .formatted(
                    moves.size() == 1 ? "1 move" : moves.size() + " moves",
                    first.path("shard").asText(),
                    percent(first),
                    first.path("waitsFor").asText()));
  }

  private static String percent(JsonNode move) {
    return move.has("percent") ? move.path("percent").asInt() + " %" : "?";
  }
}
