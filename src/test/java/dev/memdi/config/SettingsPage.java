package dev.memdi.config;

import static java.util.stream.Collectors.joining;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.SettingRow.Scope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Writes the settings as Markdown. It reads the lines of reference.conf, because a parsed
 * configuration has neither the order of its keys nor the spelling of their values.
 */
final class SettingsPage {
  private static final int COLUMNS = 100;

  /** A line of a comment that explains one value, such as {@code async: when it is in memory}. */
  private static final Pattern CHOICE = Pattern.compile("[a-z-]+(, with [^:]+)?: .*");

  private SettingsPage() {}

  static String of(List<String> reference) {
    return live() + String.join("", sections(reference).values()) + parameters();
  }

  /** Drops the lines from each comment "For developers" to the end of its block or of the file. */
  static List<String> withoutDeveloperSettings(List<String> reference) {
    List<String> kept = new ArrayList<>();
    int openBlocks = 0; // counted from the marker's own block
    for (String line : reference.stream().map(String::strip).toList()) {
      if (openBlocks > 0) {
        openBlocks += line.endsWith("{") ? 1 : line.equals("}") ? -1 : 0;
      } else if (line.startsWith("# For developers")) {
        openBlocks = 1;
      }
      if (openBlocks == 0) {
        kept.add(line);
      }
    }
    return kept;
  }

  private static String live() {
    return "\n## Live settings\n\n| setting | a keyspace's own value | minimum for `memdi set` |\n|---|---|---|\n"
        + SettingTable.in(Scope.CLUSTER, Scope.KEYSPACE, Scope.LOG, Scope.PARAMETER)
            .sorted(Comparator.comparing(SettingRow::key))
            .map(row ->
                "| `%s` | %s | %s |\n"
                    .formatted(
                        row.key(),
                        row.scope() == Scope.KEYSPACE
                            ? "`" + LiveKeys.path("NAME", row.policy()) + "`"
                            : "",
                        row.minimum().map(Minimum::least).orElse("")))
            .collect(joining());
  }

  /** The text of each section, by its path. */
  private static Map<String, String> sections(List<String> reference) {
    Map<String, String> sections = new LinkedHashMap<>();
    List<String> path = new ArrayList<>();
    List<String> comment = new ArrayList<>();
    for (String line : reference.stream().map(String::strip).toList()) {
      if (line.startsWith("#")) {
        comment.add(line.replaceFirst("# ?", ""));
        continue;
      }
      String section = String.join(".", path);
      if (line.endsWith("{")) {
        path.add(line.substring(0, line.indexOf(' ')));
        String name = String.join(".", path);
        boolean isTop = path.size() == (path.getFirst().equals("memdi") ? 2 : 1);
        sections.put(name, heading(isTop, name) + prose(comment, ""));
      } else if (line.equals("}")) {
        path.removeLast();
      } else if (line.contains(" = ") && !line.contains("${?")) {
        String[] parts = line.split(" = ", 2);
        String key = section + "." + parts[0];
        String text = entry(key, parts[1]) + prose(comment, "  ");
        if (section.equals("memdi")) {
          sections.put(key, heading(true, key) + text);
        } else {
          sections.merge(section, text, String::concat);
        }
      }
      comment.clear();
    }
    sections.keySet().removeIf(name -> name.equals("memdi") || name.startsWith("pekko."));
    return sections;
  }

  private static String heading(boolean isTop, String name) {
    return "\n%s %s\n".formatted(isTop ? "##" : "###", name);
  }

  private static String entry(String key, String value) {
    List<SettingRow> rows =
        SettingTable.ROWS.stream().filter(row -> row.key().equals(key)).toList();
    boolean isLive =
        SettingTable.in(Scope.CLUSTER, Scope.KEYSPACE, Scope.PARAMETER).anyMatch(rows::contains);
    StringBuilder notes = new StringBuilder(isLive ? "**live**" : "restart");
    for (SettingRow row : rows) {
      if (!row.names().isEmpty()) {
        boolean sets = row.scope() != Scope.KEPT && row.scope() != Scope.IMMUTABLE;
        notes.append("; `CONFIG %s %s`".formatted(sets ? "SET" : "GET", row.name()));
      }
    }
    return "\n" + wrap("**`%s = %s`** (%s)".formatted(key, value, notes), "- ", "  ");
  }

  /** Paragraphs, examples and lists of values, as the comment has them. */
  private static String prose(List<String> comment, String indent) {
    boolean hasList = comment.stream().skip(1).filter(CHOICE.asMatchPredicate()).count() > 1;
    List<String> blocks = new ArrayList<>();
    String before = "";
    for (String line : comment) {
      if (hasList && before.matches(".*[.:]") && CHOICE.matcher(line).matches()) {
        blocks.add("- " + line);
      } else if (before.isEmpty()) {
        blocks.add(line);
      } else if (!line.isEmpty()) {
        blocks.add(blocks.removeLast() + " " + line);
      }
      before = line;
    }
    StringBuilder text = new StringBuilder();
    for (String block : blocks) {
      if (block.startsWith(" ")) {
        text.append("\n%1$s```hocon\n%1$s%2$s\n%1$s```\n".formatted(indent, block.strip()));
      } else {
        String further = block.startsWith("- ") ? indent + "  " : indent;
        text.append('\n').append(wrap(marked(block), indent, further));
      }
    }
    return text.toString();
  }

  private static String marked(String text) {
    return text.replaceAll(
            "(?<![\\w.`\"])(?:dev\\.memdi|memdi(?:-[a-z-]+)?|pekko)(?:\\.[\\w-]+)+(?![\\w.-]*:\\d)",
            "`$0`")
        .replaceAll("docs/([a-z-]+\\.md)", "[$1]($1)");
  }

  private static String wrap(String text, String first, String further) {
    StringBuilder lines = new StringBuilder();
    String line = null;
    for (String word : text.split(" (?!(?:-|\\d+\\.)(?: |$))", -1)) { // these would start a list
      if (line == null) {
        line = first + word;
      } else if (line.length() + 1 + word.length() <= COLUMNS) {
        line += " " + word;
      } else {
        lines.append(line).append('\n');
        line = further + word;
      }
    }
    return lines + line + "\n";
  }

  private static String parameters() {
    Settings defaults = Settings.from(ConfigFactory.empty());
    String withoutEffect =
        SettingTable.in(Scope.NO_EFFECT)
            .flatMap(row -> row.names().stream())
            .collect(
                joining("`, `", "`CONFIG SET` accepts these, but they have no effect: `", "`."));
    return "\n## Parameters of CONFIG GET and CONFIG SET\n\n| name | default | setting | `CONFIG SET` |\n|---|---|---|---|\n"
        + SettingTable.ROWS.stream()
            .filter(row -> !row.names().isEmpty() && row.scope() != Scope.NO_EFFECT)
            .map(row ->
                "| `%s` | %s | %s | %s |\n"
                    .formatted(
                        String.join("`, `", row.names()),
                        row.value(defaults),
                        row.key().isEmpty() ? "" : "`" + row.key() + "`",
                        effect(row.scope())))
            .collect(joining())
        + "\n"
        + wrap(withoutEffect, "", "");
  }

  private static String effect(Scope scope) {
    return switch (scope) {
      case CLUSTER, LOG, PARAMETER -> "changes it on all nodes";
      case KEYSPACE -> "changes it for the connection's keyspace, on all nodes";
      case QUOTA -> "changes the quota of the connection's keyspace, on all nodes";
      case NO_EFFECT -> "has no effect";
      case KEPT -> "accepts only the present value";
      case IMMUTABLE -> "is refused";
    };
  }
}
