package dev.memdi.command.hyperloglog;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All 16,384 registers of a HyperLogLog, which is stored as a string in Redis' format.
 *
 * <p>The header has {@code HYLL}, the encoding, three unused bytes and a cached count of eight
 * bytes, little-endian and negative if outdated. The dense encoding packs six bits for each
 * register, lowest bits first. The sparse one has {@link Runs}.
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

  static final Bytes EMPTY = empty();

  /** A word has eight registers, which are {@link #WIDTH} bytes of the dense encoding. */
  private static final int WORDS = REGISTERS / Byte.SIZE;

  /** A word is the high bytes of a long, so that the last one does not reach beyond the value. */
  private static final int UNUSED = Long.BYTES - WIDTH;

  private static final long HIGHEST_BITS = 0x8208_2082_0820L;
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final byte[] header;
  private final long[] words = new long[WORDS];
  private long @Nullable [] merged; // reused for each dense value
  private boolean sparse;

  /** Reads a value. Throws Redis' error if it is no HyperLogLog. */
  HyperLogLog(byte[] value) {
    header = Arrays.copyOf(value, HEADER);
    sparse = !isDense(value, value.length);
    if (sparse) {
      merge(value);
    } else {
      unpack(value, words);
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

  static boolean isOutdated(byte[] header) {
    return header[HEADER - 1] < 0;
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
          ? Bytes.wrap(new HyperLogLog(text.array()).dense(EMPTY.array()))
          : text;
    } catch (CommandException _) {
      return text;
    }
  }

  private static Bytes empty() {
    byte[] header = Arrays.copyOf(MAGIC.array(), HEADER);
    header[ENCODING_AT] = SPARSE;
    Runs.Writer runs = new Runs.Writer(header, HEADER + 2);
    runs.add(0, REGISTERS);
    return Bytes.wrap(Objects.requireNonNull(runs.finish()));
  }

  private static void unpack(byte[] dense, long[] words) {
    for (int i = 0; i < WORDS; i++) {
      words[i] = (long) LONG.get(dense, HEADER - UNUSED + WIDTH * i) >>> (Byte.SIZE * UNUSED);
    }
  }

  /** Adds the elements of another value. Throws Redis' error if it is no HyperLogLog. */
  void merge(byte[] value) {
    if (isDense(value, value.length)) {
      sparse = false;
      merged = merged == null ? new long[WORDS] : merged;
      unpack(value, merged);
      raiseAll(words, merged);
      return;
    }
    for (Runs.Reader runs = new Runs.Reader(value); runs.next(); ) {
      for (int register = runs.start; runs.value > 0 && register < runs.end; register++) {
        raise(register, runs.value);
      }
    }
  }

  /** Compares eight registers at once. Their highest bits stop the borrows of the subtraction. */
  private static void raiseAll(long[] words, long[] others) {
    for (int i = 0; i < WORDS; i++) {
      long own = words[i];
      long differing = own ^ others[i];
      long lowBitsSuffice = (own | HIGHEST_BITS) - (others[i] & ~HIGHEST_BITS);
      long stays = ((own & differing) | (lowBitsSuffice & ~differing)) & HIGHEST_BITS;
      words[i] = others[i] ^ (differing & ((stays << 1) - (stays >>> (WIDTH - 1))));
    }
  }

  /** Returns whether the register has changed. */
  boolean raise(int register, int value) {
    long gain = Math.max(0, value - get(register));
    words[register / Byte.SIZE] += gain << (register % Byte.SIZE * WIDTH);
    return gain > 0;
  }

  private int get(int register) {
    return (int) (words[register / Byte.SIZE] >>> (register % Byte.SIZE * WIDTH)) & MASK;
  }

  /** The value to store, with its cached count marked as outdated. A dense one stays dense. */
  byte[] encode() {
    byte[] runs = sparse ? runs() : null;
    return runs == null ? dense(header) : runs;
  }

  private byte @Nullable [] runs() {
    Runs.Writer runs = new Runs.Writer(header, Integer.MAX_VALUE);
    for (int register = 0, length; register < REGISTERS; register += length) {
      length = words[register / Byte.SIZE] == 0 ? Byte.SIZE : 1;
      runs.add(get(register), length);
    }
    return runs.finish();
  }

  private byte[] dense(byte[] start) {
    byte[] value = new byte[DENSE_BYTES];
    for (int i = WORDS - 1; i >= 0; i--) {
      LONG.set(value, HEADER - UNUSED + WIDTH * i, words[i] << (Byte.SIZE * UNUSED));
    }
    System.arraycopy(start, 0, value, 0, HEADER);
    value[ENCODING_AT] = DENSE;
    return markOutdated(value);
  }

  /**
   * The improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog
   * sketches" (2017). It never relies on the cached count.
   */
  long count() {
    int[] histogram = new int[MASK + 1];
    for (long word : words) {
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
