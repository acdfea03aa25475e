package dev.memdi.command.scan;

import dev.memdi.api.Bytes;

/**
 * A glob pattern of Redis, for bytes: {@code *} any, {@code ?} one, {@code [a-c]}, {@code [^a-c]},
 * and a backslash to escape a character. Matching takes at most the time of the product of both
 * lengths.
 */
public final class Glob {
  private final byte[] pattern;

  private Glob(byte[] pattern) {
    this.pattern = pattern;
  }

  public static Glob of(Bytes pattern) {
    return new Glob(pattern.array());
  }

  /** The prefix that every match has. */
  public Bytes prefix() {
    int end = 0;
    while (end < pattern.length && "*?[\\".indexOf((char) (pattern[end] & 0xFF)) < 0) {
      end++;
    }
    return Bytes.copyOf(pattern, 0, end);
  }

  /**
   * About the maximum number of comparisons that {@link #matches} needs. A star at the end repeats
   * nothing.
   */
  public long work(Bytes text) {
    int star = 0;
    while (star < pattern.length && pattern[star] != '*') {
      star++;
    }
    return (long) pattern.length + (long) text.length() * Math.max(1, pattern.length - star);
  }

  boolean matchesAll() {
    return pattern.length == 1 && pattern[0] == '*';
  }

  public boolean matches(Bytes name) {
    byte[] text = name.array();
    int at = 0;
    int in = 0;
    int star = -1; // position after the last star, and where its match in the text ends
    int tried = 0;
    while (in < text.length) {
      if (at < pattern.length && pattern[at] == '*') {
        if (++at == pattern.length) {
          return true;
        }
        star = at;
        in = tried = candidate(star, text, in);
        continue;
      }
      int next = at < pattern.length ? one(at, text[in]) : -1;
      if (next >= 0) {
        at = next;
        in++;
      } else if (star >= 0) {
        at = star;
        in = tried = candidate(star, text, tried + 1);
      } else {
        return false;
      }
    }
    while (at < pattern.length && pattern[at] == '*') {
      at++;
    }
    return at == pattern.length;
  }

  /** Skips the bytes of the text that differ from a plain character of the pattern. */
  private int candidate(int at, byte[] text, int from) {
    byte wanted = pattern[at];
    int in = from;
    if (wanted != '*' && wanted != '?' && wanted != '[' && wanted != '\\') {
      while (in < text.length && text[in] != wanted) {
        in++;
      }
    }
    return in;
  }

  /**
   * The position in the pattern after the element that matches {@code b}; -1 if it does not match.
   */
  private int one(int at, byte b) {
    return switch (pattern[at]) {
      case '?' -> at + 1;
      case '[' -> among(at + 1, b);
      case '\\' -> {
        int literal = at + 1 < pattern.length ? at + 1 : at;
        yield pattern[literal] == b ? literal + 1 : -1;
      }
      default -> pattern[at] == b ? at + 1 : -1;
    };
  }

  private int among(int from, byte b) {
    int at = from;
    boolean not = at < pattern.length && pattern[at] == '^';
    at += not ? 1 : 0;
    boolean found = false;
    while (at < pattern.length && pattern[at] != ']') {
      if (pattern[at] == '\\' && at + 1 < pattern.length) {
        at++;
        found |= pattern[at] == b;
      } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
        int low = Math.min(pattern[at] & 0xFF, pattern[at + 2] & 0xFF);
        int high = Math.max(pattern[at] & 0xFF, pattern[at + 2] & 0xFF);
        found |= (b & 0xFF) >= low && (b & 0xFF) <= high;
        at += 2;
      } else {
        found |= pattern[at] == b;
      }
      at++;
    }
    return found == not ? -1 : Math.min(at + 1, pattern.length);
  }
}
