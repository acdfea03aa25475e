package dev.memdi.cli.admin;

import dev.memdi.cli.client.NodesOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code memdi keyspace}: creates, lists, limits and drops keyspaces. */
@Command(
    name = "keyspace",
    description = "Creates, lists, limits and drops keyspaces while the cluster runs.",
    mixinStandardHelpOptions = true,
    subcommands = {
      CreateKeyspaceCommand.class,
      ListKeyspacesCommand.class,
      QuotaCommand.class,
      DropKeyspaceCommand.class
    })
public final class KeyspaceCommand implements Runnable {
  @Spec private CommandSpec spec;

  @SuppressWarnings("unused") // subcommands read it
  @Mixin
  private NodesOption at = new NodesOption();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
