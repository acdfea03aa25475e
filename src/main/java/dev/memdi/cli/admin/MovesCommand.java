package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.ProgressWait;
import dev.memdi.cli.terminal.TextTable;
import dev.memdi.json.MovesJson;
import dev.memdi.json.PlacementJson;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi moves}: lists the moves of replicas that have not ended. */
@Command(
    name = "moves",
    description = {"Lists the moves of replicas between nodes that have not ended yet.", ""})
public final class MovesCommand extends ClusterCommand {
  private static final String ROUTE = "/cluster/moves";

  @Option(names = "--wait", description = "Wait until all moves have ended, and show the progress.")
  private boolean wait;

  @Override
  protected void run(NodeClient node) throws IOException, InterruptedException {
    String answer =
        wait
            ? new ProgressWait(err()).until(node, ROUTE, MovesJson.class, MovesCommand::progress)
            : node.send("GET", ROUTE);
    if (printed(answer)) {
      return;
    }
    List<MovesJson.Move> moves = parse(answer, MovesJson.class).moves();
    print(moves);
    if (moves.isEmpty() && !wait) {
      PlacementAnswer.printBalancer(node.get(PlacementJson.ROUTE, PlacementJson.class), out());
    }
  }

  private void print(List<MovesJson.Move> moves) {
    if (moves.isEmpty()) {
      out().println(wait ? "All moves have ended." : "No replica is moving.");
      return;
    }
    TextTable table =
        new TextTable("SHARD", "KEYSPACE", "FROM", "TO", "WHY", "PROGRESS", "BYTES/S", "WAITS FOR");
    for (MovesJson.Move move : moves) {
      table.add(
          move.shard(),
          move.keyspace(),
          String.join(",", move.from()),
          String.join(",", move.to()),
          PlacementAnswer.reason(move.why()),
          percent(move),
          PlacementAnswer.bytes(move.bytesPerSecond()),
          move.waitsFor());
    }
    table.print(out());
  }

  private static Optional<String> progress(MovesJson answer) {
    String count = answer.moves().size() == 1 ? "1 move" : answer.moves().size() + " moves";
    return answer.moves().stream()
        .findFirst()
        .map(first ->
            "%s under way; shard %s: %s, waits for %s"
                .formatted(count, first.shard(), percent(first), first.waitsFor()));
  }

  private static String percent(MovesJson.Move move) {
    return move.percent().map(percent -> percent + " %").orElse("?");
  }
}
