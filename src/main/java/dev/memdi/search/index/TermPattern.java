package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchException;
import dev.memdi.search.query.QueryNode.Match;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Tests words or tags against a text that is more than one whole term. */
final class TermPattern {
  private static final int ANY_LETTER = -1;
  private static final int ANY_TEXT = -2;
  private static final int MAX_LETTERS = 1024;

  private final Bytes text;
  private final Match match;
  private final QueryBudget budget;
  private final int[] letters; // with the wildcards of a pattern

  TermPattern(Bytes text, Match match, QueryBudget budget) {
    this.text = text;
    this.match = match;
    this.budget = budget;
    if (isOpenEnded() && text.length() > MAX_LETTERS) {
      throw new SearchException(
          "A fuzzy word or a pattern is limited to " + MAX_LETTERS + " bytes");
    }
    int[] all = isOpenEnded() ? text.utf8().codePoints().toArray() : new int[0];
    letters = match == Match.PATTERN ? withWildcards(all) : all;
  }

  /** Whether it is a fuzzy word or has wildcards. */
  boolean isOpenEnded() {
    return match.compareTo(Match.PATTERN) >= 0;
  }

  private static int[] withWildcards(int[] pattern) {
    IntStream.Builder letters = IntStream.builder();
    int at = 0;
    while (at < pattern.length) {
      int letter = pattern[at++];
      letters.add(
          switch (letter) {
            case '\\' -> at < pattern.length ? pattern[at++] : letter;
            case '?' -> ANY_LETTER;
            case '*' -> ANY_TEXT;
            default -> letter;
          });
    }
    return letters.build().toArray();
  }

  /** The start that all matching terms have. */
  Bytes prefix() {
    if (match != Match.PATTERN) {
      return match == Match.PREFIX ? text : Bytes.EMPTY;
    }
    int[] start = IntStream.of(letters).takeWhile(it -> it >= 0 && it != 0xFFFD).toArray();
    return Bytes.utf8(new String(start, 0, start.length));
  }

  /** Tests the term from {@code from} up to {@code to}. */
  boolean matches(byte[] term, int from, int to) {
    int length = text.length();
    budget.spend(1);
    return switch (match) {
      case WHOLE -> to - from == length && isAt(term, from);
      case PREFIX -> to - from >= length && isAt(term, from);
      case SUFFIX -> to - from >= length && isAt(term, to - length);
      case INFIX -> contains(term, from, to - length);
      case PATTERN -> fits(decode(term, from, to));
      case ONE_EDIT -> isNear(term, from, to, 1);
      case TWO_EDITS -> isNear(term, from, to, 2);
      case THREE_EDITS -> isNear(term, from, to, 3);
    };
  }

  private boolean isAt(byte[] term, int at) {
    return Arrays.equals(term, at, at + text.length(), text.array(), 0, text.length());
  }

  private boolean contains(byte[] term, int first, int last) {
    for (int at = first; at <= last; at++) {
      budget.spend(1);
      if (isAt(term, at)) {
        return true;
      }
    }
    return false;
  }

  private int[] decode(byte[] term, int from, int to) {
    budget.spend(to - from);
    return new String(term, from, to - from, StandardCharsets.UTF_8).codePoints().toArray();
  }

  /** After a mismatch, only the last asterisk needs to take one more letter. */
  private boolean fits(int[] term) {
    int inPattern = 0;
    int inTerm = 0;
    int behindAsterisk = -1;
    int takenUpTo = 0;
    while (inTerm < term.length) {
      budget.spend(1);
      boolean hasMore = inPattern < letters.length;
      if (hasMore && letters[inPattern] == ANY_TEXT) {
        behindAsterisk = ++inPattern;
        takenUpTo = inTerm;
      } else if (hasMore
          && (letters[inPattern] == ANY_LETTER || letters[inPattern] == term[inTerm])) {
        inPattern++;
        inTerm++;
      } else if (behindAsterisk < 0) {
        return false;
      } else {
        inPattern = behindAsterisk;
        inTerm = ++takenUpTo;
      }
    }
    return Arrays.stream(letters, inPattern, letters.length).allMatch(it -> it == ANY_TEXT);
  }

  /** Levenshtein's distance. Lucene's automata allow only two edits. */
  private boolean isNear(byte[] term, int from, int to, int edits) {
    int length = 0;
    for (int at = from; at < to; at++) {
      length += (term[at] & 0xc0) == 0x80 ? 0 : 1;
    }
    if (Math.abs(length - letters.length) > edits) {
      return false;
    }
    int[] distances = new int[letters.length + 1]; // to each start of the word
    Arrays.setAll(distances, i -> i);
    for (int letter : decode(term, from, to)) {
      budget.spend(letters.length);
      int diagonal = distances[0]++;
      int least = distances[0];
      for (int i = 1; i <= letters.length; i++) {
        int replaced = diagonal + (letters[i - 1] == letter ? 0 : 1);
        diagonal = distances[i];
        distances[i] = Math.min(replaced, Math.min(distances[i], distances[i - 1]) + 1);
        least = Math.min(least, distances[i]);
      }
      if (least > edits) {
        return false;
      }
    }
    return distances[letters.length] <= edits;
  }
}
