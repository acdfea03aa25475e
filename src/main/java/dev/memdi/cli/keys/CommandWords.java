package dev.memdi.cli.keys;

import dev.memdi.cli.terminal.TerminalText;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.reader.CompletingParsedLine;

/**
 * Splits a typed line into words, and expands nothing. A word may stand in single or double quotes.
 * A backslash is a letter, unless it escapes a quote, a space or a backslash. Only {@code $'…'} has
 * further escapes, as in a shell.
 */
final class CommandWords implements CompletingParsedLine {
  /** A word without quotes in which each backslash is an escape. That is no path and no JSON. */
  private static final Pattern ESCAPED_WORD =
      Pattern.compile("(?:[^\\p{javaWhitespace}\\\\\"]|\\\\[ \\\\\"'])++(?!\\P{javaWhitespace})");

  private final String line;
  private final List<String> words = new ArrayList<>();
  private Optional<String> problem = Optional.empty();
  private int at;

  // where the last word stands in the line
  private int lastStart;
  private int lastEnd = -1;

  CommandWords(String line) {
    this.line = line;
    while (at < line.length() && line.charAt(at) != '\n') {
      if (Character.isWhitespace(line.charAt(at))) {
        at++;
      } else {
        lastStart = at;
        words.add(nextWord());
        lastEnd = at;
      }
    }
  }

  /** The words before the cursor. The last one is to be completed, and may be empty. */
  static CommandWords before(String line, int cursor) {
    CommandWords typed = new CommandWords(line.substring(0, cursor));
    while (typed.at < typed.line.length()) {
      typed = new CommandWords(typed.rest());
    }
    if (typed.lastEnd < typed.line.length()) {
      typed.words.add("");
      typed.lastStart = typed.line.length();
    }
    return typed;
  }

  /** The lines after this command. Text that was pasted may have several. */
  String rest() {
    return at < line.length() ? line.substring(at + 1) : "";
  }

  /** Why the line must not be run: its words may not be those that were meant. */
  Optional<String> problem() {
    return problem;
  }

  private void refuse(String why) {
    problem = problem.or(() -> Optional.of(why));
  }

  private String nextWord() {
    char first = line.charAt(at);
    if (line.startsWith("$'", at)) {
      return closed(withEscapes());
    }
    return first == '\'' || first == '"' ? closed(inQuotes(first)) : bare();
  }

  private String closed(String word) {
    if (at == line.length()) {
      refuse("a quote is not closed");
    } else if (++at < line.length() && !Character.isWhitespace(line.charAt(at))) {
      refuse("a word continues after its closing quote: put all of it in quotes of the other kind");
    }
    return word;
  }

  /** Double quotes inside the word stay, and keep their spaces, so JSON needs no more quotes. */
  private String bare() {
    Matcher escaped = ESCAPED_WORD.matcher(line).region(at, line.length());
    if (escaped.lookingAt()) {
      at = escaped.end();
      return escaped.group().replaceAll("\\\\(.)", "$1");
    }
    int start = at;
    for (; at < line.length() && !Character.isWhitespace(line.charAt(at)); at++) {
      if (line.charAt(at) == '"') {
        int end = closing('"', at + 1);
        at = end < line.length() ? end : at;
      }
    }
    if (line.charAt(at - 1) == '\\' && !line.substring(at).isBlank()) {
      refuse("this backslash may be a letter or join two words: put the word in single quotes");
    }
    return line.substring(start, at);
  }

  private String inQuotes(char quote) {
    int start = at + 1;
    at = closing(quote, start);
    String word = line.substring(start, at);
    return quote == '"' ? word.replaceAll("\\\\([\\\\\"])", "$1") : word.replace("\\'", "'");
  }

  /** Finds the closing quote, or else the line's end. The last quote of a line always closes. */
  private int closing(char quote, int from) {
    int last = line.lastIndexOf(quote);
    int end = from;
    while (end < last && line.charAt(end) != quote) {
      end += line.charAt(end) == '\\' ? 2 : 1;
    }
    return last < from ? line.length() : Math.min(end, last);
  }

  private String withEscapes() {
    StringBuilder word = new StringBuilder();
    at += 2;
    while (at < line.length() && line.charAt(at) != '\'') {
      char next = line.charAt(at++);
      word.appendCodePoint(next == '\\' && at < line.length() ? escaped(line.charAt(at++)) : next);
    }
    return TerminalText.decode(TerminalText.encode(word.toString())); // bytes may form letters
  }

  private int escaped(char kind) {
    return switch (kind) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'e' -> 0x1B;
      case '\\', '\'', '"' -> kind;
      case 'x' -> TerminalText.ofByte(hex(2));
      case 'u' -> {
        int letter = hex(4);
        yield Character.isSurrogate((char) letter) ? unknownEscape() : letter;
      }
      default -> unknownEscape();
    };
  }

  private int hex(int digits) {
    int end = at + digits;
    if (end > line.length() || !line.substring(at, end).chars().allMatch(HexFormat::isHexDigit)) {
      return unknownEscape();
    }
    at = end;
    return HexFormat.fromHexDigits(line, end - digits, end);
  }

  private int unknownEscape() {
    refuse("the escapes in $'…' are \\n \\r \\t \\e \\\\ \\' \\\" \\xFF and \\u20AC");
    return '?';
  }

  @Override
  public List<String> words() {
    return List.copyOf(words);
  }

  @Override
  public String word() {
    return words.isEmpty() ? "" : words.getLast();
  }

  @Override
  public int wordCursor() {
    return word().length();
  }

  @Override
  public int wordIndex() {
    return words.size() - 1;
  }

  @Override
  public String line() {
    return line;
  }

  @Override
  public int cursor() {
    return line.length();
  }

  /** The quotes of an incomplete word stay open, so that the user can continue typing. */
  @Override
  public CharSequence escape(CharSequence candidate, boolean complete) {
    String word = TerminalText.word(candidate.toString());
    return complete || !word.endsWith("'") ? word : word.substring(0, word.length() - 1);
  }

  @Override
  public int rawWordCursor() {
    return rawWordLength();
  }

  @Override
  public int rawWordLength() {
    return line.length() - lastStart;
  }
}
