package dev.memdi.document;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.memdi.api.Bytes;

/**
 * The regular expression behind {@code =~}. RE2/J matches in linear time, but does not bound the
 * size of a pattern's program. That size is estimated here, so all replicas count the same work.
 */
record PathPattern(Pattern pattern, long size) {
  /**
   * RE2/J recurses along its program, and a stack overflow would not happen on all replicas alike.
   */
  private static final int MAX_SIZE = 500;

  /** The heap and the work to compile one unit of size. A class such as {@code \pL} takes most. */
  private static final int COST_OF_UNIT = 4096;

  /** The end of Latin, Greek, Cyrillic and Armenian, whose cases no later JDK changes. */
  private static final int LAST_FOLDED = 0x58F;

  private static final Pattern REPETITION = Pattern.compile("^\\{(\\d*,)?(\\d+),?}");
  private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");

  /** Throws {@link DocumentException}, with {@code offset} as its place in the path. */
  static PathPattern compile(Bytes text, int offset, DocumentBudget budget) {
    String source = text.length() > 4 * MAX_SIZE ? null : text.utf8();
    long size = source == null ? Long.MAX_VALUE : sizeOf(source);
    if (source == null || size > MAX_SIZE) {
      throw new DocumentException(
          "path", offset, "the regular expression is too large, with its repetitions", true);
    } else if (IGNORES_CASE.matcher(source).find() && mayFoldRareLetters(source)) {
      throw new DocumentException(
          "path", offset, "(?i) works only with Latin, Greek, Cyrillic and Armenian letters", true);
    }
    budget.hold(COST_OF_UNIT * size);
    budget.work(COST_OF_UNIT * size);
    try {
      return new PathPattern(Pattern.compile(source), size);
    } catch (PatternSyntaxException e) {
      throw new DocumentException(
          "path", offset, "invalid regular expression: " + e.getDescription());
    }
  }

  /** An upper bound. A repetition that may be of a group multiplies all that precedes it. */
  private static long sizeOf(String source) {
    long size = 1;
    for (int at = 0; at < source.length() && size <= MAX_SIZE; at++) {
      size++;
      Matcher repetition =
          source.charAt(at) == '{' ? REPETITION.matcher(source.substring(at)) : null;
      if (repetition != null && repetition.find()) {
        long times =
            repetition.group(2).length() > 9
                ? Integer.MAX_VALUE
                : Math.max(1, Long.parseLong(repetition.group(2)));
        boolean isOfOne =
            at > 0 && ")}".indexOf(source.charAt(at - 1)) < 0 && !source.startsWith("\\E", at - 2);
        size = isOfOne ? size + times : size * times;
      }
    }
    return size;
  }

  /**
   * RE2/J folds cases by the JDK's tables together with older ones of its own. For some letters
   * that never ends, and for others it depends on the JDK. The end of a range could include them.
   */
  private static boolean mayFoldRareLetters(String source) {
    int previous = 0;
    for (int letter : source.codePoints().toArray()) {
      boolean hasCase = Character.toLowerCase(letter) != Character.toUpperCase(letter);
      if (letter > LAST_FOLDED && (hasCase || previous == '-' || previous == '\\')) {
        return true;
      }
      previous = letter;
    }
    return source.contains("\\x{");
  }

  /** Whether the value is a string with a match anywhere in it. */
  boolean isIn(JsonValue value) {
    if (value.kind() != JsonKind.STRING) {
      return false;
    }
    value.budget().work(size * value.length());
    return pattern.matcher(value.string().array()).find();
  }
}
