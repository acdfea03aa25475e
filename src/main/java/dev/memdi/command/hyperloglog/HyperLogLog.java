package dev.memdi.command.hyperloglog;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * All 16,384 registers of a HyperLogLog, which is stored as a string in Redis' format.
 *
 * <p>The header has {@code HYLL}, the encoding, three unused bytes and a cached count of eight
 * bytes, little-endian and negative if outdated. The dense encoding packs six bits for each
 * register, lowest bits first. The sparse one has {@link SparseRuns}.
 */
public final class HyperLogLog {
  static final int INDEX_BITS = 14;
  static final int REGISTERS = 1 << INDEX_BITS;
  static final int RANK_BITS = Long.SIZE - INDEX_BITS;
  static final int WIDTH = 6;
  static final int MASK = (1 << WIDTH) - 1;

  static final int HEADER = 16;
  static final int DENSE_BYTES = HEADER + REGISTERS * WIDTH / Byte.SIZE;
  private static final Bytes MAGIC = Bytes.utf8("HYLL");
  private static final int ENCODING_AT = 4;
  private static final byte DENSE = 0;
  private static final byte SPARSE = 1;

  /** One run of zeros. */
  static final Bytes EMPTY =
      Bytes.wrap(HexFormat.of().parseHex("48594c4c" + "01000000" + "0000000000000080" + "7fff"));

  /** Of eight registers, which are {@link #WIDTH} bytes of the dense encoding. */
  private static final long HIGHEST_BITS = 0x8208_2082_0820L;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Always in the dense encoding, with spare bytes so that each register begins a long. */
  private final byte[] data;

  private boolean sparse;

  /** Reads a value. Throws Redis' error if it is no HyperLogLog. */
  HyperLogLog(byte[] value) {
    sparse = !isDense(value, value.length);
    data = Arrays.copyOf(sparse ? Arrays.copyOf(value, HEADER) : value, DENSE_BYTES + Long.BYTES);
    if (sparse) {
      merge(value);
    }
  }

  /** Tells by the start of a value. Throws Redis' error if that is not a HyperLogLog's. */
  static boolean isDense(byte[] start, int length) {
    boolean hasHeader = length >= HEADER && Bytes.wrap(start).startsWith(MAGIC);
    boolean dense = hasHeader && start[ENCODING_AT] == DENSE && length == DENSE_BYTES;
    if (!dense && !(hasHeader && start[ENCODING_AT] == SPARSE)) {
      throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
    }
    return dense;
  }

  /** Marks the cached count, which Redis would trust. */
  static byte[] markOutdated(byte[] header) {
    header[HEADER - 1] |= Byte.MIN_VALUE;
    return header;
  }

  /** Equal HyperLogLogs may differ in their encoding and cached count. Other text is unchanged. */
  public static Bytes canonical(Bytes text) {
    try {
      return text.startsWith(MAGIC)
          ? EMPTY.concat(Bytes.wrap(new HyperLogLog(text.array()).data).from(HEADER))
          : text;
    } catch (CommandException _) {
      return text;
    }
  }

  /** Adds the elements of another value. Throws Redis' error if it is no HyperLogLog. */
  void merge(byte[] value) {
    if (isDense(value, value.length)) {
      sparse = false;
      raiseAll(data, value);
      return;
    }
    for (SparseRuns.Reader runs = new SparseRuns.Reader(value); runs.next(); ) {
      for (int register = runs.start; runs.value > 0 && register < runs.end; register++) {
        raise(register, runs.value);
      }
    }
  }

  /** Compares eight registers at once. Their highest bits stop the borrows of the subtraction. */
  private static void raiseAll(byte[] data, byte[] others) {
    long raised = (long) LONG.get(data, HEADER - WIDTH);
    for (int at = HEADER; at < DENSE_BYTES; at += WIDTH) {
      long earlier = (raised >>> Integer.SIZE) & 0xFFFF; // a store must not overlap the next load
      long own = (long) LONG.get(data, at);
      long other = (long) LONG.get(others, at - Short.BYTES) >>> Short.SIZE;
      long lowBitsSuffice = (own | HIGHEST_BITS) - (other & ~HIGHEST_BITS);
      long stays = (lowBitsSuffice ^ ((own ^ lowBitsSuffice) & (own ^ other))) & HIGHEST_BITS;
      raised = other ^ ((own ^ other) & ((stays << 1) - (stays >>> (WIDTH - 1))));
      LONG.set(data, at - Short.BYTES, (raised << Short.SIZE) | earlier);
    }
  }

  /** Returns whether the register has changed. */
  boolean raise(int register, int value) {
    return raise(data, 0, register, value);
  }

  /** The same for the bytes of a dense value from that offset on. */
  static boolean raise(byte[] part, int offset, int register, int value) {
    int at = byteOf(register) - offset;
    int shift = register * WIDTH % Byte.SIZE;
    long bits = (long) LONG.get(part, at);
    long gain = Math.max(0, value - ((bits >> shift) & MASK));
    LONG.set(part, at, bits + (gain << shift));
    return gain > 0;
  }

  /** The offset of a register's first byte in a dense value. */
  static int byteOf(int register) {
    return HEADER + register * WIDTH / Byte.SIZE;
  }

  /** Eight registers, from a multiple of eight on. */
  private long word(int register) {
    return (long) LONG.get(data, byteOf(register)) & ((1L << (Byte.SIZE * WIDTH)) - 1);
  }

  /** The value to store, with its cached count marked as outdated. A dense one stays dense. */
  byte[] encode() {
    if (sparse) {
      SparseRuns.Writer runs = new SparseRuns.Writer(data, Integer.MAX_VALUE);
      for (int register = 0; register < REGISTERS; register += Byte.SIZE) {
        long word = word(register);
        for (int i = 0; i < (word == 0 ? 1 : Byte.SIZE); i++) {
          runs.add((int) (word >>> (i * WIDTH)) & MASK, word == 0 ? Byte.SIZE : 1);
        }
      }
      byte[] value = runs.finish();
      if (value != null) {
        return value;
      }
    }
    data[ENCODING_AT] = DENSE;
    return markOutdated(Arrays.copyOf(data, DENSE_BYTES));
  }

  /**
   * The improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog
   * sketches" (2017). It never relies on the cached count.
   */
  long count() {
    int[] histogram = new int[MASK + 1];
    for (int register = 0; register < REGISTERS; register += Byte.SIZE) {
      long word = word(register);
      if (word == 0) {
        histogram[0] += Byte.SIZE;
      } else {
        for (int i = 0; i < Byte.SIZE; i++) {
          histogram[(int) (word >>> (i * WIDTH)) & MASK]++;
        }
      }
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
}
