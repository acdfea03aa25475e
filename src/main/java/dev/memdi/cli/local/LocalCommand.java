package dev.memdi.cli.local;

import dev.memdi.access.Secrets;
import dev.memdi.api.Durability;
import dev.memdi.api.jdk.Words;
import dev.memdi.cli.client.Subcommand;
import dev.memdi.cli.server.ConfigFile;
import dev.memdi.cli.server.NodeOptions;
import dev.memdi.config.DurableFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code memdi local}: runs a cluster of node processes on this machine, to try memdi and its
 * failovers.
 */
@Command(
    name = "local",
    description = {
      "Runs a cluster on this machine, each node in its own process.",
      "",
      "Only clients on this machine can connect. Ctrl-C stops all nodes. If they all end"
          + " otherwise, and one has failed or was killed, the exit code is 1."
    })
public final class LocalCommand extends Subcommand {
  private static final int MAX_PORT = 65535;

  private static final String EXPECT = "memdi.cluster.expect";

  /** The default of {@code memdi.cluster.expect}. With fewer nodes, they would wait for ever. */
  private static final int DEFAULT_EXPECT = 3;

  private final Class<?> mainClass;

  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "N",
      description = "Number of nodes (default: ${DEFAULT-VALUE}).")
  private int nodes = 3;

  @Option(
      names = "--base-http-port",
      paramLabel = "PORT",
      description = "HTTP port of the first node; the others count up from it (${DEFAULT-VALUE}).")
  private int baseHttpPort = 3001;

  @Option(
      names = "--base-resp-port",
      paramLabel = "PORT",
      description =
          "Redis protocol port of the first node; the others count up from it (${DEFAULT-VALUE}).")
  private int baseRespPort = 6381;

  @Option(
      names = "--base-sentinel-port",
      paramLabel = "PORT",
      description =
          "Gives each node a port that is only a Redis Sentinel, counting up from this one. The"
              + " Redis ports answer as Sentinels in any case.")
  private Optional<Integer> baseSentinelPort = Optional.empty();

  @Option(
      names = "--base-replica-port",
      paramLabel = "PORT",
      description =
          "The first node's port that answers as a Redis replica; the others count up from it"
              + " (Redis port + 2000, or other free ports).")
  private Optional<Integer> chosenReplicaPort = Optional.empty();

  @Option(
      names = "--base-grpc-port",
      paramLabel = "PORT",
      description = "gRPC port of the first node; the others count up from it (Redis port + 1000).")
  private Optional<Integer> chosenGrpcPort = Optional.empty();

  @Option(
      names = "--base-cluster-port",
      paramLabel = "PORT",
      description =
          "Cluster port of the first node; the others count up from it (${DEFAULT-VALUE}).")
  private int baseClusterPort = 25521;

  @Option(
      names = "--logs",
      paramLabel = "DIR",
      description = "Directory for the nodes' log files (default: ${DEFAULT-VALUE}).")
  private Path logs = Path.of("logs");

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for the nodes' secret and data, with a subdirectory for each node. The next"
              + " start loads it again (default: ${DEFAULT-VALUE}).")
  private Path data = Path.of("data");

  @Option(
      names = "--in-memory",
      description = "Keep no data on disk. Faster, but all data is lost when the cluster stops.")
  private boolean inMemory;

  @Option(
      names = "--durability",
      paramLabel = "WORD",
      converter = NodeOptions.DurabilityWord.class,
      description =
          "When a replica acknowledges a write: memory (in memory only, the same as --in-memory),"
              + " async (in memory, and on disk soon after) or sync (on disk; the default).")
  private Optional<Durability> durability = Optional.empty();

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description =
          "The storage engine of the configured keyspaces on disk: memory (the default), rocksdb or the name of a class.")
  private Optional<String> engine = Optional.empty();

  @Option(
      names = "--redeliver",
      negatable = true,
      description =
          "Return the popped jobs of a node that dies, which may then run twice. Default: on.")
  private Optional<Boolean> redeliver = Optional.empty();

  @Option(
      names = "--secure",
      description =
          "Encrypt all connections, and let clients in only if they authenticate. The first start"
              + " makes the certificates, the user admin and its secret in the subdirectory access"
              + " of --data. The output has commands that use them.")
  private boolean secure;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "Configuration file for all nodes, without names, addresses and seeds.")
  private Optional<Path> config = Optional.empty();

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      converter = NodeOptions.Setting.Converter.class,
      description = "Any other setting, for all nodes. Can be repeated.")
  private List<NodeOptions.Setting> settings = List.of();

  /**
   * Creates the command.
   *
   * @param mainClass the main class of the child processes; it must have the subcommand {@code
   *     node}
   */
  public LocalCommand(Class<?> mainClass) {
    this.mainClass = mainClass;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<LocalNode> all = plan();
    PrintWriter err = spec.commandLine().getErr();
    config
        .map(this::warnings)
        .orElse(List.of())
        .forEach(warning -> err.println("memdi: " + warning));
    List<String> taken = LocalNode.takenPorts(all);
    if (!taken.isEmpty()) {
      taken.forEach(problem -> err.println("memdi: " + problem));
      err.println(
          "memdi: nothing was started. Stop the cluster that uses these ports, or choose others:"
              + " --base-http-port, --base-resp-port, --base-replica-port, --base-grpc-port,"
              + " --base-cluster-port");
      return 1;
    }
    Files.createDirectories(logs);
    createData();
    Optional<LocalSecurity> security =
        secure
            ? Optional.of(
                LocalSecurity.in(accessFiles(), all.stream().map(LocalNode::name).toList()))
            : Optional.empty();
    return new LocalCluster(all, spec.commandLine().getOut(), typed(), security).run() ? 0 : 1;
  }

  /** Checks the file here, so that an error is not reported only in the log of each node. */
  private List<String> warnings(Path file) {
    return NodeOptions.asUsageError(spec, () -> ConfigFile.warnings(file, ConfigFile.read(file)));
  }

  /** Even without users the nodes get a secret, because users can be added at run time. */
  void createData() throws IOException {
    DurableFile.createPrivateDirectory(data);
    if (!secure && !Files.exists(secretFile())) {
      DurableFile.replace(secretFile(), Secrets.generate() + "\n");
    }
  }

  /** A node that is started by hand finds this file beside its data directory. */
  private Path secretFile() {
    return data.resolve("cluster-secret");
  }

  private Path accessFiles() {
    return data.resolve("access");
  }

  /** The command that the user typed. The launcher passes it on. */
  private static String typed() {
    return Optional.ofNullable(System.getenv("MEMDI_COMMAND")).orElse("memdi");
  }

  /** Returns the nodes to start. Throws if the options are wrong. */
  List<LocalNode> plan() {
    require(nodes >= 1, "--nodes " + nodes + ": must be at least 1");
    if (inMemory && durability.filter(chosen -> chosen != Durability.MEMORY).isPresent()) {
      throw usageError(
          "--in-memory and --durability " + Words.of(durability.get()) + ": choose one");
    }
    Map<String, Integer> bases = new LinkedHashMap<>();
    bases.put("--base-http-port", baseHttpPort);
    bases.put("--base-resp-port", baseRespPort);
    bases.put("--base-grpc-port", baseGrpcPort());
    bases.put("--base-cluster-port", baseClusterPort);
    baseSentinelPort.ifPresent(port -> bases.put("--base-sentinel-port", port));
    Optional<Integer> replicaPort = baseReplicaPort(bases.values());
    replicaPort.ifPresent(port -> bases.put("--base-replica-port", port));
    bases.forEach(this::checkRange);
    List<Map.Entry<String, Integer>> all = List.copyOf(bases.entrySet());
    for (int i = 0; i < all.size(); i++) {
      for (Map.Entry<String, Integer> later : all.subList(i + 1, all.size())) {
        checkApart(all.get(i).getKey(), all.get(i).getValue(), later.getKey(), later.getValue());
      }
    }
    String seeds =
        IntStream.range(0, nodes)
            .mapToObj(i -> "127.0.0.1:" + (baseClusterPort + i))
            .collect(Collectors.joining(","));
    return IntStream.range(0, nodes).mapToObj(i -> node(i, seeds, replicaPort)).toList();
  }

  /** Follows the Redis port, so that a second cluster needs no further option. */
  private int baseGrpcPort() {
    return chosenGrpcPort.orElseGet(() ->
        IntStream.of(1000, -1000, 2000, -2000, 3000, -3000)
            .map(distance -> baseRespPort + distance)
            .filter(port -> port > 0 && port + nodes - 1 <= MAX_PORT)
            .filter(port -> Math.abs(port - baseHttpPort) >= nodes)
            .filter(port -> Math.abs(port - baseClusterPort) >= nodes)
            .findFirst()
            .orElse(baseRespPort + 1000));
  }

  /**
   * The default avoids ports in use, since few clients need the replica ports. Empty if the user's
   * own settings decide.
   */
  private Optional<Integer> baseReplicaPort(Collection<Integer> others) {
    if (chosenReplicaPort.isPresent()
        || settings.stream().anyMatch(set -> set.key().startsWith("memdi.node.resp-replica"))) {
      return chosenReplicaPort;
    }
    return IntStream.of(2000, -2000, 3000, -3000, 4000, -4000)
        .map(distance -> baseRespPort + distance)
        .filter(port -> port > 0 && port + nodes - 1 <= MAX_PORT)
        .filter(port -> others.stream().allMatch(other -> Math.abs(port - other) >= nodes))
        .filter(port -> IntStream.range(port, port + nodes).noneMatch(LocalNode::isTaken))
        .boxed()
        .findFirst();
  }

  private void checkRange(String option, int first) {
    require(
        first >= 1 && first + nodes - 1 <= MAX_PORT,
        "%s %d: the %d ports from there on must be between 1 and %d"
            .formatted(option, first, nodes, MAX_PORT));
  }

  private void checkApart(String option, int first, String otherOption, int other) {
    require(
        Math.abs(first - other) >= nodes,
        "%s %d and %s %d are too close for %d nodes"
            .formatted(option, first, otherOption, other, nodes));
  }

  private LocalNode node(int index, String seeds, Optional<Integer> baseReplicaPort) {
    String name = "node-" + (index + 1);
    List<String> options = new ArrayList<>(List.of("--name", name));
    options.addAll(List.of("--http", "127.0.0.1:" + (baseHttpPort + index)));
    options.addAll(List.of("--resp", "127.0.0.1:" + (baseRespPort + index)));
    baseSentinelPort.ifPresent(
        port -> options.addAll(List.of("--sentinel", "127.0.0.1:" + (port + index))));
    baseReplicaPort.ifPresent(
        port -> options.addAll(List.of("--resp-replica", "127.0.0.1:" + (port + index))));
    options.addAll(List.of("--grpc", "127.0.0.1:" + (baseGrpcPort() + index)));
    options.addAll(List.of("--cluster", "127.0.0.1:" + (baseClusterPort + index)));
    options.addAll(List.of("--seeds", seeds));
    if (nodes < DEFAULT_EXPECT && settings.stream().noneMatch(set -> set.key().equals(EXPECT))) {
      options.addAll(List.of("--set", EXPECT + "=" + nodes));
    }
    boolean onDisk = !inMemory && durability.filter(Durability.MEMORY::equals).isEmpty();
    if (onDisk) {
      options.addAll(List.of("--data", data.resolve(name).toString()));
      durability.ifPresent(chosen -> options.addAll(List.of("--durability", Words.of(chosen))));
    } else {
      options.addAll(List.of("--durability", "memory"));
    }
    redeliver.ifPresent(on -> options.add(on ? "--redeliver" : "--no-redeliver"));
    engine.ifPresent(chosen -> options.addAll(List.of("--engine", chosen)));
    if (secure) {
      options.addAll(new LocalSecurity(accessFiles()).options(name));
    } else {
      // All nodes start at once, so they can switch over if they have run without a secret.
      options.addAll(List.of("--secret-file", secretFile().toString()));
      options.addAll(List.of("--set", "memdi.cluster.authentication=on"));
    }
    config.ifPresent(file -> options.addAll(List.of("--config", file.toString())));
    settings.forEach(set -> options.addAll(List.of("--set", set.key() + "=" + set.value())));
    return new LocalNode(
        name,
        baseHttpPort + index,
        baseRespPort + index,
        baseGrpcPort() + index,
        baseClusterPort + index,
        secure,
        logs.resolve(name + ".log"),
        LocalNode.jvmRunning(mainClass),
        options);
  }
}
