package dev.memdi.command.hyperloglog;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A HyperLogLog of 16,384 registers, stored as a string in Redis' format.
 *
 * <p>The header has {@code HYLL}, the encoding, three unused bytes and a cached count of eight
 * bytes, little-endian and negative if outdated. The dense encoding packs six bits for each
 * register, lowest bits first. The sparse one has runs of equal registers, with lengths and values
 * that count from 1: {@code 00llllll} and {@code 01llllll llllllll} for zeros, {@code 1vvvvvll} for
 * other values.
 */
public final class HyperLogLog {
  private static final int INDEX_BITS = 14;
  private static final int REGISTERS = 1 << INDEX_BITS;
  private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
  private static final int WIDTH = 6;
  private static final int MASK = (1 << WIDTH) - 1;

  private static final Bytes MAGIC = Bytes.utf8("HYLL");
  private static final int ENCODING_AT = 4;
  private static final int COUNT_AT = 8;
  private static final int HEADER = 16;
  private static final byte DENSE = 0;
  private static final byte SPARSE = 1;
  static final int DENSE_BYTES = HEADER + REGISTERS * WIDTH / Byte.SIZE;

  /** The default of Redis' {@code hll-sparse-max-bytes}. */
  private static final int MAX_SPARSE_BYTES = 3000;

  private static final int MAX_SPARSE_VALUE = 32;
  private static final int MAX_SHORT_ZEROS = 64;
  private static final int MAX_VALUES = 4;

  private static final Bytes EMPTY = empty();

  /** Always in the dense encoding, with a spare byte so that each register lies in a short. */
  private final ByteBuffer data =
      ByteBuffer.allocate(DENSE_BYTES + 1).order(ByteOrder.LITTLE_ENDIAN);

  private boolean sparse;

  /** Reads a value; null is an empty one. Throws Redis' error if it is no HyperLogLog. */
  HyperLogLog(@Nullable Bytes stored) {
    Bytes value = stored == null ? EMPTY : stored;
    boolean hasHeader = value.length() >= HEADER && value.startsWith(MAGIC);
    sparse = hasHeader && value.at(ENCODING_AT) == SPARSE;
    boolean dense = hasHeader && value.at(ENCODING_AT) == DENSE && value.length() == DENSE_BYTES;
    if (!sparse && !dense) {
      throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
    }
    data.put(0, value.array(), 0, sparse ? HEADER : DENSE_BYTES);
    if (sparse) {
      expand(ByteBuffer.wrap(value.array()).position(HEADER));
    }
  }

  /** Equal HyperLogLogs may differ in their encoding and cached count. Other text is unchanged. */
  public static Bytes canonical(Bytes text) {
    try {
      return text.startsWith(MAGIC)
          ? Bytes.wrap(new HyperLogLog(text).data.put(0, EMPTY.array(), 0, HEADER).array())
          : text;
    } catch (CommandException _) {
      return text;
    }
  }

  private static Bytes empty() {
    ByteBuffer value = ByteBuffer.allocate(HEADER + 2).put(MAGIC.array()).put(SPARSE);
    putRun(value.position(HEADER), 0, REGISTERS);
    return Bytes.wrap(value.array());
  }

  private void expand(ByteBuffer runs) {
    int next = 0;
    while (runs.hasRemaining()) {
      int code = runs.get() & 0xFF;
      int value = code < 0x80 ? 0 : ((code >> 2) & 0x1F) + 1;
      int length = (code < 0x80 ? code & 0x3F : code & 3) + 1;
      if (code >> 6 == 1) {
        length = runs.hasRemaining() ? ((code & 0x3F) << 8) + (runs.get() & 0xFF) + 1 : -1;
      }
      if (length < 0 || length > REGISTERS - next) {
        throw corrupt();
      }
      for (int i = 0; value > 0 && i < length; i++) {
        set(next + i, value);
      }
      next += length;
    }
    if (next < REGISTERS) {
      throw corrupt();
    }
  }

  private static CommandException corrupt() {
    return new CommandException("INVALIDOBJ Corrupted HLL object detected");
  }

  /** Returns whether a register has changed. */
  boolean add(Bytes element) {
    long hash = murmur(element.array());
    int rank = Math.min(RANK_BITS, Long.numberOfTrailingZeros(hash >>> INDEX_BITS)) + 1;
    return raise((int) hash & (REGISTERS - 1), rank);
  }

  void merge(HyperLogLog other) {
    sparse &= other.sparse;
    for (int register = 0; register < REGISTERS; register++) {
      raise(register, other.get(register));
    }
  }

  private boolean raise(int register, int value) {
    boolean raises = value > get(register);
    if (raises) {
      set(register, value);
      sparse &= value <= MAX_SPARSE_VALUE;
    }
    return raises;
  }

  private int get(int register) {
    int bit = register * WIDTH;
    return (data.getShort(HEADER + bit / Byte.SIZE) >> (bit % Byte.SIZE)) & MASK;
  }

  private void set(int register, int value) {
    int bit = register * WIDTH;
    int at = HEADER + bit / Byte.SIZE;
    data.putShort(at, (short) (data.getShort(at) ^ ((get(register) ^ value) << (bit % Byte.SIZE))));
  }

  /** The value to store, with its cached count marked as outdated. A dense one stays dense. */
  Bytes encode() {
    data.putLong(COUNT_AT, data.getLong(COUNT_AT) | Long.MIN_VALUE);
    if (sparse) {
      ByteBuffer runs = ByteBuffer.allocate(MAX_SPARSE_BYTES + 2).put(data.array(), 0, HEADER);
      for (int next = 0; next < REGISTERS && runs.position() <= MAX_SPARSE_BYTES; ) {
        int start = next++;
        int value = get(start);
        int end = value == 0 ? REGISTERS : Math.min(REGISTERS, start + MAX_VALUES);
        while (next < end && get(next) == value) {
          next++;
        }
        putRun(runs, value, next - start);
      }
      if (runs.position() <= MAX_SPARSE_BYTES) {
        return Bytes.wrap(Arrays.copyOf(runs.array(), runs.position()));
      }
    }
    return Bytes.wrap(Arrays.copyOf(data.put(ENCODING_AT, DENSE).array(), DENSE_BYTES));
  }

  private static void putRun(ByteBuffer runs, int value, int length) {
    if (value > 0) {
      runs.put((byte) (0x80 | ((value - 1) << 2) | (length - 1)));
    } else if (length > MAX_SHORT_ZEROS) {
      runs.putShort((short) (0x4000 | (length - 1)));
    } else {
      runs.put((byte) (length - 1));
    }
  }

  /**
   * The improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog
   * sketches" (2017). It never relies on the cached count.
   */
  long count() {
    int[] histogram = new int[MASK + 1];
    for (int register = 0; register < REGISTERS; register++) {
      histogram[get(register)]++;
    }
    double m = REGISTERS;
    double sum = m * tau(1 - histogram[RANK_BITS + 1] / m);
    for (int rank = RANK_BITS; rank > 0; rank--) {
      sum = (sum + histogram[rank]) / 2;
    }
    sum += m * sigma(histogram[0] / m);
    return Math.round(0.5 / StrictMath.log(2) * m * m / sum);
  }

  /** The correction for empty registers: x plus the sum of x^(2^k) 2^(k-1) over k from 1. */
  private static double sigma(double x) {
    double sum = x == 1 ? Double.POSITIVE_INFINITY : x;
    double power = x * x;
    for (double weight = 1; sum + power * weight != sum; weight *= 2) {
      sum += power * weight;
      power *= power;
    }
    return sum;
  }

  /** The correction for full registers: a third of 1 - x - the sum of (1 - x^(2^-k))^2 2^-k. */
  private static double tau(double x) {
    double sum = 1 - x;
    double root = x;
    for (int k = 1; k <= Long.SIZE; k++) {
      root = Math.sqrt(root);
      sum -= Math.scalb((1 - root) * (1 - root), -k);
    }
    return x == 0 ? 0 : sum / 3;
  }

  /** Austin Appleby's MurmurHash64A, with the seed that Redis uses. */
  private static long murmur(byte[] bytes) {
    long factor = 0xC6A4A7935BD1E995L;
    long hash = 0xADC83B19L ^ (bytes.length * factor);
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    while (in.remaining() >= Long.BYTES) {
      hash = (hash ^ (fold(in.getLong() * factor) * factor)) * factor;
    }
    if (in.hasRemaining()) {
      for (int shift = 0; in.hasRemaining(); shift += Byte.SIZE) {
        hash ^= (in.get() & 0xFFL) << shift;
      }
      hash *= factor;
    }
    return fold(fold(hash) * factor);
  }

  private static long fold(long bits) {
    return bits ^ (bits >>> 47);
  }
}
