package dev.memdi.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.util.stream.Collectors;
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
  public void run(NodeClient node) throws IOException {
    String answer = node.send("GET", "/cluster/settings");
    if (printed(answer)) {
      return;
    }
    JsonNode settings = parse(answer).path("settings");
    if (settings.isEmpty()) {
      out().println("No setting was changed for the cluster.");
      return;
    }
    TextTable table = new TextTable("SETTING", "VALUE", "DIFFERS");
    for (JsonNode setting : settings) {
      table.add(
          setting.path("key").asText(),
          setting.path("value").asText(),
          setting
              .path("differing")
              .valueStream()
              .map(other -> other.path("node").asText() + "=" + other.path("value").asText())
              .collect(Collectors.joining(",")));
    }
    table.print(out());
  }
}
