package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi set}: changes a setting on all nodes while they run. */
@Command(
    name = "set",
    description = {
      "Changes a setting on all nodes while they run. For keys, see memdi cli.",
      "",
      "The value goes before the configuration file of a node, and after its command line. Settings"
          + " that need a restart are refused.",
      "",
      "  memdi set memdi.requests.timeout 9s",
      "  memdi set memdi.requests.timeout --default",
      ""
    })
public final class ChangeSettingCommand extends ClusterCommand {
  public static final String FOR_KEYS = "to store a key, use: memdi cli set KEY VALUE";

  @Option(names = "--default", description = "Go back to what the configuration of each node says.")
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
    if (!key.startsWith("memdi.") && !key.startsWith("pekko.")) {
      throw wrong(
          "'%s' is no setting, such as memdi.requests.timeout; %s".formatted(key, FOR_KEYS));
    }
    if (toDefault == value.isPresent()) {
      throw wrong("give a value or --default, as in: memdi set memdi.requests.timeout 9s");
    }
    String target = "/cluster/settings/" + escape(key) + "?timeout=15s";
    order(() ->
        value.isPresent() ? node.send("PUT", target, value.get()) : node.send("DELETE", target));
  }
}
