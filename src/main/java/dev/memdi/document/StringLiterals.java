package dev.memdi.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/** Scans, quotes and decodes the strings of compact JSON. Scans test eight bytes at once. */
public final class StringLiterals {
  /** The letters after a backslash that stand for {@link #ESCAPED}. */
  static final String ESCAPES = "\"\\bfnrt";

  private static final String ESCAPED = "\"\\\b\f\n\r\t";
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private StringLiterals() {}

  /**
   * The offset of the quote that closes a string, from an offset within it. Without such a quote it
   * is the array's length, or one more if the array ends with the backslash of an escape.
   */
  public static int closingQuote(byte[] text, int from) {
    int at = from;
    while (at < text.length) {
      if (at <= text.length - Long.BYTES) {
        long found = quotesAndBackslashes((long) WORD.get(text, at));
        if (found == 0) {
          at += Long.BYTES;
          continue;
        }
        at += Long.numberOfTrailingZeros(found) >>> 3;
      }
      if (text[at] == '"') {
        break;
      }
      at += text[at] == '\\' ? 2 : 1;
    }
    return at;
  }

  /** The offset of the next quote, backslash, control character or byte outside ASCII. */
  static int endOfPlainAscii(byte[] text, int from) {
    int at = from;
    for (; at <= text.length - Long.BYTES; at += Long.BYTES) {
      long word = (long) WORD.get(text, at);
      long found = quotesAndBackslashes(word) | ((word | (word - ' ' * ONES)) & HIGH_BITS);
      if (found != 0) {
        return at + (Long.numberOfTrailingZeros(found) >>> 3);
      }
    }
    while (at < text.length && text[at] >= ' ' && text[at] != '"' && text[at] != '\\') {
      at++;
    }
    return at;
  }

  private static long quotesAndBackslashes(long word) {
    return mark(word, '"') | mark(word, '\\');
  }

  /** Sets the high bit of the lowest byte with that letter. Marks above that byte may be wrong. */
  private static long mark(long word, char letter) {
    return ((word ^ (letter * ONES)) - ONES) & ~word & HIGH_BITS;
  }

  /** The bytes by which escapes lengthen a text. Each counts at the byte after its backslash. */
  public static int escapeBytes(byte[] text, int from, int to, boolean followsBackslash) {
    int count = 0;
    boolean isEscaped = followsBackslash;
    int at = from;
    while (at < to) {
      if (isEscaped) {
        count += text[at++] == 'u' ? 5 : 1;
        isEscaped = false;
      } else if (at <= to - Long.BYTES && mark((long) WORD.get(text, at), '\\') == 0) {
        at += Long.BYTES;
      } else {
        isEscaped = text[at++] == '\\';
      }
    }
    return count;
  }

  /** Hashes a name with its quotes. Stored documents contain bits of the result. */
  public static long hash(byte[] text, int from, int to) {
    long hash = 0;
    int at = from;
    for (; at <= to - Long.BYTES; at += Long.BYTES) {
      hash = mix(hash ^ (long) WORD.get(text, at));
    }
    long rest = 0;
    for (; at < to; at++) {
      rest = (rest << 8) | (text[at] & 0xFF);
    }
    return mix(hash ^ rest);
  }

  private static long mix(long bits) {
    long mixed = (bits ^ (bits >>> 32)) * GOLDEN_RATIO;
    mixed = (mixed ^ (mixed >>> 29)) * GOLDEN_RATIO;
    return mixed ^ (mixed >>> 32);
  }

  /** The compact literal for a string in UTF-8. */
  public static Bytes quote(Bytes string) {
    ByteWriter out = new ByteWriter(string.length() + 2);
    out.putByte('"');
    for (byte each : string.array()) {
      escape(each, out);
    }
    out.putByte('"');
    return out.toBytes();
  }

  /** Writes one byte of a string, with an escape if JSON requires one. */
  static void escape(byte letter, ByteWriter out) {
    int known = ESCAPED.indexOf(letter);
    if (known >= 0) {
      out.putByte('\\');
      out.putByte(ESCAPES.charAt(known));
    } else if (letter >= 0 && letter < ' ') {
      byte[] escape = Bytes.utf8("\\u00" + HexFormat.of().toHexDigits(letter)).array();
      out.putRaw(escape, 0, escape.length);
    } else {
      out.putByte(letter);
    }
  }

  /** Decodes a compact literal, in which only control characters have hexadecimal escapes. */
  static Bytes decode(Bytes literal) {
    byte[] in = literal.array();
    byte[] out = new byte[in.length - 2];
    int length = 0;
    int at = 1;
    while (at < in.length - 1) {
      if (in[at] != '\\') {
        out[length++] = in[at++];
      } else if (in[at + 1] == 'u') {
        out[length++] = (byte) (16 * (in[at + 4] - '0') + HexFormat.fromHexDigit(in[at + 5]));
        at += 6;
      } else {
        out[length++] = (byte) ESCAPED.charAt(ESCAPES.indexOf(in[at + 1]));
        at += 2;
      }
    }
    return length == out.length ? Bytes.wrap(out) : Bytes.copyOf(out, 0, length);
  }
}
