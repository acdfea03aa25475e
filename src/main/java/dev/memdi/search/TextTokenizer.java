package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Splits a text into words in lower case, by Redis' rules. Each ASCII character other than a
 * letter, a digit or an underscore separates words, unless a backslash precedes it.
 */
public final class TextTokenizer {
  private static final String ENGLISH =
      "a an and are as at be but by for if in into is it no not of on or such that the their then"
          + " there these they this to was will with";

  static final SortedSet<Bytes> STOP_WORDS =
      Collections.unmodifiableSortedSet(new TreeSet<>(words(Bytes.utf8(ENGLISH), Set.of())));

  /** Decoding needs many times the memory of a text. */
  private static final int MAX_DECODED_BYTES = 64 << 10;

  private final byte[] text;
  private final Set<Bytes> stopWords;
  private int at;

  public TextTokenizer(Bytes text, Set<Bytes> stopWords) {
    this.text = text.array();
    this.stopWords = stopWords;
  }

  /** The next word that is no stop word; null at the end. */
  public @Nullable Bytes next() {
    while (at < text.length) {
      int start = at;
      int end = endOfWord(text, start);
      at = end + 1;
      if (end > start) {
        Bytes word = lowerCase(unescape(text, start, end));
        if (!stopWords.contains(word)) {
          return word;
        }
      }
    }
    return null;
  }

  /** All words at once, which take many times the memory of the text. */
  public static List<Bytes> words(Bytes text, Set<Bytes> stopWords) {
    TextTokenizer tokenizer = new TextTokenizer(text, stopWords);
    List<Bytes> words = new ArrayList<>();
    for (Bytes word = tokenizer.next(); word != null; word = tokenizer.next()) {
      words.add(word);
    }
    return words;
  }

  /** Whether a word starts or continues at an offset, which may be beyond the end. */
  public static boolean isWordAt(byte[] text, int at) {
    int letter = at < text.length ? text[at] : ' ';
    return letter < 0
        || letter == '_'
        || Character.isLetterOrDigit(letter)
        || (letter == '\\' && at + 1 < text.length);
  }

  public static int endOfWord(byte[] text, int from) {
    int at = from;
    while (isWordAt(text, at)) {
      at += text[at] == '\\' ? 2 : 1;
    }
    return at;
  }

  public static boolean isSpace(int letter) {
    return letter == ' ' || (letter >= '\t' && letter <= '\r');
  }

  /** Copies a range without the backslashes that escape another byte. */
  public static Bytes unescape(byte[] text, int from, int to) {
    byte[] plain = new byte[to - from];
    int length = 0;
    int at = from;
    while (at < to) {
      at += text[at] == '\\' && at + 1 < to ? 1 : 0;
      plain[length++] = text[at++];
    }
    return length == plain.length ? Bytes.wrap(plain) : Bytes.copyOf(plain, 0, length);
  }

  /** Converts all letters of a text in UTF-8, and only the ASCII letters of other bytes. */
  public static Bytes lowerCase(Bytes text) {
    if (text.length() > MAX_DECODED_BYTES) {
      int half = text.length() / 2;
      for (int i = 0; i < 3 && (text.at(half) & 0xc0) == 0x80; i++) {
        half++; // not within a character
      }
      return lowerCase(Bytes.copyOf(text.array(), 0, half))
          .concat(lowerCase(Bytes.copyOf(text.array(), half, text.length())));
    }
    byte[] lower = null;
    boolean isAscii = true;
    for (int i = 0; i < text.length(); i++) {
      byte letter = text.at(i);
      isAscii &= letter >= 0;
      if (letter >= 'A' && letter <= 'Z') {
        lower = lower == null ? text.array().clone() : lower;
        lower[i] = (byte) (letter - 'A' + 'a');
      }
    }
    if (isAscii || !Bytes.utf8(text.utf8()).equals(text)) {
      return lower == null ? text : Bytes.wrap(lower);
    }
    // String.toLowerCase depends on a letter's place, so a prefix could differ from its word.
    StringBuilder letters = new StringBuilder();
    text.utf8().codePoints().map(Character::toLowerCase).forEach(letters::appendCodePoint);
    return Bytes.utf8(letters.toString());
  }
}
