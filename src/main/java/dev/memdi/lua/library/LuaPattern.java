package dev.memdi.lua.library;

import dev.memdi.lua.LuaLimitException;
import dev.memdi.lua.LuaState;
import java.util.Arrays;

/**
 * Matches a pattern against one text by backtracking, and charges for each try. As in Lua, a wrong
 * part of a pattern is an error only when the match gets there.
 */
final class LuaPattern {
  private static final int MAX_CAPTURES = 32;
  private static final int MAX_DEPTH = 500;
  private static final int NO_MATCH = -1;

  /** Stand for the end of a capture. */
  private static final int OPEN = -1;

  private static final int POSITION = -2;

  private final LuaState lua;
  private final String text;
  private final String pattern;

  /** In Lua 5.1 a zero byte ends the pattern. */
  private final int patternEnd;

  private final boolean anchored;

  /** The start and the end of each capture. */
  private int[] bounds = {};

  private int captureCount;
  private int start;
  private int end;

  LuaPattern(LuaState lua, String text, String pattern, boolean mayBeAnchored) {
    lua.step(4 + pattern.length() / 32);
    int zero = pattern.indexOf('\0');
    this.lua = lua;
    this.text = text;
    this.pattern = pattern;
    this.patternEnd = zero < 0 ? pattern.length() : zero;
    this.anchored = mayBeAnchored && pattern.startsWith("^");
  }

  /** Whether {@code find} looks for the bytes as they are. */
  static boolean isPlain(LuaState lua, String pattern) {
    lua.step(pattern.length());
    for (int i = 0; i < pattern.length() && pattern.charAt(i) != '\0'; i++) {
      if ("^$*+?.([%-".indexOf(pattern.charAt(i)) >= 0) {
        return false;
      }
    }
    return true;
  }

  static boolean isSpace(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  boolean isAnchored() {
    return anchored;
  }

  /** Looks for the first match that starts at {@code from} or later. */
  boolean find(int from) {
    int last = anchored ? Math.min(from, text.length()) : text.length();
    for (start = from; start <= last; start++) {
      captureCount = 0;
      end = match(start, anchored ? 1 : 0, 0);
      if (end != NO_MATCH) {
        return true;
      }
    }
    return false;
  }

  int start() {
    return start;
  }

  int end() {
    return end;
  }

  String matched() {
    return part(start, end);
  }

  /** A string or a position. Without captures, the first is the whole match. */
  Object capture(int index) {
    if (index >= captureCount) {
      if (index > 0) {
        throw lua.error("invalid capture index");
      }
      return matched();
    }
    return switch (bounds[2 * index + 1]) {
      case OPEN -> throw lua.error("unfinished capture");
      case POSITION -> bounds[2 * index] + 1.0;
      default -> part(bounds[2 * index], bounds[2 * index + 1]);
    };
  }

  Object[] captures() {
    Object[] values = new Object[Math.max(1, captureCount)];
    Arrays.setAll(values, this::capture);
    return values;
  }

  Object[] positionsAndCaptures() {
    Object[] values = new Object[2 + captureCount];
    Arrays.setAll(values, i -> i < 2 ? (Object) (i == 0 ? start + 1.0 : end) : capture(i - 2));
    return values;
  }

  private String part(int from, int to) {
    lua.allocateString(to - from);
    return text.substring(from, to);
  }

  /** Where the match of the rest of the pattern ends in the text. */
  private int match(int textStart, int patternStart, int depth) {
    if (depth > MAX_DEPTH) {
      throw new LuaLimitException(
          LuaLimitException.Kind.DEPTH,
          "the pattern has more than " + MAX_DEPTH + " repetitions: use a shorter one");
    }
    int at = textStart;
    int item = patternStart;
    while (at != NO_MATCH && item < patternEnd) {
      lua.step(2);
      char c = pattern.charAt(item);
      char second = patternAt(item + 1);
      if (c == '(') {
        return openCapture(at, item, depth);
      } else if (c == ')') {
        return closeCapture(at, item, depth);
      } else if (c == '$' && item + 1 == patternEnd) {
        return at == text.length() ? at : NO_MATCH;
      } else if (c == '%' && second == 'b') {
        at = balanced(at, item + 2);
        item += 4;
      } else if (c == '%' && second == 'f') {
        at = isFrontier(at, item + 2) ? at : NO_MATCH;
        item = classEnd(item + 2);
      } else if (c == '%' && second >= '0' && second <= '9') {
        at = sameAsCapture(at, second - '1');
        item += 2;
      } else {
        int next = classEnd(item);
        char quantifier = patternAt(next);
        if (quantifier == '-') {
          return shortest(at, item, next, depth);
        }
        if (quantifier == '*' || quantifier == '+' || quantifier == '?') {
          return longest(at, item, next, depth);
        }
        at = accepts(at, item, next) ? at + 1 : NO_MATCH;
        item = next;
      }
    }
    return at;
  }

  private int longest(int at, int item, int quantifier, int depth) {
    int min = pattern.charAt(quantifier) == '+' ? 1 : 0;
    int max = pattern.charAt(quantifier) == '?' ? 1 : Integer.MAX_VALUE;
    int count = 0;
    while (count < max && accepts(at + count, item, quantifier)) {
      count++;
    }
    for (; count >= min; count--) {
      int found = match(at + count, quantifier + 1, depth + 1);
      if (found != NO_MATCH) {
        return found;
      }
    }
    return NO_MATCH;
  }

  private int shortest(int from, int item, int quantifier, int depth) {
    for (int at = from; ; at++) {
      int found = match(at, quantifier + 1, depth + 1);
      if (found != NO_MATCH || !accepts(at, item, quantifier)) {
        return found;
      }
    }
  }

  private int openCapture(int at, int item, int depth) {
    if (captureCount == MAX_CAPTURES) {
      throw lua.error("too many captures");
    }
    if (2 * captureCount == bounds.length) {
      bounds = Arrays.copyOf(bounds, bounds.length + 8);
    }
    boolean isPosition = patternAt(item + 1) == ')';
    bounds[2 * captureCount] = at;
    bounds[2 * captureCount++ + 1] = isPosition ? POSITION : OPEN;
    int found = match(at, item + (isPosition ? 2 : 1), depth + 1);
    captureCount -= found == NO_MATCH ? 1 : 0;
    return found;
  }

  private int closeCapture(int at, int item, int depth) {
    int open = 2 * captureCount - 1;
    while (open > 0 && bounds[open] != OPEN) {
      open -= 2;
    }
    if (open < 0) {
      throw lua.error("invalid pattern capture");
    }
    bounds[open] = at;
    int found = match(at, item + 1, depth + 1);
    if (found == NO_MATCH) {
      bounds[open] = OPEN;
    }
    return found;
  }

  private int sameAsCapture(int at, int index) {
    if (index < 0 || index >= captureCount || bounds[2 * index + 1] == OPEN) {
      throw lua.error("invalid capture index");
    }
    int length = bounds[2 * index + 1] - bounds[2 * index];
    lua.step(Math.max(0, length / 32));
    boolean same = length >= 0 && text.regionMatches(at, text, bounds[2 * index], length);
    return same ? at + length : NO_MATCH;
  }

  private int balanced(int from, int pair) {
    if (pair + 1 >= patternEnd) {
      throw lua.error("unbalanced pattern");
    }
    if (from >= text.length() || text.charAt(from) != pattern.charAt(pair)) {
      return NO_MATCH;
    }
    int open = 1;
    for (int at = from + 1; at < text.length(); at++) {
      lua.step(1);
      char c = text.charAt(at);
      open += c == pattern.charAt(pair + 1) ? -1 : c == pattern.charAt(pair) ? 1 : 0;
      if (open == 0) {
        return at + 1;
      }
    }
    return NO_MATCH;
  }

  private boolean isFrontier(int at, int set) {
    if (patternAt(set) != '[') {
      throw lua.error("missing '[' after '%f' in pattern");
    }
    int close = classEnd(set) - 1;
    return !isInSet(at == 0 ? '\0' : text.charAt(at - 1), set, close)
        && isInSet(at == text.length() ? '\0' : text.charAt(at), set, close);
  }

  /** The end of what matches one byte: a byte, a class or a set. */
  private int classEnd(int item) {
    if (pattern.charAt(item) == '%') {
      if (item + 1 == patternEnd) {
        throw lua.error("malformed pattern (ends with '%')");
      }
      return item + 2;
    }
    if (pattern.charAt(item) != '[') {
      return item + 1;
    }
    int first = patternAt(item + 1) == '^' ? item + 2 : item + 1;
    int at = first;
    while (at < patternEnd && (at == first || pattern.charAt(at) != ']')) {
      at += pattern.charAt(at) == '%' ? 2 : 1;
    }
    lua.step((at - item) / 2);
    if (at >= patternEnd) {
      throw lua.error("malformed pattern (missing ']')");
    }
    return at + 1;
  }

  private boolean accepts(int at, int item, int itemEnd) {
    lua.step(1);
    if (at >= text.length()) {
      return false;
    }
    char c = text.charAt(at);
    return switch (pattern.charAt(item)) {
      case '.' -> true;
      case '%' -> isInClass(c, pattern.charAt(item + 1));
      case '[' -> isInSet(c, item, itemEnd - 1);
      default -> c == pattern.charAt(item);
    };
  }

  private boolean isInSet(char c, int open, int close) {
    lua.step((close - open) / 2);
    boolean isNegated = pattern.charAt(open + 1) == '^';
    boolean found = false;
    for (int at = isNegated ? open + 2 : open + 1; at < close && !found; at++) {
      char member = pattern.charAt(at);
      if (member == '%') {
        found = isInClass(c, pattern.charAt(++at));
      } else if (at + 2 < close && pattern.charAt(at + 1) == '-') {
        at += 2;
        found = c >= member && c <= pattern.charAt(at);
      } else {
        found = c == member;
      }
    }
    return found != isNegated;
  }

  /** A capital letter names the complement. What names no class stands for itself. */
  private static boolean isInClass(char c, char name) {
    boolean isComplement = name >= 'A' && name <= 'Z';
    boolean isDigit = c >= '0' && c <= '9';
    boolean isLetter = (c | ' ') >= 'a' && (c | ' ') <= 'z';
    return isComplement
        != switch (isComplement ? name | ' ' : name) {
          case 'a' -> isLetter;
          case 'c' -> c < ' ' || c == 127;
          case 'd' -> isDigit;
          case 'l' -> isLetter && c >= 'a';
          case 'p' -> c > ' ' && c < 127 && !isLetter && !isDigit;
          case 's' -> isSpace(c);
          case 'u' -> isLetter && c < 'a';
          case 'w' -> isLetter || isDigit;
          case 'x' -> isDigit || (isLetter && (c | ' ') <= 'f');
          case 'z' -> c == 0;
          default -> isComplement != (c == name);
        };
  }

  private char patternAt(int index) {
    return index < patternEnd ? pattern.charAt(index) : '\0';
  }
}
