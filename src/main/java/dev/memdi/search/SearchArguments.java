package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Locale;

/** Reads the arguments of a search command in order. Errors name the option {@code what}. */
public final class SearchArguments {
  private final List<Bytes> words;
  private int at;

  public SearchArguments(List<Bytes> words) {
    this.words = words;
  }

  public static SearchException bad(String what, String reason) {
    return new SearchException("Bad arguments for " + what + ": " + reason);
  }

  /** A word in upper case, for a comparison with keywords or for a message. */
  public static String keywordOf(Bytes word) {
    return SearchException.show(word).toUpperCase(Locale.ROOT);
  }

  public boolean hasNext() {
    return at < words.size();
  }

  /** The keyword so many places after the next word; empty beyond the end. */
  public String peek(int ahead) {
    return at + ahead < words.size() ? keywordOf(words.get(at + ahead)) : "";
  }

  public Bytes next(String what) {
    if (!hasNext()) {
      throw bad(what, "Expected an argument, but none provided");
    }
    return words.get(at++);
  }

  public String keyword(String what) {
    return keywordOf(next(what));
  }

  /** Skips the next word if it is this keyword. */
  public boolean accept(String keyword) {
    boolean matches = peek(0).equals(keyword);
    at += matches ? 1 : 0;
    return matches;
  }

  public int integer(String what, int min, int max) {
    double value = SearchNumbers.parse(next(what));
    if (value != Math.rint(value) || value < min || value > max) {
      throw bad(what, "expected an integer from " + min + " to " + max);
    }
    return (int) value;
  }

  /** A finite number that is not negative. */
  public double number(String what) {
    double value = SearchNumbers.parse(next(what));
    if (!Double.isFinite(value) || value < 0) {
      throw bad(what, "expected a number that is not negative");
    }
    return value;
  }

  /** Clients ask for all matches with any large number, so the result saturates. */
  public int count(String what) {
    double value = number(what);
    if (value != Math.rint(value)) {
      throw bad(what, "expected an integer");
    }
    return (int) value;
  }

  /** A count, and then so many words. */
  public List<Bytes> counted(String what) {
    int count = integer(what, 0, Integer.MAX_VALUE);
    if (count > words.size() - at) {
      throw bad(what, "expected " + count + " arguments, but got " + (words.size() - at));
    }
    at += count;
    return List.copyOf(words.subList(at - count, at));
  }
}
