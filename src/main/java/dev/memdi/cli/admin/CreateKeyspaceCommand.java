package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi keyspace create}: creates a keyspace. */
@Command(
    name = "create",
    description = {
      "Creates a keyspace. No node has to restart. Settings that are not given are those of the"
          + " keyspace default. A leaderless keyspace has defaults of its own.",
      "",
      "  memdi keyspace create orders --shards 4 --durability sync",
      "  memdi keyspace create carts --mode leaderless --merge siblings",
      ""
    })
public final class CreateKeyspaceCommand extends ClusterCommand {
  @Parameters(
      paramLabel = "NAME",
      description = "Its name: up to 64 letters, digits, underscores and hyphens.")
  private String name = "";

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description =
          "Whether its shards have leaders, or all nodes take writes: leader or leaderless.")
  private Optional<String> mode = Optional.empty();

  @Option(
      names = "--copies",
      paramLabel = "N",
      description = "Leaderless: how many nodes have each key. Without it, all have.")
  private Optional<String> copies = Optional.empty();

  @Option(
      names = "--merge",
      paramLabel = "HOW",
      description = "Leaderless: what becomes of values written at once: last or siblings.")
  private Optional<String> merge = Optional.empty();

  @Option(
      names = "--blind",
      paramLabel = "HOW",
      description =
          "With siblings: what a write without a context does: beside, replace or refuse.")
  private Optional<String> blind = Optional.empty();

  @Option(names = "--shards", paramLabel = "N", description = "The number of shards, 1 to 1024.")
  private Optional<String> shards = Optional.empty();

  @Option(
      names = "--durability",
      paramLabel = "KIND",
      description = "Where the data is: memory, async or sync.")
  private Optional<String> durability = Optional.empty();

  @Option(
      names = "--ack",
      paramLabel = "ACK",
      description =
          "What writes wait for by default: leader, quorum or disk; leaderless: one, quorum, all or disk.")
  private Optional<String> ack = Optional.empty();

  @Option(
      names = "--read",
      paramLabel = "READ",
      description =
          "What reads may return by default: linearizable or local; leaderless: one, quorum or all.")
  private Optional<String> read = Optional.empty();

  @Option(
      names = "--on-majority-loss",
      paramLabel = "POLICY",
      description = "What a shard does if a majority may have lost writes: wait or continue.")
  private Optional<String> onMajorityLoss = Optional.empty();

  @Mixin private QuotaOptions quota = new QuotaOptions();

  @Override
  protected void run(NodeClient node) throws IOException {
    Map<String, String> settings = new TreeMap<>(quota.parameters());
    mode.ifPresent(value -> settings.put("mode", value));
    copies.ifPresent(value -> settings.put("copies", value));
    merge.ifPresent(value -> settings.put("merge", value));
    blind.ifPresent(value -> settings.put("blind", value));
    shards.ifPresent(value -> settings.put("shards", value));
    durability.ifPresent(value -> settings.put("durability", value));
    ack.ifPresent(value -> settings.put("ack", value));
    read.ifPresent(value -> settings.put("read", value));
    onMajorityLoss.ifPresent(value -> settings.put("on-majority-loss", value));
    order(node, "PUT", "/cluster/keyspaces/" + escape(name) + query(settings));
  }
}
