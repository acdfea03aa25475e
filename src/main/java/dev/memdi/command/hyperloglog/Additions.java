package dev.memdi.command.hyperloglog;

import static dev.memdi.command.hyperloglog.HyperLogLog.DENSE_BYTES;
import static dev.memdi.command.hyperloglog.HyperLogLog.HEADER;
import static dev.memdi.command.hyperloglog.HyperLogLog.INDEX_BITS;
import static dev.memdi.command.hyperloglog.HyperLogLog.MASK;
import static dev.memdi.command.hyperloglog.HyperLogLog.RANK_BITS;
import static dev.memdi.command.hyperloglog.HyperLogLog.REGISTERS;
import static dev.memdi.command.hyperloglog.HyperLogLog.WIDTH;

import dev.memdi.api.Bytes;
import dev.memdi.command.StringView;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The elements of a {@code PFADD}, which change a {@link HyperLogLog} in its own encoding. */
final class Additions {
  /** Nearby registers share a patch, so that a large PFADD needs few. Replay depends on it. */
  private static final int PATCH_BYTES = 128;

  /** Sorting more elements would take longer than decoding all registers. */
  private static final int MAX_SORTED = 256;

  /** A register within a run of zeros splits it. */
  private static final int MAX_GROWTH = 3;

  private final int[] raises; // each is a register, followed by the bits of its rank

  Additions(List<Bytes> elements) {
    raises = new int[elements.size()];
    for (int i = 0; i < raises.length; i++) {
      long hash = murmur(elements.get(i).array());
      int rank = Math.min(RANK_BITS, Long.numberOfTrailingZeros(hash >>> INDEX_BITS)) + 1;
      raises[i] = (((int) hash & (REGISTERS - 1)) << WIDTH) | rank;
    }
  }

  /** The changes of a dense value. It reads only from the first register to the last patch. */
  List<StringView.Patch> toDense(StringView value, byte[] header) {
    boolean isOutdated = header[HEADER - 1] < 0;
    int from = isOutdated && raises.length > 0 ? DENSE_BYTES : 0;
    int to = 0;
    for (int raise : raises) {
      from = Math.min(from, HyperLogLog.byteOf(raise >> WIDTH));
      to = Math.max(to, HyperLogLog.byteOf(raise >> WIDTH) + 1 + PATCH_BYTES);
    }
    byte[] before = value.read(from, to);
    byte[] after = before.clone();
    boolean changed = false;
    for (int raise : raises) {
      changed |= HyperLogLog.raise(after, from, raise >> WIDTH, raise & MASK);
    }
    if (changed && !isOutdated) {
      HyperLogLog.markOutdated(after);
    }
    return patches(from, before, after);
  }

  /** The differences between two versions of the bytes from that offset on. */
  static List<StringView.Patch> patches(int offset, byte[] before, byte[] after) {
    List<StringView.Patch> patches = new ArrayList<>(1);
    for (int at = 0, end = Math.min(after.length, DENSE_BYTES - offset); at < end; ) {
      int same = Arrays.mismatch(before, at, end, after, at, end);
      if (same < 0) {
        break;
      }
      int from = at + same;
      at = Math.min(end, from + PATCH_BYTES);
      patches.add(new StringView.Patch(offset + from, Bytes.copyOf(after, from, at)));
    }
    return patches;
  }

  /** What a sparse value becomes, which may be dense; null if no register changes. */
  byte @Nullable [] toSparse(byte[] value) {
    if (raises.length <= MAX_SORTED) {
      SparseRuns.Writer out =
          new SparseRuns.Writer(value, value.length + MAX_GROWTH * raises.length);
      if (!rewrite(new SparseRuns.Reader(value), out)) {
        return null;
      }
      byte[] runs = out.finish();
      if (runs != null) {
        return runs;
      }
    }
    HyperLogLog all = new HyperLogLog(value);
    boolean changed = false;
    for (int raise : raises) {
      changed |= all.raise(raise >> WIDTH, raise & MASK);
    }
    return changed ? all.encode() : null;
  }

  /** Returns whether a register has changed. */
  private boolean rewrite(SparseRuns.Reader in, SparseRuns.Writer out) {
    Arrays.sort(raises);
    boolean changed = false;
    for (int i = 0; in.next(); ) {
      int from = in.start;
      for (; i < raises.length && raises[i] >> WIDTH < in.end; i++) {
        int register = raises[i] >> WIDTH;
        boolean isHighest = i + 1 == raises.length || raises[i + 1] >> WIDTH > register;
        if (isHighest && (raises[i] & MASK) > in.value) {
          out.add(in.value, register - from);
          out.add(raises[i] & MASK, 1);
          from = register + 1;
          changed = true;
        }
      }
      out.add(in.value, in.end - from);
    }
    return changed;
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
