package dev.memdi.cli.client;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that only groups subcommands. Without one of them, it prints its help. */
@Command(mixinStandardHelpOptions = true)
public abstract class CommandGroup implements Runnable {
  @Spec protected CommandSpec spec;

  @Override
  public final void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
