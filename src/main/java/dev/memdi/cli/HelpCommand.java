package dev.memdi.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code memdi help}: unlike picocli's own, it also finds a subcommand of a subcommand. */
@Command(
    name = "help",
    description = "Shows the help of a command, as in: memdi help keyspace create",
    mixinStandardHelpOptions = true)
public final class HelpCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "A command, and perhaps its subcommand.")
  private List<String> words = List.of();

  @Override
  public void run() {
    CommandLine command = spec.commandLine().getParent();
    for (String word : words) {
      CommandLine below = command.getSubcommands().get(word);
      if (below == null) {
        throw new ParameterException(command, UnknownCommand.explain(command, word));
      }
      command = below;
    }
    command.usage(spec.commandLine().getOut());
  }
}
