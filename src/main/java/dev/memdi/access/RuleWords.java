package dev.memdi.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A user's rules as a line of words. A rule with a space or a quote is in double quotes, as {@code
 * redis-cli} reads them. So the line gives the same rules if a client removes the quotes, and if a
 * program merely splits it at its spaces.
 */
public final class RuleWords {
  private static final String SPACE = "\\x20";

  private RuleWords() {}

  public static String line(List<String> rules) {
    return rules.stream().map(RuleWords::quote).collect(Collectors.joining(" "));
  }

  private static String quote(String rule) {
    return rule.matches("(?s).*[ \"'].*")
        ? '"' + rule.replaceAll("[\\\\\"]", "\\\\$0").replace("  ", " " + SPACE) + '"'
        : rule;
  }

  /** The rules in the words of a request, with hashes in place of passwords. */
  public static List<String> withoutPasswords(List<Bytes> words) {
    return rules(words.stream().map(it -> new String(it.array(), ISO_8859_1)).toList()).stream()
        .map(rule -> UserRules.withoutPassword(Bytes.wrap(rule.getBytes(ISO_8859_1))))
        .toList();
  }

  /** Joins the words within quotes. A quote that no word closes ends the list, as a wrong rule. */
  public static List<String> rules(List<String> words) {
    List<String> rules = new ArrayList<>();
    StringBuilder quoted = null;
    for (String word : words) {
      if (quoted == null && !word.startsWith("\"")) {
        rules.add(word);
        continue;
      }
      int from = quoted == null ? 1 : 0;
      quoted = quoted == null ? new StringBuilder() : quoted.append(' ');
      if (unquote(word, from, quoted)) {
        rules.add(quoted.toString());
        quoted = null;
      }
    }
    if (quoted != null) {
      rules.add("\"");
    }
    return rules;
  }

  /** Returns whether the word ends with the closing quote. */
  private static boolean unquote(String word, int from, StringBuilder rule) {
    int at = from;
    while (at < word.length() - 1) {
      if (word.startsWith(SPACE, at)) {
        rule.append(' ');
        at += SPACE.length();
      } else {
        at += word.charAt(at) == '\\' ? 1 : 0;
        rule.append(word.charAt(at++));
      }
    }
    boolean closes = word.startsWith("\"", at);
    rule.append(word, at, closes ? at : word.length());
    return closes;
  }
}
