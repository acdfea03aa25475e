package dev.memdi.cli.admin;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.HealthJson;
import dev.memdi.admin.json.LoadJson;
import dev.memdi.admin.json.OperationsJson;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.api.ByteSize;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Status;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that show a cluster's health, its load and its history. */
public final class MonitoringCommands {
  private MonitoringCommands() {}

  @Command(
      name = "status",
      description = {
        "Checks whether the cluster is well: a write and a read would succeed in every keyspace,"
            + " and every shard has all its replicas. If not, prints what is wrong and what"
            + " still works, and ends with exit code 1.",
        ""
      })
  public static final class Health extends ClusterCommand {
    @Override
    protected void run(NodeClient node) throws IOException, InterruptedException {
      String answer = readSettled(node, Endpoint.HEALTH, HealthJson::well);
      HealthJson health = parse(answer, HealthJson.class);
      if (!printedAsJson(answer)) {
        out().println(health.summary());
        if (health.problems().size() > 1) {
          health.problems().forEach(problem -> out().println("  " + problem));
        }
        health.primary().ifPresent(name -> out().println("Primary: " + name));
        health.reshardings().forEach(line -> out().println("Resharding: " + line));
        health.warnings().forEach(warning -> out().println("Warning: " + warning));
        if (!health.engines().isEmpty()) {
          printEngines(health.engines());
        }
      }
      if (!health.well()) {
        fail();
      }
    }

    private void printEngines(List<EngineUsage> engines) {
      TextTable table =
          new TextTable("NODE", "KEYSPACE", "ENGINE", "DISK", "MEMORY", "FREE", "RESERVE");
      for (EngineUsage node : engines) {
        table.add(
            node.node(),
            "",
            "",
            ByteSize.text(node.disk()),
            ByteSize.text(node.memory()),
            ByteSize.text(node.free()),
            ByteSize.text(node.reserve()));
        for (EngineUsage.Stored stored : node.keyspaces()) {
          table.add(
              node.node(),
              stored.keyspace(),
              stored.engine(),
              ByteSize.text(stored.disk()),
              "",
              "",
              "");
        }
      }
      out().println();
      table.print(out());
    }
  }

  @Command(
      name = "top",
      description = {
        "Shows every two seconds what each node does, the hot keys and the heavy clients, until Ctrl+C. If the output is no terminal, shows"
            + " it once.",
        "",
        "MEDIAN and P99 are the latencies of requests for which the node had to ask a shard's leader."
            + " CPU is the number of cores that it keeps busy.",
        ""
      })
  public static final class Top extends ClusterCommand {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Moves the cursor to the first line, and clears what is below. */
    private static final String CLEAR = "\u001b[H\u001b[J";

    @Mixin private TopPrefixes prefixes = new TopPrefixes();

    @Override
    protected void run(NodeClient node) throws IOException, InterruptedException {
      require(
          !(prefixes.areWanted() && wantsJson()),
          "for prefixes as JSON, use: memdi cli largest --by-prefix --json");
      prefixes.measure(node, err());
      boolean repeats = !wantsJson() && StandardStreams.terminal().isPresent();
      node.send(Endpoint.LOAD); // a node reports its load since the previous request
      var _ = wantsJson() ? "" : HotSpots.read(node); // starts the sampling
      do {
        Thread.sleep(PAUSE);
        String answer = Retry.poll(node, Endpoint.LOAD);
        if (printedAsJson(answer)) {
          return;
        }
        HealthJson health = parse(Retry.poll(node, Endpoint.HEALTH), HealthJson.class);
        PlacementJson placement = parse(Retry.poll(node, Endpoint.PLACEMENT), PlacementJson.class);
        String hotSpots = HotSpots.read(node);
        unguardedOut().print(repeats ? CLEAR : "");
        out().println(health.summary());
        out().println();
        table(parse(answer, LoadJson.class), placement).print(out());
        out().print(hotSpots);
        prefixes.print(out());
        out().flush();
      } while (repeats);
    }

    /** {@code load} has only the nodes that have answered, and {@code placement} has all. */
    static TextTable table(LoadJson load, PlacementJson placement) {
      TextTable table =
          new TextTable("NODE", "REQUESTS/S", "MEDIAN", "P99", "CPU", "HEAP", "DATA", "LEADS");
      for (LoadJson.Node node : load.nodes()) {
        table.add(
            node.node(),
            String.format(Locale.ROOT, "%.0f", node.requestsPerSecond()),
            millis(node.latencyMillis().median()),
            millis(node.latencyMillis().p99()),
            String.format(Locale.ROOT, "%.2f cores", node.processors()),
            space(node.heap()),
            space(node.memory()),
            node.leads().size());
      }
      List<String> answering = load.nodes().stream().map(LoadJson.Node::node).toList();
      for (PlacementJson.Node node : placement.nodes()) {
        if (!answering.contains(node.node())) {
          table.add(node.node(), PlacementText.NO_ANSWER, "", "", "", "", "", "");
        }
      }
      return table;
    }

    private static Optional<String> millis(Optional<Double> latency) {
      return latency.map(value -> String.format(Locale.ROOT, "%.1f ms", value));
    }

    private static String space(Status.Memory memory) {
      return ByteSize.text(memory.used()) + " of " + ByteSize.text(memory.limit());
    }
  }

  @Command(
      name = "operations",
      description = {
        "Lists what was done to the cluster, the oldest first: nodes that joined, left,"
            + " crashed or restarted, new primaries, and the commands of operators.",
        ""
      })
  public static final class Operations extends ClusterCommand {
    @Option(names = "--from", paramLabel = "REVISION", description = "Start at this revision.")
    private long from;

    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = node.send(Endpoint.OPERATIONS.with("?from=" + from));
      if (printedAsJson(answer)) {
        return;
      }
      TextTable table = new TextTable("REVISION", "TIME", "NODE", "USER", "ACTION", "TARGET");
      for (OperationsJson.Operation done : parse(answer, OperationsJson.class).operations()) {
        table.add(
            done.revision(), done.at(), done.node(), done.user(), done.action(), done.target());
      }
      table.print(out());
    }
  }
}
