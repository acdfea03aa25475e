package dev.memdi.command.bitmap;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.Numbers;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A copy of a string as bits. Bit 0 is the highest of the first byte, and zeros follow the end. */
final class Bitmap {
  /** Redis has no offset beyond a string of 512 MiB. */
  private static final long OFFSETS = 1L << 32;

  private final Keys keys;
  private final Key key;
  private final boolean exists;
  private byte[] bytes;
  private boolean changed;

  Bitmap(Keys keys, Key key) {
    Bytes value = keys.string(key);
    this.keys = keys;
    this.key = key;
    this.exists = value != null;
    this.bytes = value == null ? new byte[0] : value.array();
  }

  /** Parses an offset that counts units of that many bits. */
  static long offset(Bytes word, int unit) {
    return unit
        * Numbers.integer(word)
            .filter(number -> number >= 0 && number <= (OFFSETS - 1) / unit)
            .orElseThrow(
                () -> new CommandException("ERR bit offset is not an integer or out of range"));
  }

  boolean exists() {
    return exists;
  }

  /** The number of bits. */
  long size() {
    return (long) Byte.SIZE * bytes.length;
  }

  /** Adds zeros, if there are fewer bits. */
  void growTo(long bits) {
    if (bits > size()) {
      long length = Math.ceilDiv(bits, Byte.SIZE);
      keys.checkLength(key, length);
      bytes = Arrays.copyOf(bytes, (int) length);
      changed = true;
    }
  }

  /** The bits from an offset on, as the low bits of a number. */
  long get(long offset, int width) {
    long value = 0;
    for (long at = offset; at < offset + width; at++) {
      value = (value << 1) | (at < size() && (bytes[index(at)] & mask(at)) != 0 ? 1 : 0);
    }
    return value;
  }

  /** Writes the low bits of a number. The bitmap must be long enough. */
  void set(long offset, int width, long value) {
    for (int i = 0; i < width; i++) {
      long at = offset + i;
      if (get(at, 1) != ((value >>> (width - 1 - i)) & 1)) {
        bytes[index(at)] ^= mask(at);
        changed = true;
      }
    }
  }

  /** Writes the string if it has changed. */
  void save() {
    if (changed) {
      keys.setString(key, Bytes.wrap(bytes), true, Cause.SETBIT);
    }
  }

  /** The number of ones from {@code from} on and before {@code to}. */
  long count(long from, long to) {
    long ones = 0;
    long at = from;
    ByteBuffer words = ByteBuffer.wrap(bytes);
    while (at < to) {
      boolean whole = startsWord(at, to);
      ones += whole ? Long.bitCount(words.getLong(index(at))) : get(at, 1);
      at += whole ? Long.SIZE : 1;
    }
    return ones;
  }

  /** The first offset in a range that has that bit; -1 if there is none. */
  long find(long bit, long from, long to) {
    long at = from;
    ByteBuffer words = ByteBuffer.wrap(bytes);
    while (at < to && get(at, 1) != bit) {
      at += startsWord(at, to) && words.getLong(index(at)) == bit - 1 ? Long.SIZE : 1;
    }
    return at < to ? at : -1;
  }

  private static boolean startsWord(long at, long to) {
    return at % Long.SIZE == 0 && to - at >= Long.SIZE;
  }

  private static int index(long offset) {
    return (int) (offset / Byte.SIZE);
  }

  private static byte mask(long offset) {
    return (byte) (0x80 >>> (int) (offset % Byte.SIZE));
  }
}
