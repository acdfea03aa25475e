package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import dev.memdi.json.SettingsJson;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code memdi settings}: lists the settings that were changed for the whole cluster. */
@Command(
    name = "settings",
    description = {
      "Lists the settings that memdi set has changed on all nodes, and the nodes that have another"
          + " value in force, such as one from their command line.",
      ""
    })
public final class SettingsCommand extends ClusterCommand {
  @Override
  protected void run(NodeClient node) throws IOException {
    String answer = node.send("GET", "/cluster/settings");
    if (printed(answer)) {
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
