package dev.memdi.cli.keys;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jline.reader.Highlighter;
import org.jline.reader.LineReader;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;

/** Shows while a line is typed whether its command exists, and which arguments are missing. */
final class CommandHighlighter implements Highlighter {
  private static final AttributedStyle KNOWN = AttributedStyle.BOLD;
  private static final AttributedStyle UNKNOWN =
      AttributedStyle.DEFAULT.foreground(AttributedStyle.RED);

  private final Map<String, List<String>> arguments;
  private final boolean colours;

  /**
   * @param arguments the names of each command's arguments
   */
  CommandHighlighter(Map<String, List<String>> arguments, boolean colours) {
    this.arguments = Map.copyOf(arguments);
    this.colours = colours;
  }

  @Override
  public AttributedString highlight(LineReader reader, String line) {
    reader.setTailTip(hint(line));
    int end = line.indexOf(' ');
    String command = end < 0 ? line : line.substring(0, end);
    String name = command.toLowerCase(Locale.ROOT);
    if (!colours || (end < 0 && arguments.keySet().stream().anyMatch(c -> c.startsWith(name)))) {
      return new AttributedString(line);
    }
    return new AttributedStringBuilder()
        .styled(arguments.containsKey(name) ? KNOWN : UNKNOWN, command)
        .append(line.substring(command.length()))
        .toAttributedString();
  }

  /**
   * The arguments that are still to be typed, as the reader wants them: it drops the first word of
   * the text while the cursor is in a word, unless that word has a dash.
   */
  String hint(String line) {
    List<String> typed = List.of(line.stripLeading().split(" +", -1));
    List<String> wanted = arguments.get(typed.getFirst().toLowerCase(Locale.ROOT));
    if (wanted == null || typed.size() > wanted.size() + 1 || line.contains(" -")) {
      return "";
    }
    List<String> missing = wanted.subList(typed.size() - 1, wanted.size());
    if (line.endsWith(" ")) {
      return String.join(" ", wanted.subList(typed.size() - 2, wanted.size()));
    }
    boolean isKept = typed.size() > 1 && typed.getLast().contains("-");
    return missing.isEmpty()
        ? ""
        : (isKept ? missing.stream() : Stream.concat(Stream.of("-"), missing.stream()))
            .collect(Collectors.joining(" "));
  }
}
