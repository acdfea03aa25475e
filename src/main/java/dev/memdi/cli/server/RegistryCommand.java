package dev.memdi.cli.server;

import com.typesafe.config.Config;
import dev.memdi.cli.client.Subcommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code memdi registry}: runs a registry without a node. */
@Command(
    name = "registry",
    description = {
      "Runs a registry, in the foreground: nodes find each other through it.",
      "",
      "It keeps nothing on disk, and a cluster continues without it. Each node can serve as one"
          + " too.",
      "Users and TLS are those of memdi.access and memdi.tls, as for a node."
    },
    footer = {
      "",
      "Three nodes on three machines that know nothing but the registry on a fourth:",
      "  memdi registry --http :3100",
      "  memdi node --registry 10.0.0.9:3100"
    })
public final class RegistryCommand extends Subcommand {
  private static final String NAME = "memdi.node.name";

  private final NodeCommand.Start start;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "Configuration file (HOCON).")
  private Optional<Path> config = Optional.empty();

  @Option(
      names = "--http",
      paramLabel = "[HOST]:PORT",
      description =
          "Listen address (memdi.node.http.host, port). Without HOST, all machines can connect.")
  private Optional<String> http = Optional.empty();

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      converter = NodeOptions.Setting.Converter.class,
      description = "Any other setting. Can be repeated.")
  private List<NodeOptions.Setting> settings = List.of();

  @Option(names = ParentWatch.OPTION, hidden = true)
  private boolean stopWithParent;

  public RegistryCommand(NodeCommand.Start start) {
    this.start = start;
  }

  @Override
  public Integer call() {
    if (stopWithParent) {
      ParentWatch.begin();
    }
    System.setProperty(NAME, "registry"); // the log prints it in every line
    start.start(NodeOptions.asUsageError(spec, this::read));
    return 0;
  }

  private Config read() {
    NodeOptions flags = new NodeOptions();
    http.map(text -> text.startsWith(":") ? "0.0.0.0" + text : text)
        .ifPresent(text -> flags.address("memdi.node.http", text, "--http", spec));
    settings.forEach(flags::set);
    return flags.read(config.map(ConfigFile::read));
  }
}
