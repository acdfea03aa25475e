package dev.memdi.cli;

import dev.memdi.cli.admin.SettingCommands;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.keys.CliCommand;
import dev.memdi.cli.local.LocalCommand;
import dev.memdi.cli.server.NodeCommand;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a word that is no command or option at its place, and names what was meant. */
public final class UnknownCommand {
  private UnknownCommand() {}

  /** The message for an error in the command line. */
  public static String message(ParameterException e) {
    CommandLine command = e.getCommandLine();
    if (e instanceof UnmatchedArgumentException unmatched) {
      String option = unmatched.getUnmatched().getFirst().replaceFirst("(?s)=.*|(?<=^-p)\\d+$", "");
      Optional<String> advice = adviceForOption(command, option);
      if (advice.isPresent()) { // omits the other arguments, which may include a password
        return "there is no option '%s'; %s".formatted(option, advice.get());
      }
      if (command.getCommand() instanceof SettingCommands.Change) {
        return e.getMessage() + "; " + SettingCommands.Change.FOR_KEYS;
      }
      if (!command.getSubcommands().isEmpty() && !unmatched.isUnknownOption()) {
        return explain(command, unmatched.getUnmatched().getFirst());
      }
    }
    return String.valueOf(e.getMessage());
  }

  private static Optional<String> adviceForOption(CommandLine command, String option) {
    return switch (command.<Object>getCommand()) {
      case CliCommand _ -> UsageAdvice.forConnection(option).or(() -> UsageAdvice.forCli(option));
      case ClusterCommand _ -> UsageAdvice.forConnection(option);
      case NodeCommand _, LocalCommand _ -> UsageAdvice.forServer(command.getCommandName(), option);
      default -> UsageAdvice.forConnection(option).filter(_ -> command.getParent() == null);
    };
  }

  /** {@code typed} is no subcommand of {@code command}. */
  static String explain(CommandLine command, String typed) {
    String name = command.getCommandSpec().qualifiedName();
    String word = typed.toLowerCase(Locale.ROOT);
    String problem = "there is no command '%s'".formatted(typed);
    if (command.getSubcommands().containsKey(word)) {
      return "%s; did you mean: %s %s".formatted(problem, name, word);
    }
    if (word.equals("help")) {
      return "%s; did you mean: %s".formatted(problem, name.replaceFirst("( |$)", " help$1"));
    }
    Optional<CommandLine> cli = Optional.ofNullable(command.getSubcommands().get("cli"));
    Optional<String> advice = cli.flatMap(_ -> UsageAdvice.forCommand(word));
    if (advice.isPresent()) {
      return problem + "; " + advice.get();
    }
    if (cli.isPresent() && CliCommand.isCommand(word)) {
      return "%s; for keys, use: %s cli %s".formatted(problem, name, word);
    }
    String start = word.substring(0, Math.min(3, word.length()));
    String similar =
        command.getSubcommands().values().stream()
            .map(CommandLine::getCommandSpec)
            .filter(below -> !below.usageMessage().hidden() && below.name().startsWith(start))
            .map(below -> name + " " + below.name())
            .distinct()
            .collect(Collectors.joining(" or "));
    return similar.isEmpty() ? problem : problem + "; did you mean: " + similar;
  }
}
