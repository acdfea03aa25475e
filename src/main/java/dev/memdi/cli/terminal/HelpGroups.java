package dev.memdi.cli.terminal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the subcommands in a command's help under headings. */
public final class HelpGroups {
  private final Map<String, List<String>> groups = new LinkedHashMap<>();

  public HelpGroups add(String heading, List<String> commands) {
    groups.put(heading, commands);
    return this;
  }

  /** Subcommands that are in no group come last. */
  public void applyTo(CommandLine command) {
    command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
    command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, this::render);
  }

  private String render(Help help) {
    Map<String, Help> left = new LinkedHashMap<>(help.subcommands());
    StringBuilder text = new StringBuilder();
    groups.forEach((heading, names) -> {
      Map<String, Help> group = new LinkedHashMap<>();
      for (String name : names) {
        help.subcommands()
            .forEach((label, command) -> { // a label also has the aliases
              if (command.commandSpec().name().equals(name)) {
                group.put(label, command);
              }
            });
      }
      left.keySet().removeAll(group.keySet());
      text.append(section(help, heading, group));
    });
    return text + section(help, "Other commands", left);
  }

  private static String section(Help help, String heading, Map<String, Help> commands) {
    return commands.isEmpty() ? "" : "%n%s:%n%s".formatted(heading, help.commandList(commands));
  }
}
