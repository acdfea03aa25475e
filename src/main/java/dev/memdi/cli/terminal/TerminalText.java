package dev.memdi.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stored bytes as text that can't control a terminal. Such text stands in {@code $'…'}, which both
 * {@code CommandWords} and a shell read back as the same bytes.
 *
 * <p>In a string, a byte that is not UTF-8 is a lone surrogate from U+DC80 to U+DCFF, as with
 * Python's {@code surrogateescape}. So each key has a string.
 */
public final class TerminalText {
  private static final int RAW_BYTES = 0xDC00;

  /** C0 and C1 controls, line separators, marks that reorder text, and bytes that are no text. */
  private static final String UNSAFE =
      "[\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cs}\\u061C\\u200E\\u200F\\u202A-\\u202E\\u2066-\\u2069]";

  private static final Pattern IN_A_LINE = Pattern.compile(UNSAFE);
  private static final Pattern IN_LINES = Pattern.compile("(?!\\t|\\r?\\n)" + UNSAFE);

  private TerminalText() {}

  public static String decode(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, text, true).isError()) {
      text.put((char) ofByte(in.get() & 0xFF));
    }
    return text.flip().toString();
  }

  /** The inverse of {@link #decode}. */
  public static byte[] encode(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    text.codePoints()
        .forEach(letter -> {
          if (letter < 0x80 || isRawByte(letter)) {
            bytes.write(letter & 0xFF);
          } else {
            bytes.writeBytes(Character.toString(letter).getBytes(UTF_8));
          }
        });
    return bytes.toByteArray();
  }

  /** The letter that stands for a single byte. */
  public static int ofByte(int unsigned) {
    return unsigned < 0x80 ? unsigned : RAW_BYTES + unsigned;
  }

  private static boolean isRawByte(int letter) {
    return letter >= RAW_BYTES + 0x80 && letter <= RAW_BYTES + 0xFF;
  }

  /** Whether all of it was UTF-8. */
  public static boolean isText(String text) {
    return text.codePoints().noneMatch(TerminalText::isRawByte);
  }

  /** Returns the text in one line: as it is if that is safe, and else quoted. */
  public static String line(String text) {
    return IN_A_LINE.matcher(text).find() ? quoted(text) : text;
  }

  /** Like {@link #line}, but line breaks and tabs count as safe. */
  public static String lines(String text) {
    return IN_LINES.matcher(text).find() ? quoted(text) : text;
  }

  /** Returns the text as one word of a command. */
  public static String word(String text) {
    // in other quotes, a backslash at the end could hide the closing one
    if (IN_A_LINE.matcher(text).find() || text.contains("'") || text.endsWith("\\")) {
      return quoted(text);
    }
    boolean splits = text.chars().anyMatch(each -> Character.isWhitespace(each) || each == '"');
    return text.isEmpty() || splits || text.contains("\\\\") ? "'" + text + "'" : text;
  }

  /** Replaces each unsafe letter by a question mark, so that the text keeps its width. */
  public static String masked(String text) {
    return IN_A_LINE.matcher(text).replaceAll("?");
  }

  private static String quoted(String text) {
    String plain = text.replace("\\", "\\\\").replace("'", "\\'");
    return "$'"
        + IN_A_LINE
            .matcher(plain)
            .replaceAll(found -> Matcher.quoteReplacement(escape(found.group().charAt(0))))
        + "'";
  }

  private static String escape(char letter) {
    return switch (letter) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default ->
          letter < 0x80 || isRawByte(letter)
              ? "\\x%02x".formatted(letter & 0xFF)
              : "\\u%04x".formatted((int) letter);
    };
  }

  /**
   * Returns a writer that escapes all but line breaks and tabs. Its escapes are those of JSON, so a
   * JSON document keeps its meaning.
   */
  public static PrintWriter guarded(PrintWriter out) {
    return new PrintWriter(
        new FilterWriter(out) {
          @Override
          public void write(String text, int start, int length) throws IOException {
            out.write(
                IN_LINES
                    .matcher(text.substring(start, start + length))
                    .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0))));
          }

          @Override
          public void write(char[] text, int start, int length) throws IOException {
            write(new String(text, start, length), 0, length);
          }

          @Override
          public void write(int letter) throws IOException {
            write(Character.toString(letter), 0, 1);
          }
        },
        true);
  }
}
