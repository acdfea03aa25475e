package dev.memdi.cli.migration;

import dev.memdi.cli.migration.SettingsPlan.Live;
import dev.memdi.cli.terminal.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The text of a {@link SettingsPlan}. */
final class SettingsReport {
  private SettingsReport() {}

  static List<String> lines(SettingsPlan plan) {
    List<String> lines = new ArrayList<>(List.of("Read " + String.join(", ", plan.setup.sources)));
    plan.setup.warnings.stream().distinct().forEach(it -> lines.add("Warning: " + it));
    section(
        lines,
        "Settings for the running cluster:",
        plan.live.stream().map(it -> command(it, plan.keyspace) + "   # " + it.origin()));
    section(
        lines,
        "Users, with their passwords:",
        plan.users.stream().map(it -> it.name() + " " + it.text()));
    section(lines, "For each node's configuration file:", plan.configFile().lines());
    section(lines, "These differences matter:", plan.attention.stream());
    section(
        lines,
        "memdi needs none of these:",
        plan.needless.entrySet().stream()
            .map(it -> String.join(", ", it.getValue()) + ": " + it.getKey()));
    section(
        lines,
        "memdi does not know these. Check whether your clients depend on them:",
        Stream.of(String.join(", ", plan.unknown)).filter(it -> !it.isEmpty()));
    if (plan.defaults > 0) {
      lines.addAll(List.of("", "Settings with Redis' default, not listed: " + plan.defaults));
    }
    return lines.stream().map(TerminalText::line).toList();
  }

  static String command(Live setting, String keyspace) {
    if (setting.key().equals(SettingsPlan.QUOTA)) {
      return "memdi keyspace quota %s --bytes %s".formatted(keyspace, setting.value());
    }
    String form = setting.value().matches("[\\w-]+") ? "memdi set %s %s" : "memdi set %s '%s'";
    return form.formatted(setting.key(), setting.value());
  }

  private static void section(List<String> lines, String title, Stream<String> content) {
    List<String> indented = content.map("  "::concat).toList();
    if (!indented.isEmpty()) {
      lines.addAll(List.of("", title));
      lines.addAll(indented);
    }
  }
}
