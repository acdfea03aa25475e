package dev.memdi.command.bitmap;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.Numbers;
import dev.memdi.command.StringView;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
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

  static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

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

  /** At most 64 bits, with a copy of their bytes. They are valid until others are set. */
  final class Bits {
    private final int first; // the offset of the bytes
    private final int from;
    private final int to;
    private final byte[] bytes;

    private Bits(long offset, int width) {
      first = index(offset);
      from = (int) (offset % Byte.SIZE);
      to = from + width;
      bytes = read(offset, offset + width);
      for (int i = 0; i < bytes.length && !edits.isEmpty(); i++) {
        bytes[i] = edits.getOrDefault(first + i, bytes[i]);
      }
    }

    /** They are the low bits of the result. */
    long get() {
      long value = 0;
      for (int at = from; at < to; at++) {
        value = (value << 1) | bit(bytes, at);
      }
      return value;
    }

    /** Writes the low bits of a number. The bitmap must be long enough. */
    void set(long value) {
      for (int at = from; at < to; at++) {
        if (bit(bytes, at) != ((value >>> (to - 1 - at)) & 1)) {
          bytes[index(at)] ^= (byte) (0x80 >>> (at % Byte.SIZE));
          edits.put(first + index(at), bytes[index(at)]);
        }
      }
    }
  }

  Bits bits(long offset, int width) {
    return new Bits(offset, width);
  }

  /** Writes the string if it has changed. Adjacent bytes share a patch. */
  void save() {
    List<StringView.Patch> patches = new ArrayList<>(1);
    while (!edits.isEmpty()) {
      int from = edits.firstKey();
      int to = from + 1;
      while (edits.containsKey(to)) {
        to++;
      }
      byte[] bytes = new byte[to - from];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = edits.pollFirstEntry().getValue();
      }
      patches.add(new StringView.Patch(from, Bytes.wrap(bytes)));
    }
    if (length > stored || !patches.isEmpty()) {
      keys.editString(key, length, patches, Cause.SETBIT);
    }
  }

  /** The number of stored ones from {@code from} on and before {@code to}. */
  long count(long from, long to) {
    long[] ones = {0};
    for (long next = from; string != null && next < to; next += (long) Byte.SIZE * MAX_READ) {
      long start = next;
      long end = Math.min(to, start + (long) Byte.SIZE * MAX_READ);
      StringView.Visitor counter =
          (offset, array, at, count) -> {
            long shift = (long) Byte.SIZE * (at - offset);
            long first = Math.max(start + shift, (long) Byte.SIZE * at);
            ones[0] += ones(array, first, Math.min(end + shift, (long) Byte.SIZE * (at + count)));
          };
      string.visit(index(start), index(end - 1) + 1, counter);
    }
    return ones[0];
  }

  private static int ones(byte[] bytes, long from, long to) {
    int first = index(from);
    int last = index(to - 1);
    int words = (last + 1 - first) / Long.BYTES;
    int ones = 0;
    for (int i = 0; i < words; i++) {
      ones += Long.bitCount((long) WORD.get(bytes, first + i * Long.BYTES));
    }
    for (int i = first + words * Long.BYTES; i <= last; i++) {
      ones += Integer.bitCount(bytes[i] & 0xFF);
    }
    int before = (bytes[first] & 0xFF) >>> (Byte.SIZE - (int) (from % Byte.SIZE));
    int behind = bytes[last] & (0x7F >>> (int) ((to - 1) % Byte.SIZE));
    return ones - Integer.bitCount(before) - Integer.bitCount(behind);
  }

  /** The first offset in a range that has that stored bit; -1 if there is none. */
  long find(long bit, long from, long to) {
    int step = FIRST_READ;
    for (long start = from, end; start < to; start = end) {
      end = Math.min(to, start + (long) Byte.SIZE * step);
      step = Math.min(2 * step, MAX_READ);
      byte[] bytes = read(start, end);
      long first = start % Byte.SIZE;
      long last = first + end - start;
      for (long at = first; at < last; at++) {
        if (at % Byte.SIZE == 0 && bytes[index(at)] == bit - 1) { // skips all equal bytes
          int next = index(at) + 1;
          int same = Arrays.mismatch(bytes, next - 1, bytes.length - 1, bytes, next, bytes.length);
          at = (long) Byte.SIZE * (same < 0 ? bytes.length : next + same) - 1;
        } else if (bit(bytes, at) == bit) {
          return start + at - first;
        }
      }
    }
    return -1;
  }

  /** The stored bytes that have the bits from {@code from} on and before {@code to}. */
  private byte[] read(long from, long to) {
    int end = index(to - 1) + 1;
    return string == null ? new byte[end - index(from)] : string.read(index(from), end);
  }

  private static long bit(byte[] bytes, long at) {
    return (bytes[index(at)] >> (Byte.SIZE - 1 - (int) (at % Byte.SIZE))) & 1;
  }

  private static int index(long offset) {
    return (int) (offset / Byte.SIZE);
  }
}
