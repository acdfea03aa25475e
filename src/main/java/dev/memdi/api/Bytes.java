package dev.memdi.api;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An immutable string of bytes, ordered as unsigned bytes. For speed, {@link #wrap} and {@link
 * #array} share the array, so callers must not write to it.
 */
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] array;
  private int hash; // 0 until it is first needed; a benign race, as in java.lang.String

  private Bytes(byte[] array) {
    this.array = array;
  }

  /** Shares {@code array}, which must not change afterwards. */
  public static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array);
  }

  public static Bytes copyOf(byte[] array) {
    return wrap(array.clone());
  }

  /** Copies a range, like {@link Arrays#copyOfRange(byte[], int, int)}. */
  public static Bytes copyOf(byte[] array, int from, int to) {
    return wrap(Arrays.copyOfRange(array, from, to));
  }

  /** Copies the remaining bytes of {@code buffer} and moves its position to its limit. */
  public static Bytes copyOf(ByteBuffer buffer) {
    byte[] copy = new byte[buffer.remaining()];
    buffer.get(copy);
    return wrap(copy);
  }

  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  public int length() {
    return array.length;
  }

  public boolean isEmpty() {
    return array.length == 0;
  }

  public byte at(int index) {
    return array[index];
  }

  /** Returns the array itself, not a copy; don't write to it. */
  public byte[] array() {
    return array;
  }

  public boolean startsWith(Bytes prefix) {
    return array.length >= prefix.array.length
        && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
  }

  /** A copy of the bytes from that index on. */
  public Bytes from(int index) {
    return copyOf(array, index, array.length);
  }

  public Bytes concat(Bytes suffix) {
    byte[] joined = Arrays.copyOf(array, array.length + suffix.array.length);
    System.arraycopy(suffix.array, 0, joined, array.length, suffix.array.length);
    return wrap(joined);
  }

  /** Decodes the bytes as UTF-8; invalid ones become replacement characters. */
  public String utf8() {
    return new String(array, StandardCharsets.UTF_8);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(array, other.array);
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Bytes that && Arrays.equals(array, that.array));
  }

  @Override
  public int hashCode() {
    int h = hash;
    if (h == 0) {
      h = Arrays.hashCode(array);
      hash = h;
    }
    return h;
  }

  /** Returns printable UTF-8 unchanged and anything else in hexadecimal; long strings are cut. */
  @Override
  public String toString() {
    int shown = Math.min(array.length, 64);
    String tail = array.length > shown ? "… (" + array.length + " bytes)" : "";
    CharBuffer text = CharBuffer.allocate(shown);
    boolean isText =
        !StandardCharsets.UTF_8
            .newDecoder() // it leaves out a letter that the cut has split
            .decode(ByteBuffer.wrap(array, 0, shown), text, tail.isEmpty())
            .isError();
    return isText && text.flip().codePoints().allMatch(Bytes::isPrintable)
        ? text + tail
        : "0x" + HexFormat.of().formatHex(array, 0, shown) + tail;
  }

  /** Other letters could control a terminal, or forge a line of a log. */
  private static boolean isPrintable(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
