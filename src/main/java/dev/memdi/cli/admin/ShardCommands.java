package dev.memdi.cli.admin;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.MovesJson;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.Keyspace;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that list shards, and move their leaders and replicas. */
public final class ShardCommands {
  private ShardCommands() {}

  @Command(
      name = "shards",
      description = {
        "Lists the shards of a cluster with the nodes that hold their replicas.",
        "",
        "While replicas move, MOVING TO has the shard's new replica assignment. LAST CHANGE"
            + " shows why a replica or the leader last moved.",
        ""
      })
  public static final class Shards extends ClusterCommand {
    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = node.send(Endpoint.PLACEMENT);
      if (!printedAsJson(answer)) {
        PlacementJson placement = parse(answer, PlacementJson.class);
        table(placement).print(out());
        explainSequencer(placement.shards(), out());
      }
    }

    /** Explains the sequencer's internal keyspace, if one of the shards belongs to it. */
    static void explainSequencer(List<PlacementJson.Shard> shards, PrintWriter out) {
      if (shards.stream().anyMatch(shard -> shard.keyspace().equals(Keyspace.REFEREE))) {
        out.printf(
            "The internal keyspace %s has 1 shard. It is the sequencer for conditional writes in"
                + " leaderless keyspaces.%n",
            Keyspace.REFEREE);
      }
    }

    static TextTable table(PlacementJson placement) {
      TextTable table =
          new TextTable(
              "SHARD",
              "KEYSPACE",
              "LEADER",
              "REPLICAS",
              "MOVING TO",
              "KEYS",
              "SIZE",
              "LAST CHANGE");
      for (PlacementJson.Shard shard : placement.shards()) {
        boolean moves = !Set.copyOf(shard.seats()).equals(Set.copyOf(shard.members()));
        table.add(
            shard.shard(),
            shard.keyspace(),
            shard.leader(),
            String.join(",", shard.members()),
            moves ? String.join(",", shard.seats()) : "",
            shard.keys(),
            PlacementText.bytes(shard.bytes()),
            PlacementText.reason(shard.why()));
      }
      return table;
    }
  }

  @Command(
      name = "lead",
      description = {
        "Transfers the leadership of a shard to another node that has a replica of it.",
        "",
        "Requests wait for a few milliseconds. memdi shards shows the leaders.",
        "",
        "  memdi lead 3 node-2",
        ""
      })
  public static final class Lead extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "SHARD", description = "The number of the shard.")
    private int shard;

    @Parameters(
        index = "1",
        paramLabel = "NODE",
        description = "The node that leads it from now on.")
    private String node = "";

    @Override
    protected void run(NodeClient cluster) throws IOException {
      submit(cluster, Endpoint.TRANSFER_LEADERSHIP.at(shard).with("?node=" + escape(node)));
    }
  }

  @Command(
      name = "primary",
      description = {
        "Makes a node the primary: Sentinel clients move to it, and so do gathered leaders.",
        "",
        "memdi status shows the primary.",
        "",
        "  memdi primary node-2",
        ""
      })
  public static final class ChangePrimary extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "NODE", description = "The node that takes over.")
    private String node = "";

    @Override
    protected void run(NodeClient cluster) throws IOException {
      submit(cluster, Endpoint.CHANGE_PRIMARY.with("?node=" + escape(node)));
    }
  }

  @Command(
      name = "move",
      description = {
        "Moves a replica of a shard from one node to another.",
        "",
        "The cluster keeps serving. The command returns once the cluster accepts it. memdi moves"
            + " shows the progress, and waits for the end with --wait.",
        "",
        "  memdi move 3 node-1 node-4",
        "  memdi move 3 --undo",
        ""
      })
  public static final class Move extends ClusterCommand {
    @Option(names = "--undo", description = "Cancel the unfinished move of this shard.")
    private boolean undo;

    @Parameters(index = "0", paramLabel = "SHARD", description = "The number of the shard.")
    private int shard;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "FROM",
        description = "The node that has a replica.")
    private String from = "";

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "TO",
        description = "The node that gets it.")
    private String to = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      if (undo) {
        require(from.isEmpty(), "--undo takes a shard and no nodes: the replica stays where it is");
        submit(node, Endpoint.CANCEL_MOVE.at(shard).with("?timeout=15s"));
      } else {
        require(!to.isEmpty(), "name the shard and two nodes, as in: memdi move 3 node-1 node-4");
        String query =
            "?shard=%d&from=%s&to=%s&timeout=15s".formatted(shard, escape(from), escape(to));
        submit(node, Endpoint.MOVE_REPLICA.with(query));
      }
    }
  }

  @Command(
      name = "moves",
      description = {"Lists the moves of replicas between nodes that have not ended yet.", ""})
  public static final class Moves extends ClusterCommand {
    @Option(
        names = "--wait",
        description = "Wait until all moves have ended, and show the progress.")
    private boolean wait;

    @Override
    protected void run(NodeClient node) throws IOException, InterruptedException {
      String answer =
          wait ? await(node, Endpoint.MOVES, Moves::progress) : node.send(Endpoint.MOVES);
      if (printedAsJson(answer)) {
        return;
      }
      List<MovesJson.Move> moves = parse(answer, MovesJson.class).moves();
      print(moves);
      if (moves.isEmpty() && !wait) {
        PlacementText.printBalancer(node.get(Endpoint.PLACEMENT), out());
      }
    }

    private void print(List<MovesJson.Move> moves) {
      if (moves.isEmpty()) {
        out().println(wait ? "All moves have ended." : "No replica is moving.");
        return;
      }
      TextTable table =
          new TextTable(
              "SHARD", "KEYSPACE", "FROM", "TO", "WHY", "PROGRESS", "BYTES/S", "WAITS FOR");
      for (MovesJson.Move move : moves) {
        table.add(
            move.shard(),
            move.keyspace(),
            String.join(",", move.from()),
            String.join(",", move.to()),
            PlacementText.reason(move.why()),
            percent(move),
            PlacementText.bytes(move.bytesPerSecond()),
            move.waitsFor());
      }
      table.print(out());
    }

    private static Optional<String> progress(MovesJson answer) {
      String count = answer.moves().size() == 1 ? "1 move" : answer.moves().size() + " moves";
      return answer.moves().stream()
          .findFirst()
          .map(first ->
              "%s in progress; shard %s: %s, waits for %s"
                  .formatted(count, first.shard(), percent(first), first.waitsFor()));
    }

    private static String percent(MovesJson.Move move) {
      return move.percent().map(percent -> percent + " %").orElse("?");
    }
  }
}
