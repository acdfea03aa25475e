package dev.memdi.cli.client;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command of {@code memdi} that returns its exit code. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class Subcommand implements Callable<Integer> {
  @Spec protected CommandSpec spec;

  protected final CommandEnvironment environment() {
    return CommandEnvironment.of(spec);
  }

  protected final ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /** Throws a {@link #usageError} unless the condition holds. */
  protected final void require(boolean holds, String otherwise) {
    if (!holds) {
      throw usageError(otherwise);
    }
  }
}
