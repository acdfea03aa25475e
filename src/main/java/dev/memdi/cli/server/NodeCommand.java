package dev.memdi.cli.server;

import com.typesafe.config.Config;
import dev.memdi.api.Durability;
import dev.memdi.api.jdk.Words;
import dev.memdi.cli.client.Subcommand;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.Settings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi node}: runs one node in this process. */
@Command(
    name = "node",
    abbreviateSynopsis = true,
    description = {
      "Runs one node, in the foreground.",
      "",
      "Options override the configuration file. All settings with their defaults are in"
          + " reference.conf; conf/ has examples."
    },
    footer = {
      "",
      "Three nodes on one machine (or use memdi local):",
      "  memdi node --name a --http 127.0.0.1:3001 --cluster 127.0.0.1:25521 \\",
      "             --seeds 127.0.0.1:25521,127.0.0.1:25522,127.0.0.1:25523",
      "  memdi node --name b --http 127.0.0.1:3002 --cluster 127.0.0.1:25522 --seeds …",
      "  memdi node --name c --http 127.0.0.1:3003 --cluster 127.0.0.1:25523 --seeds …",
      "",
      "A node on a machine of its own that finds the others through a registry:",
      "  memdi node --registry 10.0.0.9:3100 --config memdi.conf"
    })
public final class NodeCommand extends Subcommand {
  /** Starts a node, and returns when it serves. The node's threads keep the process alive. */
  public interface Start {
    void start(Config config);
  }

  /** Makes the checks of a start without starting. */
  public interface Check {
    /** Returns the warnings, and throws if the node could not start. */
    List<String> run(Config config);
  }

  private static final String NAME = "memdi.node.name";
  private static final String DURABILITY = "memdi.cluster.durability";
  private static final String DATA = "memdi.node.data";

  private final Start start;
  private final Check check;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "Configuration file (HOCON).")
  private Optional<Path> config = Optional.empty();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Unique name of the node. Keep it when the node restarts (memdi.node.name).")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description = "Listen address for HTTP (memdi.node.http.host, port).")
  private Optional<String> http = Optional.empty();

  @Option(
      names = "--resp",
      paramLabel = "HOST:PORT",
      description = "Listen address for the Redis protocol (memdi.node.resp.host, port).")
  private Optional<String> resp = Optional.empty();

  @Option(
      names = "--sentinel",
      paramLabel = "HOST:PORT",
      description =
          "Listen address for a port that is only a Redis Sentinel, beside that of --resp"
              + " (memdi.node.sentinel.host, port).")
  private Optional<String> sentinel = Optional.empty();

  @Option(
      names = "--resp-replica",
      paramLabel = "HOST:PORT",
      description =
          "Listen address for a port that answers as a Redis replica, beside that of --resp"
              + " (memdi.node.resp-replica.host, port).")
  private Optional<String> respReplica = Optional.empty();

  @Option(
      names = "--grpc",
      paramLabel = "HOST:PORT",
      description = "Listen address for gRPC (memdi.node.grpc.host, port).")
  private Optional<String> grpc = Optional.empty();

  @Option(
      names = "--cluster",
      paramLabel = "HOST:PORT",
      description = "Address at which other nodes connect to this one (memdi.cluster.host, port).")
  private Optional<String> cluster = Optional.empty();

  @Option(
      names = "--seeds",
      paramLabel = "HOST:PORT,…",
      hideParamSyntax = true,
      split = ",",
      description =
          "Nodes to join the cluster through, the same list on every node. The first one starts the"
              + " cluster (memdi.cluster.seeds).")
  private List<String> seeds = List.of();

  @Option(
      names = "--registry",
      paramLabel = "HOST:PORT,…",
      hideParamSyntax = true,
      split = ",",
      description =
          "Registries to find the other nodes through, in place of --seeds: memdi registry, or the"
              + " HTTP port of any node (memdi.cluster.registries).")
  private List<String> registries = List.of();

  @Option(
      names = "--dns",
      paramLabel = "NAME:PORT",
      description =
          "A DNS name with the addresses of all nodes, in place of --seeds, and the cluster port"
              + " that they have in common (memdi.cluster.dns).")
  private Optional<String> dns = Optional.empty();

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description =
          "A file with the secret that nodes prove to each other, the same on every node"
              + " (memdi.cluster.secret-file).")
  private Optional<Path> secretFile = Optional.empty();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "The directory for the data, which is created if it does not exist. The default is"
              + " data/NAME (memdi.node.data).")
  private Optional<Path> data = Optional.empty();

  @Option(
      names = "--durability",
      paramLabel = "WORD",
      converter = NodeOptions.DurabilityWord.class,
      description =
          "When a replica acknowledges a write: memory (in memory only), async (in memory, and on"
              + " disk soon after) or sync (on disk, the default). The same on every node"
              + " (memdi.cluster.durability).")
  private Optional<Durability> durability = Optional.empty();

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description =
          "The storage engine of the configured keyspaces on disk: memory, rocksdb or the name of a class (memdi.cluster.engine).")
  private Optional<String> engine = Optional.empty();

  @Option(
      names = "--redeliver",
      negatable = true,
      description =
          "Return the popped jobs of a node that dies, which may then run twice. Default: on (memdi.cluster.redeliver).")
  private Optional<Boolean> redeliver = Optional.empty();

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description =
          "The length of a training run before the node starts, such as 10s. With 0s (the default)"
              + " or auto there is none (memdi.node.warm-up).")
  private Optional<String> warmUp = Optional.empty();

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      converter = NodeOptions.Setting.Converter.class,
      description = "Any other setting, such as --set memdi.cluster.expect=1. Can be repeated.")
  private List<NodeOptions.Setting> settings = List.of();

  @Option(
      names = "--check",
      description =
          "Check the settings, certificates, users, addresses and the data directory, and end."
              + " Changes nothing and asks no other node or database. The node may be running.")
  private boolean checkOnly;

  @Option(names = ParentWatch.OPTION, hidden = true)
  private boolean stopWithParent;

  public NodeCommand(Start start, Check check) {
    this.start = start;
    this.check = check;
  }

  @Override
  public Integer call() {
    if (stopWithParent) {
      ParentWatch.begin();
    }
    Optional<Config> file = NodeOptions.asUsageError(spec, () -> config.map(ConfigFile::read));
    Config whole = NodeOptions.asUsageError(spec, () -> read(file));
    System.setProperty(
        NAME, NodeOptions.asUsageError(spec, () -> name(whole))); // the log prints it in every line
    List<String> warnings =
        file.map(read -> ConfigFile.warnings(config.orElseThrow(), read)).orElse(List.of());
    if (checkOnly) {
      check(whole, warnings);
      return 0;
    }
    Logger log = LoggerFactory.getLogger(NodeCommand.class); // before several threads need it
    warnings.forEach(log::warn);
    start.start(whole);
    return 0;
  }

  private void check(Config whole, List<String> warnings) {
    PrintWriter out = spec.commandLine().getOut();
    Consumer<String> warn = warning -> out.println("warning: " + warning);
    warnings.forEach(warn); // they may explain a problem
    check.run(whole).forEach(warn);
    out.println("The configuration of node " + name(whole) + " is valid.");
  }

  private static String name(Config config) {
    String given = config.getString(NAME);
    return given.isEmpty()
        ? config.getString("memdi.cluster.host") + ":" + config.getString("memdi.cluster.port")
        : given;
  }

  /** Returns the whole configuration: the options, the file and all defaults. */
  private Config read(Optional<Config> file) {
    NodeOptions flags = new NodeOptions();
    name.ifPresent(n -> flags.with(NAME, n, "--name"));
    http.ifPresent(text -> listen(flags, "http", text, List.of()));
    resp.ifPresent(text -> listen(flags, "resp", text, List.of("resp")));
    sentinel.ifPresent(text -> listen(flags, "sentinel", text, List.of("sentinel", "resp")));
    respReplica.ifPresent(
        text -> listen(flags, "resp-replica", text, List.of("resp-replica", "resp")));
    grpc.ifPresent(text -> listen(flags, "grpc", text, List.of("grpc")));
    cluster.ifPresent(text -> flags.address("memdi.cluster", text, "--cluster", spec));
    if (!seeds.isEmpty()) {
      flags.with("memdi.cluster.seeds", seeds, "--seeds");
    }
    if (!registries.isEmpty()) {
      flags.with("memdi.cluster.registries", registries, "--registry");
    }
    secretFile.ifPresent(
        path -> flags.with("memdi.cluster.secret-file", path.toString(), "--secret-file"));
    dns.ifPresent(name -> flags.with("memdi.cluster.dns", name, "--dns"));
    data.ifPresent(directory -> flags.with(DATA, directory.toString(), "--data"));
    durability.ifPresent(chosen -> flags.with(DURABILITY, Words.of(chosen), "--durability"));
    engine.ifPresent(name -> flags.with("memdi.cluster.engine", name, "--engine"));
    redeliver.ifPresent(
        on -> flags.with("memdi.cluster.redeliver", on, on ? "--redeliver" : "--no-redeliver"));
    warmUp.ifPresent(time -> flags.with("memdi.node.warm-up", time, "--warm-up"));
    settings.forEach(flags::set);
    Config whole = flags.read(file);
    Config located =
        OwnAddress.of(whole, !checkOnly)
            .map(host -> flags.with(OwnAddress.HOST, host, "this machine's address").read(file))
            .orElse(whole);
    if (!located.getString(DATA).isBlank()) {
      return located;
    }
    Config onDisk = flags.with(DATA, "data/" + name(located), "the default").read(file);
    return usesDirectory(onDisk) ? onDisk : located;
  }

  /** Applies the option that has a listener's name, and enables the listeners that it needs. */
  private void listen(NodeOptions flags, String listener, String address, List<String> enabled) {
    flags.address("memdi.node." + listener, address, "--" + listener, spec);
    enabled.forEach(it -> flags.with("memdi.node." + it + ".enabled", true, "--" + listener));
  }

  /** False if all data is in memory by choice, or in a database. */
  private static boolean usesDirectory(Config config) {
    try {
      return Settings.from(config).usesDirectory();
    } catch (InvalidConfigException e) {
      return true; // the start reports the problems, after the warnings that may explain them
    }
  }
}
