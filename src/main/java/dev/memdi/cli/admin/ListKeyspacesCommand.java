package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TextTable;
import dev.memdi.json.KeyspacesJson;
import dev.memdi.json.PlacementJson;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code memdi keyspace list}: lists the keyspaces. */
@Command(
    name = "list",
    description = {
      "Lists the keyspaces with their settings, quotas and sizes.",
      "",
      "Leaderless keyspaces have no shards. Their size is that on the node that answers.",
      ""
    })
public final class ListKeyspacesCommand extends ClusterCommand {
  @Override
  protected void run(NodeClient node) throws IOException, InterruptedException {
    String answer = node.send("GET", KeyspacesJson.ROUTE);
    if (printed(answer)) {
      return;
    }
    KeyspacesJson list = parse(answer, KeyspacesJson.class);
    List<PlacementJson.Shard> shards = shards(node);
    TextTable table =
        new TextTable(
            "KEYSPACE",
            "MODE",
            "SHARDS",
            "COPIES",
            "DURABILITY",
            "ACK",
            "READ",
            "MERGE",
            "QUOTA",
            "KEYS",
            "SIZE");
    for (KeyspacesJson.Entry keyspace : list.keyspaces()) {
      List<PlacementJson.Shard> own =
          shards.stream().filter(shard -> shard.keyspace().equals(keyspace.keyspace())).toList();
      table.add(
          keyspace.keyspace(),
          keyspace.mode().isEmpty() ? "leader" : keyspace.mode(),
          keyspace.isLeaderless() ? "" : keyspace.shards(),
          keyspace.copies(),
          keyspace.durability(),
          keyspace.ack(),
          keyspace.read(),
          keyspace.merge(),
          keyspace.quota().map(ListKeyspacesCommand::limits),
          keyspace.keys().or(() -> sum(own, PlacementJson.Shard::keys)),
          PlacementAnswer.bytes(keyspace.bytes().or(() -> sum(own, PlacementJson.Shard::bytes))));
    }
    table.print(out());
    ShardsCommand.explainReferee(shards, out());
    for (KeyspacesJson.Unused unused : list.unused()) {
      out()
          .printf(
              "Warning: keyspace %1$s has unused data on the disks of %2$s. Correct the"
                  + " configuration to use it again, or delete it: memdi keyspace drop %1$s%n",
              unused.keyspace(), String.join(", ", unused.nodes()));
    }
  }

  /** Only a leader reports the size of its shard, so this waits briefly for all leaders. */
  private static List<PlacementJson.Shard> shards(NodeClient node) throws InterruptedException {
    Predicate<PlacementJson> hasAllSizes =
        placement -> placement.shards().stream().allMatch(shard -> shard.keys().isPresent());
    try {
      String answer = settled(node, PlacementJson.ROUTE, PlacementJson.class, hasAllSizes);
      return parse(answer, PlacementJson.class).shards();
    } catch (IOException e) {
      return List.of(); // for example, the cluster has no majority
    }
  }

  /** Returns empty if the size of any shard is unknown. */
  private static Optional<Long> sum(
      List<PlacementJson.Shard> shards, Function<PlacementJson.Shard, Optional<Long>> size) {
    return shards.stream()
        .map(size)
        .reduce((sum, next) -> sum.flatMap(a -> next.map(b -> a + b)))
        .orElse(Optional.empty());
  }

  static String limits(KeyspacesJson.Limits quota) {
    return Stream.of(
            quota.bytes().map(ProgressPrinter::bytes),
            quota.keys().map(ProgressPrinter::keys),
            quota.writesPerSecond().map(rate -> rate + " writes/s"))
        .flatMap(Optional::stream)
        .collect(Collectors.joining(", "));
  }
}
