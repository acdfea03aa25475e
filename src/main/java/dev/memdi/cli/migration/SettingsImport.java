package dev.memdi.cli.migration;

import dev.memdi.access.RuledCommand;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.edge.resp.StandardCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code memdi import --settings}, once its source is read. */
final class SettingsImport {
  private final List<RuledCommand> table = StandardCommands.table().ruled();
  private final SettingsPlan plan;
  private final Consumer<String> out;

  SettingsImport(RedisSetup setup, String keyspace, Consumer<String> out) {
    this.plan = new SettingsPlan(setup, keyspace, table);
    this.out = out;
  }

  /** For an import of keys, which must not fail because of it. */
  static void pointToSettings(RedisTopology topology, String keyspace, Consumer<String> out) {
    try {
      // The first use of a command takes memory in Redis, which could make a full one evict.
      if (topology.servers().keySet().stream().anyMatch(SettingsImport::mayHaveMemoryLimit)
          || new SettingsImport(RedisSetupQuery.ask(topology, true), keyspace, out)
              .plan.matters()) {
        out.accept(
            "memdi: note: this command does not copy the users and settings of Redis: see memdi"
                + " import --settings with the same URL");
      }
    } catch (ImportException _) {
      // The import reports a server that is gone.
    }
  }

  private static boolean mayHaveMemoryLimit(RedisConnection.Server server) {
    return !server.ask(RedisConnection::describe).getOrDefault("maxmemory", "").equals("0");
  }

  /**
   * @param cluster empty to change nothing
   */
  void run(Optional<Path> configFile, Optional<NodesOption.Nodes> cluster) throws IOException {
    SettingsReport.lines(plan).forEach(out);
    out.accept("");
    if (configFile.isPresent()) {
      write(configFile.get());
    } else if (!plan.configFile().isEmpty()) {
      out.accept("To get the configuration as a file, add --write-config FILE");
    }
    if (plan.live.isEmpty() && plan.users.isEmpty()) {
      out.accept("There is nothing to apply to a running cluster");
    } else if (cluster.isEmpty()) {
      out.accept("No cluster was changed. To apply the settings and users, add --apply");
    } else {
      NodesOption.Nodes nodes = cluster.get();
      try {
        new SettingsApplier(plan, table, nodes.client(), it -> out.accept(TerminalText.line(it)))
            .apply(nodes.user().isDefault());
      } catch (IOException e) {
        throw new ImportException(
            "nothing was applied; %s: %s".formatted(nodes, NodeUrl.reason(e)));
      }
    }
  }

  private void write(Path file) throws IOException {
    String text = plan.configFile() + "\n";
    if (!Files.exists(file)) {
      Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
    } else if (!Files.isRegularFile(file)
        || !TerminalText.decode(Files.readAllBytes(file)).equals(text)) {
      throw new ImportException(
          file + " exists, and has other content: name a new file. Nothing was changed");
    }
    out.accept("Wrote %s. Start each node with --config %s".formatted(file, file));
  }
}
