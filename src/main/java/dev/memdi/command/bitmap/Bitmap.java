package dev.memdi.command.bitmap;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.Numbers;
import dev.memdi.command.StringView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A string as bits. Bit 0 is the highest of the first byte, and zeros follow the end. */
final class Bitmap {
  /** Redis has no offset beyond a string of 512 MiB. */
  private static final long OFFSETS = 1L << 32;

  /** A scan reads this many bytes first, and then twice as many each time. */
  private static final int FIRST_READ = 512;

  private static final int MAX_READ = 64 << 10;

  private final Keys keys;
  private final Key key;
  private final @Nullable StringView string;
  private final int stored; // the length of that string
  private final NavigableMap<Integer, Byte> edits = new TreeMap<>(); // not saved yet
  private int length;

  Bitmap(Keys keys, Key key) {
    this.keys = keys;
    this.key = key;
    this.string = keys.stringView(key);
    this.stored = string == null ? 0 : string.length();
    this.length = stored;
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
    return string != null;
  }

  /** The number of bits. */
  long size() {
    return (long) Byte.SIZE * length;
  }

  /** Adds zeros, if there are fewer bits. */
  void growTo(long bits) {
    if (bits > size()) {
      long bytes = Math.ceilDiv(bits, Byte.SIZE);
      keys.checkLength(key, bytes);
      length = (int) bytes;
    }
  }

  /** The bits from an offset on, as the low bits of a number. */
  long get(long offset, int width) {
    byte[] bytes = read(offset, offset + width);
    long first = offset % Byte.SIZE;
    long value = 0;
    for (long at = first; at < first + width; at++) {
      value = (value << 1) | bit(bytes, at);
    }
    return value;
  }

  /** Writes the low bits of a number. The bitmap must be long enough. */
  void set(long offset, int width, long value) {
    byte[] bytes = read(offset, offset + width);
    for (int i = 0; i < width; i++) {
      long at = offset % Byte.SIZE + i;
      if (bit(bytes, at) != ((value >>> (width - 1 - i)) & 1)) {
        bytes[index(at)] ^= mask(at);
        edits.put(index(offset) + index(at), bytes[index(at)]);
      }
    }
  }

  /** Writes the string if it has changed. */
  void save() {
    List<StringView.Patch> patches = new ArrayList<>();
    for (Integer from = edits.ceilingKey(0); from != null; ) {
      int to = from + 1;
      while (edits.containsKey(to)) {
        to++;
      }
      patches.add(new StringView.Patch(from, Bytes.wrap(edited(new byte[to - from], from))));
      from = edits.ceilingKey(to);
    }
    if (length > stored || !patches.isEmpty()) {
      keys.editString(key, length, patches, Cause.SETBIT);
    }
  }

  /** The number of ones from {@code from} on and before {@code to}. */
  long count(long from, long to) {
    long ones = 0;
    for (long start = from, end; start < to; start = end) {
      end = Math.min(to, start + (long) Byte.SIZE * MAX_READ);
      byte[] bytes = read(start, end);
      ByteBuffer words = ByteBuffer.wrap(bytes);
      long at = start % Byte.SIZE;
      for (long last = at + end - start; at < last; ) {
        boolean whole = startsWord(at, last);
        ones += whole ? Long.bitCount(words.getLong(index(at))) : bit(bytes, at);
        at += whole ? Long.SIZE : 1;
      }
    }
    return ones;
  }

  /** The first offset in a range that has that bit; -1 if there is none. */
  long find(long bit, long from, long to) {
    int step = FIRST_READ;
    for (long start = from, end; start < to; start = end) {
      end = Math.min(to, start + (long) Byte.SIZE * step);
      step = Math.min(2 * step, MAX_READ);
      byte[] bytes = read(start, end);
      ByteBuffer words = ByteBuffer.wrap(bytes);
      long first = start % Byte.SIZE;
      long last = first + end - start;
      long at = first;
      while (at < last && bit(bytes, at) != bit) {
        at += startsWord(at, last) && words.getLong(index(at)) == bit - 1 ? Long.SIZE : 1;
      }
      if (at < last) {
        return start + at - first;
      }
    }
    return -1;
  }

  /** The bytes that have the bits from {@code from} on and before {@code to}. */
  private byte[] read(long from, long to) {
    int first = index(from);
    int count = index(to - 1) + 1 - first;
    if (string == null || first >= stored) {
      return edited(new byte[count], first);
    }
    byte[] bytes = string.read(first, Math.min(first + count, stored));
    return edited(bytes.length == count ? bytes : Arrays.copyOf(bytes, count), first);
  }

  private byte[] edited(byte[] bytes, int first) {
    if (!edits.isEmpty()) {
      edits.subMap(first, first + bytes.length).forEach((at, value) -> bytes[at - first] = value);
    }
    return bytes;
  }

  private static long bit(byte[] bytes, long at) {
    return (bytes[index(at)] & mask(at)) != 0 ? 1 : 0;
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
