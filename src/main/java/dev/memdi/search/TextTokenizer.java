package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.nio.charset.StandardCharsets;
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
 *
 * <p>Chinese has no spaces. Each pair of adjacent ideographs is a word there, and so is a lone one.
 * All punctuation separates. Lucene's filter for such pairs needs Lucene's tokenizer, which splits
 * other words differently from Redis.
 */
public final class TextTokenizer {
  private static final String ENGLISH =
      "a an and are as at be but by for if in into is it no not of on or such that the their then"
          + " there these they this to was will with";

  static final SortedSet<Bytes> STOP_WORDS =
      Collections.unmodifiableSortedSet(
          new TreeSet<>(words(Bytes.utf8(ENGLISH), Set.of(), Language.ENGLISH)));

  /** Decoding needs many times the memory of a text. */
  private static final int MAX_DECODED_BYTES = 64 << 10;

  private final byte[] text;
  private final Set<Bytes> stopWords;
  private final boolean isChinese;
  private int at;
  private int start;
  private int end;

  public TextTokenizer(Bytes text, Set<Bytes> stopWords, Language language) {
    this.text = text.array();
    this.isChinese = language == Language.CHINESE;
    this.stopWords = stopWords;
  }

  /** The next word that is no stop word; null at the end. */
  public @Nullable Bytes next() {
    while (at < text.length) {
      start = at;
      if (isChinese) {
        takeChinese();
      } else {
        end = endOfWord(text, start);
        at = end + 1;
      }
      if (end > start) {
        Bytes word = lowerCase(unescape(text, start, end));
        if (!stopWords.contains(word)) {
          return word;
        }
      }
    }
    return null;
  }

  /** The offset of the last word in the text. */
  public int start() {
    return start;
  }

  /** The offset behind the last word. In Chinese, the next word may start before it. */
  public int end() {
    return end;
  }

  private void takeChinese() {
    if (isIdeographAt(text, start)) {
      int second = behind(start);
      end = isIdeographAt(text, second) ? behind(second) : second;
      at = isIdeographAt(text, end) ? second : end;
      return;
    }
    end = start;
    while (isWordAt(text, end) && (text[end] >= 0 || isAlphabetic(letterAt(text, end)))) {
      end = behind(text[end] == '\\' ? end + 1 : end);
    }
    at = end > start ? end : behind(start);
  }

  private static boolean isAlphabetic(int letter) {
    return !Character.isIdeographic(letter)
        && (Character.isLetterOrDigit(letter)
            || Character.getType(letter) == Character.NON_SPACING_MARK);
  }

  public static boolean isIdeographAt(byte[] text, int at) {
    return at < text.length && text[at] < 0 && Character.isIdeographic(letterAt(text, at));
  }

  private static int letterAt(byte[] text, int at) {
    return new String(text, at, Math.min(4, text.length - at), StandardCharsets.UTF_8)
        .codePointAt(0);
  }

  /** The offset of the next character. */
  private int behind(int offset) {
    int next = offset + 1;
    while (next < text.length && (text[next] & 0xc0) == 0x80) {
      next++;
    }
    return next;
  }

  /** All words at once, which take many times the memory of the text. */
  public static List<Bytes> words(Bytes text, Set<Bytes> stopWords, Language language) {
    TextTokenizer tokenizer = new TextTokenizer(text, stopWords, language);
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

  /** Copies a range without the spaces around it. */
  static Bytes trim(Bytes text, int from, int to) {
    while (from < to && isSpace(text.at(from))) {
      from++;
    }
    while (from < to && isSpace(text.at(to - 1))) {
      to--;
    }
    return Bytes.copyOf(text.array(), from, to);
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
