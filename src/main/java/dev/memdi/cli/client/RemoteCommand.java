package dev.memdi.cli.client;

import picocli.CommandLine.Mixin;

/** A command that has the option {@code --at}, since it asks the nodes of a cluster. */
public abstract class RemoteCommand extends Subcommand {
  @Mixin protected NodesOption at = new NodesOption();
}
