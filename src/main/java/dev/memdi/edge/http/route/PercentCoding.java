package dev.memdi.edge.http.route;

import static java.util.HexFormat.fromHexDigit;
import static java.util.HexFormat.isHexDigit;

import dev.memdi.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Percent-encoding for bytes instead of text, so that a key that is not UTF-8 has a path too.
 * Pekko's decoder would turn such bytes into replacement characters.
 */
public final class PercentCoding {
  private static final String UNRESERVED = "-._~";
  private static final char[] HEX = "0123456789ABCDEF".toCharArray();

  private PercentCoding() {}

  /** Decodes a path segment; empty if an escape is invalid. */
  static Optional<Bytes> decodeSegment(String text) {
    return decode(text, false);
  }

  /** Decodes a name or value of a query or a form, where {@code +} is a space. */
  static Optional<Bytes> decodeForm(String text) {
    return decode(text, true);
  }

  /** Decodes a part of a form's body, in which bytes that are not ASCII stand for themselves. */
  public static Optional<Bytes> decodeForm(Bytes form, int from, int to) {
    return decode(form.array(), from, to, true);
  }

  private static Optional<Bytes> decode(String text, boolean plusIsSpace) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0x7e) {
        return Optional.empty(); // only ASCII: the encoding of other characters is unknown
      }
    }
    return decode(text.getBytes(StandardCharsets.ISO_8859_1), 0, text.length(), plusIsSpace);
  }

  private static Optional<Bytes> decode(byte[] text, int from, int to, boolean plusIsSpace) {
    int length = 0;
    for (int i = from; i < to; i += text[i] == '%' ? 3 : 1) {
      length++;
    }
    byte[] bytes = new byte[length];
    for (int i = from, at = 0; i < to; i++, at++) {
      byte c = text[i];
      if (c != '%') {
        bytes[at] = plusIsSpace && c == '+' ? (byte) ' ' : c;
      } else if (i + 2 < to && isHexDigit(text[i + 1] & 0xff) && isHexDigit(text[i + 2] & 0xff)) {
        bytes[at] = (byte) (fromHexDigit(text[i + 1]) << 4 | fromHexDigit(text[i + 2]));
        i += 2;
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(Bytes.wrap(bytes));
  }

  /**
   * Escapes only bytes that are not ASCII, which people type and some clients send unescaped.
   *
   * @param text one byte in each char
   */
  public static String escapeRaw(String text) {
    StringBuilder escaped = new StringBuilder(text.length() + 16);
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        escaped.append(c);
      } else {
        escaped.append('%').append(HEX[c >> 4]).append(HEX[c & 15]);
      }
    }
    return escaped.toString();
  }

  /** Encodes for a path segment or a query. */
  public static String encode(Bytes bytes) {
    StringBuilder text = new StringBuilder(bytes.length() + 16);
    for (byte b : bytes.array()) {
      char c = (char) (b & 0xff);
      if (c < 0x80 && (Character.isLetterOrDigit(c) || UNRESERVED.indexOf(c) >= 0)) {
        text.append(c);
      } else {
        text.append('%').append(HEX[c >> 4]).append(HEX[c & 15]);
      }
    }
    return text.toString();
  }
}
