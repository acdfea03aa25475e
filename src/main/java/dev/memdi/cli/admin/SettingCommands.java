package dev.memdi.cli.admin;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.SettingsJson;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for settings that change on all nodes while they run. */
public final class SettingCommands {
  private SettingCommands() {}

  @Command(
      name = "set",
      description = {
        "Changes a setting on all nodes while they run. For keys, see memdi cli.",
        "",
        "The value overrides a node's configuration file, but not its command line. Settings"
            + " that need a restart are refused.",
        "",
        "  memdi set memdi.requests.timeout 9s",
        "  memdi set memdi.requests.timeout --default",
        ""
      })
  public static final class Change extends ClusterCommand {
    public static final String FOR_KEYS = "to store a key, use: memdi cli set KEY VALUE";

    @Option(names = "--default", description = "Use the value in each node's configuration again.")
    private boolean toDefault;

    @Parameters(index = "0", paramLabel = "SETTING", description = "The full name of the setting.")
    private String key = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VALUE",
        description = "Its value, as in a configuration file.")
    private Optional<String> value = Optional.empty();

    @Override
    protected void run(NodeClient node) throws IOException {
      require(
          key.startsWith("memdi.") || key.startsWith("pekko."),
          "'%s' is not a setting such as memdi.requests.timeout; %s".formatted(key, FOR_KEYS));
      if (toDefault == value.isPresent()) {
        throw usageError("give a value or --default, as in: memdi set memdi.requests.timeout 9s");
      }
      var command = toDefault ? Endpoint.RESET_SETTING : Endpoint.CHANGE_SETTING;
      submit(() -> node.send(command.at(escape(key)).with("?timeout=15s"), value.orElse("")));
    }
  }

  @Command(
      name = "settings",
      description = {
        "Lists the settings that memdi set has changed on all nodes, and the nodes that have another"
            + " value in force, such as one from their command line.",
        ""
      })
  public static final class Show extends ClusterCommand {
    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = node.send(Endpoint.SETTINGS);
      if (printedAsJson(answer)) {
        return;
      }
      List<SettingsJson.Setting> settings = parse(answer, SettingsJson.class).settings();
      if (settings.isEmpty()) {
        out().println("No setting was changed for the cluster.");
        return;
      }
      TextTable table = new TextTable("SETTING", "VALUE", "DIFFERS");
      for (SettingsJson.Setting setting : settings) {
        List<String> differing =
            setting.differing().stream().map(other -> other.node() + "=" + other.value()).toList();
        table.add(setting.key(), setting.value(), String.join(",", differing));
      }
      table.print(out());
    }
  }
}
