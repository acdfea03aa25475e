package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi move}: moves a replica of a shard to another node. */
@Command(
    name = "move",
    description = {
      "Moves a replica of a shard from one node to another.",
      "",
      "The cluster keeps serving. The command ends when the order is given. memdi moves shows the"
          + " progress, and waits for the end with --wait.",
      "",
      "  memdi move 3 node-1 node-4",
      "  memdi move 3 --undo",
      ""
    })
public final class MoveCommand extends ClusterCommand {
  @Option(
      names = "--undo",
      description = "Take back the move of this shard. It must not have ended.")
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
    if (undo && !from.isEmpty()) {
      throw wrong("--undo takes a shard and no nodes: the replica stays where it is");
    }
    if (!undo && to.isEmpty()) {
      throw wrong("name the shard and two nodes, as in: memdi move 3 node-1 node-4");
    }
    if (undo) {
      order(node, "DELETE", "/cluster/moves/" + shard + "?timeout=15s");
    } else {
      order(
          node,
          "POST",
          "/cluster/moves?shard=%d&from=%s&to=%s&timeout=15s"
              .formatted(shard, escape(from), escape(to)));
    }
  }
}
