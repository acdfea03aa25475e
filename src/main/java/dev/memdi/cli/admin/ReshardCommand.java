package dev.memdi.cli.admin;

import dev.memdi.api.Keyspaces;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.json.ReshardingsJson;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi keyspace reshard}: changes the number of shards of a keyspace. */
@Command(
    name = "reshard",
    description = {
      "Gives a keyspace with leaders more or fewer shards while it serves clients. The nodes need space for a second copy of its data. The keyspace no longer grows by itself afterwards.",
      "",
      "  memdi keyspace reshard default --shards 8 --dry-run",
      "  memdi keyspace reshard default --shards 8 --wait",
      "  memdi keyspace reshard default --cancel",
      ""
    })
public final class ReshardCommand extends ClusterCommand {
  @Parameters(paramLabel = "NAME", description = "The name of the keyspace.")
  private String name = "";

  @Option(names = "--shards", paramLabel = "N", description = "The number of shards, 1 to 1024.")
  private Optional<Integer> shards = Optional.empty();

  @Option(names = "--dry-run", description = "Only show the space that each node needs.")
  private boolean dryRun;

  @Option(
      names = "--wait",
      description = "Show the progress until the new shards serve. Ctrl+C ends only the waiting.")
  private boolean wait;

  @Option(names = "--cancel", description = "Cancel the resharding, unless it has switched.")
  private boolean cancel;

  @Override
  protected void run(NodeClient node) throws IOException, InterruptedException {
    String route = "/cluster/keyspaces/" + escape(name) + "/resharding";
    if (cancel) {
      if (shards.isPresent() || dryRun || wait) {
        throw usageError("--cancel stands alone: leave out --shards, --dry-run and --wait");
      }
      submit(node, "DELETE", route + query(Map.of()));
      return;
    }
    int target = shards.orElseThrow(() -> usageError("give --shards N, or --cancel"));
    if (target < 1 || target > Keyspaces.MOST_SHARDS) {
      throw usageError("--shards: %d is not from 1 to 1024".formatted(target));
    }
    if (dryRun && wait) {
      throw usageError("--dry-run starts nothing: leave out --wait");
    }
    String query = query(Map.of("shards", Integer.toString(target)));
    if (dryRun) {
      String plan = node.send("GET", route + "/plan" + query);
      submit(() -> plan);
      return;
    }
    submit(node, "PUT", route + query);
    if (wait) {
      String end =
          await(
              node,
              ReshardingsJson.ROUTE,
              ReshardingsJson.class,
              all ->
                  all.keyspaces().isEmpty()
                      ? Optional.of("the node has not read the catalog yet")
                      : progress(own(all), target));
      print(end, own(parse(end, ReshardingsJson.class)).summary());
    }
  }

  private ReshardingsJson.Entry own(ReshardingsJson all) throws IOException {
    return all.named(name)
        .orElseThrow(
            () -> new NodeClient.RefusedException(404, false, "keyspace " + name + " was dropped"));
  }

  private static Optional<String> progress(ReshardingsJson.Entry status, int target)
      throws IOException {
    if (status.target() != target
        && status.shards() != target
        && !status.phase().equals("cancelling")) {
      throw new NodeClient.RefusedException(
          409, false, "another command has cancelled the resharding: " + status.summary());
    }
    return status.isIdle() ? Optional.empty() : Optional.of(status.summary());
  }
}
