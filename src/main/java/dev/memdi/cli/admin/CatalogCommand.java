package dev.memdi.cli.admin;

import dev.memdi.cli.client.NodesOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code memdi catalog}: the settings, seats, created keyspaces and operations of the cluster. */
@Command(
    name = "catalog",
    description =
        "Rebuilds the catalog: the settings, moves, created keyspaces and operations of the"
            + " cluster.",
    mixinStandardHelpOptions = true,
    subcommands = RebuildCatalogCommand.class)
public final class CatalogCommand implements Runnable {
  @Spec private CommandSpec spec;

  @SuppressWarnings("unused") // subcommands read it
  @Mixin
  private NodesOption at = new NodesOption();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
