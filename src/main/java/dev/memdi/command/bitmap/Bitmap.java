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
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A string as bits. Bit 0 is the highest of the first byte, and zeros follow the end. */
final class Bitmap {
  /** Redis has no offset beyond a string of 512 MiB. */
  private static final long OFFSETS = 1L << 32;

  /** A scan reads this many bytes first, and then twice as many each time. */
  private static final int FIRST_READ = 512;

  private static final int MAX_READ = 64 << 10;

  private static final VarHandle WORD =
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
    private final long offset;
    private final int width;
    private final byte[] bytes;

    private Bits(long offset, int width) {
      this.offset = offset;
      this.width = width;
      int first = index(offset);
      int end = index(offset + width - 1) + 1;
      this.bytes = string == null ? new byte[end - first] : string.read(first, end);
      for (int at = first; at < end && !edits.isEmpty(); at++) {
        bytes[at - first] = edits.getOrDefault(at, bytes[at - first]);
      }
    }

    /** They are the low bits of the result. */
    long get() {
      long value = 0;
      for (int i = 0; i < bytes.length; i++) {
        value |= shifted(bytes[i] & 0xFF, bitsBehind(i));
      }
      return value & (-1L >>> (Long.SIZE - width));
    }

    /** Writes the low bits of a number. The bitmap must be long enough. */
    void set(long value) {
      long flips = (get() ^ value) & (-1L >>> (Long.SIZE - width));
      for (int i = 0; i < bytes.length; i++) {
        byte flipped = (byte) shifted(flips, -bitsBehind(i));
        if (flipped != 0) {
          bytes[i] ^= flipped;
          edits.put(index(offset) + i, bytes[i]);
        }
      }
    }

    /** Negative if that byte has other bits behind these. */
    private int bitsBehind(int index) {
      return (int) (offset % Byte.SIZE) + width - Byte.SIZE * (index + 1);
    }

    private static long shifted(long bits, int left) {
      return left < 0 ? bits >>> -left : bits << left;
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
    for (long start = from, end; start < to; start = end) {
      end = Math.min(to, start + (long) Byte.SIZE * MAX_READ);
      visit(
          start,
          end,
          (_, array, at, count, head, tail) -> {
            ones[0] += ones(array, at, count);
            ones[0] -=
                Integer.bitCount(array[at] & head) + Integer.bitCount(array[at + count - 1] & tail);
            return true;
          });
    }
    return ones[0];
  }

  private static long ones(byte[] array, int at, int count) {
    int ones = 0;
    int words = count / Long.BYTES;
    for (int i = 0; i < words; i++) {
      ones += Long.bitCount((long) WORD.get(array, at + i * Long.BYTES));
    }
    for (int i = words * Long.BYTES; i < count; i++) {
      ones += Integer.bitCount(array[at + i] & 0xFF);
    }
    return ones;
  }

  /** The first offset in a range that has that stored bit; -1 if there is none. */
  long find(long bit, long from, long to) {
    long[] found = {-1};
    int step = FIRST_READ;
    for (long start = from, end; start < to && found[0] < 0; start = end) {
      end = Math.min(to, start + (long) Byte.SIZE * step);
      step = Math.min(2 * step, MAX_READ);
      visit(
          start,
          end,
          (offset, array, at, count, head, tail) -> {
            for (int i = 0; i < count; i++) {
              while (i < count - Long.BYTES && (long) WORD.get(array, at + i) == bit - 1) {
                i += Long.BYTES;
              }
              int outside = (i == 0 ? head : 0) | (i == count - 1 ? tail : 0);
              int hits = (array[at + i] ^ (int) (bit - 1)) & ~outside & 0xFF;
              if (hits != 0) {
                found[0] =
                    (long) Byte.SIZE * (offset + i) + Integer.numberOfLeadingZeros(hits << 24);
                return false;
              }
            }
            return true;
          });
    }
    return found[0];
  }

  /** A {@link StringView.Visitor} with the masks of unwanted bits in the first and last byte. */
  private interface BitVisitor {
    boolean visit(int offset, byte[] array, int at, int count, int head, int tail);
  }

  private void visit(long from, long to, BitVisitor visitor) {
    int first = index(from);
    int end = index(to - 1) + 1;
    int head = (0xFF00 >>> (int) (from % Byte.SIZE)) & 0xFF;
    int tail = 0x7F >>> (int) ((to - 1) % Byte.SIZE);
    Objects.requireNonNull(string)
        .visit(
            first,
            end,
            (offset, array, at, count) ->
                visitor.visit(
                    offset,
                    array,
                    at,
                    count,
                    offset == first ? head : 0,
                    offset + count == end ? tail : 0));
  }

  private static int index(long offset) {
    return (int) (offset / Byte.SIZE);
  }
}
