package dev.memdi.cli.admin;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.ByteSize;
import dev.memdi.api.EngineNames;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.CommandGroup;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.Confirmation;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi keyspace}: creates, lists, limits, reshards, freezes and drops keyspaces. */
@Command(
    name = "keyspace",
    description = "Creates, lists, limits, reshards, freezes and drops keyspaces.",
    subcommands = {
      KeyspaceCommand.Create.class,
      KeyspaceCommand.ListAll.class,
      KeyspaceCommand.Limit.class,
      KeyspaceCommand.ChangeEngine.class,
      ReshardCommand.class,
      KeyspaceCommand.FreezeOne.class,
      KeyspaceCommand.Thaw.class,
      KeyspaceCommand.Drop.class
    })
public final class KeyspaceCommand extends CommandGroup {

  @SuppressWarnings("unused") // subcommands read it
  @Mixin
  private NodesOption at = new NodesOption();

  /** A command whose only parameter is a keyspace that exists. */
  abstract static class OfKeyspace extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the keyspace.")
    String name = "";
  }

  @Command(
      name = "create",
      abbreviateSynopsis = true,
      description = {
        "Creates a keyspace. No node has to restart. Settings that are not given are those of the"
            + " keyspace default. A leaderless keyspace takes only the durability from it.",
        "",
        "  memdi keyspace create orders --shards 4 --durability sync",
        "  memdi keyspace create carts --mode leaderless --merge siblings",
        "  memdi keyspace create archive --engine rocksdb",
        "  memdi keyspace create cache --bytes 1GiB --eviction allkeys-lru",
        ""
      })
  public static final class Create extends ClusterCommand {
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
        description = "Leaderless: the number of replicas of each key (default: all nodes).")
    private Optional<String> copies = Optional.empty();

    @Option(
        names = "--merge",
        paramLabel = "HOW",
        description = "Leaderless: how concurrent writes are merged: last or siblings.")
    private Optional<String> merge = Optional.empty();

    @Option(
        names = "--blind",
        paramLabel = "HOW",
        description =
            "With siblings: what a write without a context does: beside, replace or refuse.")
    private Optional<String> blind = Optional.empty();

    @Option(
        names = "--shards",
        paramLabel = "N",
        description = "The number of shards: 1 to 1024, or auto.")
    private Optional<String> shards = Optional.empty();

    @Option(
        names = "--durability",
        paramLabel = "KIND",
        description = "Where the data is: memory, async or sync.")
    private Optional<String> durability = Optional.empty();

    @Option(
        names = "--engine",
        paramLabel = "ENGINE",
        description =
            "The storage engine: memory (the default), rocksdb or the name of a class. With an engine, the default durability is sync.")
    private Optional<String> engine = Optional.empty();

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

    @Option(
        names = "--eviction",
        paramLabel = "POLICY",
        description =
            "Which keys it deletes when it is nearly full: a policy of Redis, such as allkeys-lru.")
    private Optional<String> eviction = Optional.empty();

    @Option(
        names = "--redeliver",
        negatable = true,
        description =
            "Return the popped jobs of a node that dies, which may then run twice. Default: on.")
    private Optional<Boolean> redeliver = Optional.empty();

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
      engine.ifPresent(value -> settings.put("engine", value));
      eviction.ifPresent(value -> settings.put("eviction", value));
      redeliver.ifPresent(on -> settings.put("redeliver", on ? "on" : "off"));
      ack.ifPresent(value -> settings.put("ack", value));
      read.ifPresent(value -> settings.put("read", value));
      onMajorityLoss.ifPresent(value -> settings.put("on-majority-loss", value));
      submit(node, Endpoint.CREATE_KEYSPACE.at(escape(name)).with(query(settings)));
    }
  }

  @Command(
      name = "list",
      description = {
        "Lists the keyspaces with their settings, quotas and sizes.",
        "",
        "Leaderless keyspaces have no shards. Their size is that on the node that answers.",
        ""
      })
  public static final class ListAll extends ClusterCommand {
    @Override
    protected void run(NodeClient node) throws IOException, InterruptedException {
      String answer = node.send(Endpoint.KEYSPACES);
      if (printedAsJson(answer)) {
        return;
      }
      KeyspacesJson list = parse(answer, KeyspacesJson.class);
      List<PlacementJson.Shard> shards = shards(node);
      TextTable table =
          new TextTable(
              "KEYSPACE",
              "MODE",
              "SHARDS",
              "REPLICAS",
              "DURABILITY",
              "ENGINE",
              "ACK",
              "READ",
              "MERGE",
              "QUOTA",
              "EVICTION",
              "REDELIVER",
              "STATE",
              "KEYS",
              "SIZE");
      for (KeyspacesJson.Entry keyspace : list.keyspaces()) {
        List<PlacementJson.Shard> own =
            shards.stream().filter(shard -> serves(shard, keyspace)).toList();
        table.add(
            keyspace.keyspace(),
            keyspace.mode().isEmpty() ? "leader" : keyspace.mode(),
            keyspace.isLeaderless() ? "" : keyspace.shards(),
            keyspace.copies(),
            keyspace.durability(),
            keyspace.engine().isEmpty() ? EngineNames.MEMORY : keyspace.engine(),
            keyspace.ack(),
            keyspace.read(),
            keyspace.merge(),
            keyspace.quota().map(ListAll::limits),
            keyspace.eviction(),
            keyspace.redeliver(),
            keyspace.state(),
            keyspace.keys().or(() -> sum(own, PlacementJson.Shard::keys)),
            PlacementText.bytes(keyspace.bytes().or(() -> sum(own, PlacementJson.Shard::bytes))));
      }
      table.print(out());
      printReshardings(node);
      ShardCommands.Shards.explainSequencer(shards, out());
      for (KeyspacesJson.Unused unused : list.unused()) {
        out()
            .printf(
                "Warning: keyspace %1$s has unused data on the disks of %2$s. Correct the"
                    + " configuration to use it again, or delete it: memdi keyspace drop %1$s%n",
                unused.keyspace(), String.join(", ", unused.nodes()));
      }
    }

    /** During a resharding, other shards of the keyspace hold a second copy of its keys. */
    private static boolean serves(PlacementJson.Shard shard, KeyspacesJson.Entry keyspace) {
      int index = shard.shard() - keyspace.firstShard();
      return shard.keyspace().equals(keyspace.keyspace())
          && index >= 0
          && index < keyspace.shards();
    }

    private void printReshardings(NodeClient node) throws IOException {
      node.get(Endpoint.RESHARDINGS).keyspaces().stream()
          .filter(each -> !each.isIdle())
          .forEach(each -> out().println("Resharding: " + each.summary()));
    }

    /** Only a leader reports the size of its shard, so this waits briefly for all leaders. */
    private static List<PlacementJson.Shard> shards(NodeClient node) throws InterruptedException {
      Predicate<PlacementJson> hasAllSizes =
          placement -> placement.shards().stream().allMatch(shard -> shard.keys().isPresent());
      try {
        String answer = readSettled(node, Endpoint.PLACEMENT, hasAllSizes);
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
              quota.bytes().map(ByteSize::text),
              quota.keys().map(ProgressPrinter::keys),
              quota.writesPerSecond().map(rate -> rate + " writes/s"))
          .flatMap(Optional::stream)
          .collect(Collectors.joining(", "));
    }
  }

  @Command(
      name = "quota",
      description = {
        "Shows the quota of a keyspace, or changes it. A change removes the limits that it does"
            + " not name.",
        "",
        "  memdi keyspace quota carts",
        "  memdi keyspace quota carts --bytes 1GiB",
        "  memdi keyspace quota carts --none",
        ""
      })
  public static final class Limit extends OfKeyspace {
    @Mixin private QuotaOptions quota = new QuotaOptions();

    @Option(names = "--none", description = "Remove all limits.")
    private boolean none;

    @Override
    protected void run(NodeClient node) throws IOException {
      Map<String, String> limits = quota.parameters();
      require(!none || limits.isEmpty(), "--none takes all limits away: leave out the others");
      if (none) {
        submit(node, Endpoint.REMOVE_QUOTA.at(escape(name)).with(query(limits)));
      } else if (limits.isEmpty()) {
        show(node);
      } else {
        submit(node, Endpoint.SET_QUOTA.at(escape(name)).with(query(limits)));
      }
    }

    private void show(NodeClient node) throws IOException {
      String answer = node.send(Endpoint.KEYSPACES);
      List<KeyspacesJson.Entry> all = parse(answer, KeyspacesJson.class).keyspaces();
      int index = all.stream().map(KeyspacesJson.Entry::keyspace).toList().indexOf(name);
      if (index < 0) {
        throw new NodeClient.RefusedException(404, false, "there is no keyspace " + name);
      }
      // --json prints the node's own object, with the fields of later releases
      if (!printedAsJson(parse(answer).at("/keyspaces/" + index).toString())) {
        Optional<String> limits = all.get(index).quota().map(ListAll::limits);
        out()
            .printf(
                "keyspace %s has %s%n", name, limits.map("a quota of "::concat).orElse("no quota"));
      }
    }
  }

  @Command(
      name = "engine",
      description = {
        "Gives a storage engine to a keyspace that was created without one. Each node moves its data into the engine at its next start, so restart the nodes one by one afterwards. The way back is a backup.",
        "",
        "  memdi keyspace engine orders rocksdb",
        ""
      })
  public static final class ChangeEngine extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the keyspace.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "ENGINE", description = "rocksdb or the name of a class.")
    private String engine = "";

    @Override
    protected void run(NodeClient node) throws IOException {
      submit(node, Endpoint.CHANGE_ENGINE.at(escape(name)).with(query(Map.of("engine", engine))));
    }
  }

  @Command(
      name = "freeze",
      description = {
        "Makes a keyspace with leaders refuse the reads and writes of clients, until it is thawed. A backup or an export then has all acknowledged writes.",
        "",
        "  memdi keyspace freeze orders",
        ""
      })
  public static final class FreezeOne extends OfKeyspace {
    @Override
    protected void run(NodeClient node) throws IOException {
      submit(node, Endpoint.FREEZE.at(escape(name)).with(query(Map.of())));
    }
  }

  @Command(name = "thaw", description = "Makes a frozen keyspace serve its clients again.")
  public static final class Thaw extends OfKeyspace {
    @Override
    protected void run(NodeClient node) throws IOException {
      submit(node, Endpoint.THAW.at(escape(name)).with(query(Map.of())));
    }
  }

  @Command(
      name = "drop",
      description = {
        "Drops a keyspace that was created while the cluster ran, with all its data.",
        "",
        "Also deletes what the nodes still have on disk of a leaderless keyspace that is not in their"
            + " configuration any more, or is in memory now. All nodes must be running for that.",
        ""
      })
  public static final class Drop extends OfKeyspace {
    @Mixin private Confirmation.Typed confirmation;

    @Override
    protected void run(NodeClient node) throws IOException {
      String prompt = "This deletes all data of keyspace " + name + ". Type its name to continue: ";
      confirmation.ask(prompt, name, "the keyspace stays as it is", err());
      submit(node, Endpoint.DROP_KEYSPACE.at(escape(name)).with(query(Map.of())));
    }
  }

  /** The options that limit a keyspace. */
  static final class QuotaOptions {
    @Option(
        names = "--bytes",
        paramLabel = "SIZE",
        description = "The largest size of all keys and values together, as in 1GiB.")
    private Optional<String> bytes = Optional.empty();

    @Option(names = "--keys", paramLabel = "N", description = "The largest number of keys.")
    private Optional<String> keys = Optional.empty();

    @Option(
        names = "--writes-per-second",
        paramLabel = "N",
        description = "The largest number of writes in a second.")
    private Optional<String> writes = Optional.empty();

    /** Returns the given options as parameters of a route. */
    Map<String, String> parameters() {
      Map<String, String> given = new TreeMap<>();
      bytes.ifPresent(value -> given.put("bytes", value));
      keys.ifPresent(value -> given.put("keys", value));
      writes.ifPresent(value -> given.put("writes-per-second", value));
      return given;
    }
  }
}
