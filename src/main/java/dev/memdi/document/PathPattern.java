package dev.memdi.document;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.memdi.api.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;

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

  /** Latin Extended Additional and Greek Extended, whose cases are as stable. */
  private static final int FIRST_EXTENDED = 0x1E00;

  private static final int LAST_EXTENDED = 0x1FFF;

  private static final Pattern ESCAPE =
      Pattern.compile("(?s)\\\\(?:Q.*?(?:\\\\E|$)|[pPx]\\{\\^?\\w*}|.)");
  private static final Pattern BRACKET = Pattern.compile("[\\[\\](){}]");
  private static final Pattern SIMPLE_CLASS =
      Pattern.compile("\\[(?:\\^[^\\[\\]()]|[^^\\[\\]()])[^\\[\\]()]*]");
  private static final Pattern REPETITION = Pattern.compile("^\\{(\\d*,)?(\\d+),?}");
  private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");

  /** Throws {@link DocumentException}, with {@code offset} as its place in the path. */
  static PathPattern compile(
      Bytes text, int offset, JsonPath.Filters allowed, DocumentBudget budget) {
    boolean isLatest = allowed == JsonPath.Filters.ALL;
    String source = text.length() > 4 * MAX_SIZE ? null : text.utf8();
    long size = source == null ? Long.MAX_VALUE : isLatest ? sizeOf(source) : sizeOf(source, false);
    if (source == null || size > MAX_SIZE) {
      throw new DocumentException(
          "path", offset, "the regular expression is too large, with its repetitions", true);
    } else if (IGNORES_CASE.matcher(source).find() && mayFoldRareLetters(source, isLatest)) {
      String letters = "(?i) works only with Latin, Greek, Cyrillic and Armenian letters";
      String ranges = ", and with ranges below U+0590 or within U+1E00 to U+1FFF";
      throw new DocumentException("path", offset, isLatest ? letters + ranges : letters, true);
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

  /** An upper bound. Brackets in escapes are no syntax, and neither are those in a class. */
  private static long sizeOf(String source) {
    StringBuilder plain = new StringBuilder(source);
    for (Matcher escape = ESCAPE.matcher(source); escape.find(); ) {
      plain.replace(escape.start(), escape.end(), BRACKET.matcher(escape.group()).replaceAll("_"));
    }
    return sizeOf(plain.toString(), !SIMPLE_CLASS.matcher(plain).replaceAll("").contains("["));
  }

  /**
   * A repetition multiplies all that precedes it, unless it is certainly of one letter or group.
   *
   * @param hasPlainGroups whether each parenthesis starts or ends a group
   */
  private static long sizeOf(String source, boolean hasPlainGroups) {
    long size = 1;
    Deque<Long> beforeOpenGroups = new ArrayDeque<>();
    long beforeGroup = 0;
    for (int at = 0; at < source.length() && size <= MAX_SIZE; at++) {
      if (hasPlainGroups && source.charAt(at) == '(') { // (?i){2} repeats what precedes the flags
        boolean mayBeFlags = source.startsWith("(?", at) && !source.startsWith("(?:", at);
        beforeOpenGroups.push(mayBeFlags ? 0 : size);
      } else if (source.charAt(at) == ')') {
        beforeGroup = beforeOpenGroups.isEmpty() ? 0 : beforeOpenGroups.pop();
      }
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
        long unrepeated = source.startsWith(")", at - 1) ? beforeGroup : 0;
        size = isOfOne ? size + times : unrepeated + (size - unrepeated) * times;
      }
    }
    return size;
  }

  /**
   * RE2/J folds cases by the JDK's tables together with older ones of its own. For some letters
   * that never ends, and for others it depends on the JDK. The end of a range could include them.
   */
  private static boolean mayFoldRareLetters(String source, boolean foldsExtended) {
    int beforePrevious = 0;
    int previous = 0;
    for (int letter : source.codePoints().toArray()) {
      boolean hasCase = Character.toLowerCase(letter) != Character.toUpperCase(letter);
      boolean mayEndRange = previous == '-' || previous == '\\';
      boolean isStable =
          foldsExtended
              && isExtended(letter)
              && (!mayEndRange || (previous == '-' && isExtended(beforePrevious)));
      if (letter > LAST_FOLDED && (hasCase || mayEndRange) && !isStable) {
        return true;
      }
      beforePrevious = previous;
      previous = letter;
    }
    return source.contains("\\x{");
  }

  private static boolean isExtended(int letter) {
    return letter >= FIRST_EXTENDED && letter <= LAST_EXTENDED;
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
