package dev.memdi.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.LineNumberReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a user's text as strict UTF-8, and skips a byte order mark. */
@Internal
public final class TextFile {
  /** The bytes are not UTF-8 text. The message names their source, and says what to do. */
  public static final class NotUtf8Exception extends IOException {
    private static final long serialVersionUID = 1L;

    private NotUtf8Exception(Object source) {
      super(source + " is not UTF-8 text: save the file as UTF-8");
    }
  }

  private TextFile() {}

  public static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file), file);
  }

  /** A lone CR becomes LF, because a HOCON comment would otherwise hide the following lines. */
  public static String decode(byte[] bytes, Object source) throws NotUtf8Exception {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      if (text.contains("\0")) { // ASCII text in UTF-16 is valid UTF-8, but for its zeros
        throw new NotUtf8Exception(source);
      }
      return text.replaceFirst("^\uFEFF", "").replaceAll("\r(?!\n)", "\n");
    } catch (CharacterCodingException e) {
      throw new NotUtf8Exception(source);
    }
  }

  /** Decodes standard input line by line, so that an invalid line leaves earlier ones usable. */
  public static final class Lines {
    private final LineNumberReader bytes;

    public Lines(InputStream standardInput) {
      bytes = new LineNumberReader(new InputStreamReader(standardInput, ISO_8859_1));
    }

    /** Returns the next line without its end, or null at the end of the input. */
    public @Nullable String next() throws IOException {
      String line = bytes.readLine();
      return line == null
          ? null
          : decode(line.getBytes(ISO_8859_1), "line " + number() + " of standard input");
    }

    /** The number of the line that was read last. The first one is 1. */
    public int number() {
      return bytes.getLineNumber();
    }
  }
}
