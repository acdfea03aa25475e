package dev.memdi.cli.admin;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.ReshardingsJson;
import dev.memdi.api.Keyspaces;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi keyspace reshard}: changes the number of shards of a keyspace. */
@Command(
    name = "reshard",
    description = {
      "Gives a keyspace with leaders more or fewer shards while it serves clients. The nodes need space for a second copy of its data. A number of shards ends the keyspace's automatic growth, and auto turns it on again.",
      "",
      "  memdi keyspace reshard default --shards 8 --dry-run",
      "  memdi keyspace reshard default --shards 8 --wait",
      "  memdi keyspace reshard default --cancel",
      "  memdi keyspace reshard default --postpone 6h",
      "  memdi keyspace reshard default --shards auto",
      ""
    })
public final class ReshardCommand extends KeyspaceCommand.OfKeyspace {
  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "The number of shards, 1 to 1024, or auto: as many as its nodes and its data need, now and later.")
  private Optional<String> shards = Optional.empty();

  @Option(
      names = "--postpone",
      paramLabel = "TIME",
      description =
          "Start no automatic growth for this time, such as 6h, and cancel one that runs.")
  private Optional<String> postpone = Optional.empty();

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
    boolean asksForShards = shards.isPresent() || dryRun || wait;
    if (cancel) {
      require(
          !asksForShards && postpone.isEmpty(),
          "--cancel stands alone: leave out --shards, --dry-run and --wait, or --postpone");
      submit(node, Endpoint.CANCEL_RESHARDING.at(escape(name)).with(query(Map.of())));
    } else if (postpone.isPresent()) {
      require(!asksForShards, "--postpone stands alone: leave out --shards, --dry-run and --wait");
      String query = query(Map.of("postpone", postpone.get()));
      submit(node, Endpoint.RESHARD.at(escape(name)).with(query));
    } else {
      reshard(node, target());
    }
  }

  /** Returns 0 for {@code auto}. */
  private int target() {
    String text =
        shards.orElseThrow(() -> usageError("give --shards N, or --cancel, or --postpone TIME"));
    int target = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
    boolean isAuto = text.equalsIgnoreCase("auto");
    require(!(isAuto && dryRun), "--dry-run needs a number of shards");
    require(
        isAuto || (target >= 1 && target <= Keyspaces.MOST_SHARDS),
        "--shards: %s is not from 1 to 1024, or auto".formatted(text));
    return target;
  }

  private void reshard(NodeClient node, int target) throws IOException, InterruptedException {
    require(!(dryRun && wait), "--dry-run starts nothing: leave out --wait");
    String query = query(Map.of("shards", target == 0 ? "auto" : Integer.toString(target)));
    if (dryRun) {
      String plan = node.send(Endpoint.PLAN_RESHARDING.at(escape(name)).with(query));
      submit(() -> plan);
      return;
    }
    submit(node, Endpoint.RESHARD.at(escape(name)).with(query));
    if (wait) {
      String end =
          await(
              node,
              Endpoint.RESHARDINGS,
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
    if (target > 0
        && status.target() != target
        && status.shards() != target
        && !status.phase().equals("cancelling")) {
      throw new NodeClient.RefusedException(
          409, false, "another command has cancelled the resharding: " + status.summary());
    }
    return status.isIdle() ? Optional.empty() : Optional.of(status.summary());
  }
}
