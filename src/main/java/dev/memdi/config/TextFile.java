package dev.memdi.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads text that a person has saved, perhaps on Windows. It skips a byte order mark, and takes LF,
 * CRLF and CR as line ends. It refuses other encodings than UTF-8, because a guess would damage
 * letters outside ASCII.
 */
public final class TextFile {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final InputStream in;
  private int number;
  private long position;
  private int previous;

  /** Reads lines as they arrive, so the stream may be a pipe. */
  public TextFile(InputStream in) {
    this.in = new BufferedInputStream(in);
  }

  /** The text has another encoding. The message can follow the file's name and a colon. */
  public static final class NotUtf8Exception extends IOException {
    private static final long serialVersionUID = 1L;
    private final boolean isUtf16;

    private NotUtf8Exception(String message, boolean isUtf16) {
      super(message);
      this.isUtf16 = isUtf16;
    }

    /** Whether no line can be read. In other encodings, those in ASCII can. */
    public boolean isUtf16() {
      return isUtf16;
    }
  }

  /** Like {@link #decode}, with the name of the file in the message. */
  public static String read(Path file) throws IOException {
    try {
      return decode(Files.readAllBytes(file));
    } catch (NotUtf8Exception e) {
      throw new NotUtf8Exception(file + ": " + e.getMessage(), e.isUtf16);
    }
  }

  /** Returns the text without a byte order mark. CRLF stays, and a lone CR becomes LF. */
  public static String decode(byte[] bytes) throws IOException {
    TextFile lines = new TextFile(new ByteArrayInputStream(bytes));
    while (lines.nextLine().isPresent()) {
      // each line is checked
    }
    return withoutMark(new String(bytes, UTF_8)).replaceAll("\r(?!\n)", "\n");
  }

  /**
   * Like {@link #decode}, but refuses only UTF-16. Other invalid bytes become U+FFFD. This is for
   * files whose comments may have any encoding.
   */
  public static String decodeLeniently(byte[] bytes) throws IOException {
    try {
      return decode(bytes);
    } catch (NotUtf8Exception e) {
      if (e.isUtf16) {
        throw e;
      }
      return decode(new String(bytes, UTF_8).getBytes(UTF_8));
    }
  }

  /** Returns the next line without its end; empty at the end of the text. */
  public Optional<String> nextLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    boolean afterReturn = previous == '\r';
    int next = nextByte();
    if (afterReturn && next == '\n') {
      next = nextByte();
    }
    if (next < 0) {
      return Optional.empty();
    }
    number++;
    for (; next >= 0 && next != '\n' && next != '\r'; next = nextByte()) {
      line.write(next);
    }
    try { // files that were joined have a mark in front of later lines too
      return Optional.of(
          withoutMark(UTF_8.newDecoder().decode(ByteBuffer.wrap(line.toByteArray())).toString()));
    } catch (CharacterCodingException e) {
      throw new NotUtf8Exception(
          "line %d is not valid UTF-8; save the file as UTF-8".formatted(number), false);
    }
  }

  /** The number of the line that was read last. The first one is 1. */
  public int lineNumber() {
    return number;
  }

  private int nextByte() throws IOException {
    int next = in.read();
    if (next >= 0 && ++position == 2 && beginUtf16(previous, next)) {
      throw new NotUtf8Exception("is in UTF-16; save it as UTF-8", true);
    }
    previous = next;
    return next;
  }

  /** UTF-16 starts with a byte order mark. Without it, every other byte of ASCII text is 0. */
  private static boolean beginUtf16(int first, int second) {
    int both = first << 8 | second;
    return both == 0xFEFF || both == 0xFFFE || (first == 0) != (second == 0);
  }

  private static String withoutMark(String text) {
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }
}
