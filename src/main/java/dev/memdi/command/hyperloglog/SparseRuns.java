package dev.memdi.command.hyperloglog;

import static dev.memdi.command.hyperloglog.HyperLogLog.HEADER;
import static dev.memdi.command.hyperloglog.HyperLogLog.REGISTERS;

import dev.memdi.command.CommandException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The sparse encoding of a {@link HyperLogLog}. It has runs of equal registers, with lengths and
 * values that count from 1: {@code 00llllll} and {@code 01llllll llllllll} for zeros, {@code
 * 1vvvvvll} for other values.
 */
final class SparseRuns {
  /** The default of Redis' {@code hll-sparse-max-bytes}. */
  private static final int MAX_BYTES = 3000;

  private static final int MAX_VALUE = 32;
  private static final int MAX_SHORT_ZEROS = 64;
  private static final int MAX_VALUES = 4;

  private SparseRuns() {}

  /** Stands at one run after the other. Throws Redis' error unless they cover all registers. */
  static final class Reader {
    private final byte[] bytes;
    private int at = HEADER;
    int value;
    int start;
    int end;

    Reader(byte[] bytes) {
      this.bytes = bytes;
    }

    boolean next() {
      if (at == bytes.length) {
        check(end == REGISTERS);
        return false;
      }
      int code = bytes[at++];
      value = code < 0 ? ((code >> 2) & 0x1F) + 1 : 0;
      int further = code & (code < 0 ? 3 : 0x3F);
      if (code >= 0x40) {
        check(at < bytes.length);
        further = (further << Byte.SIZE) | (bytes[at++] & 0xFF);
      }
      start = end;
      end += further + 1;
      check(end <= REGISTERS);
      return true;
    }

    private static void check(boolean isValid) {
      if (!isValid) {
        throw new CommandException("INVALIDOBJ Corrupted HLL object detected");
      }
    }
  }

  /** Makes each run as long as possible, however the registers arrive. Replay depends on that. */
  static final class Writer {
    private final byte[] bytes;
    private int size = HEADER;
    private int value;
    private int pending; // registers with that value

    Writer(byte[] header, int maxBytes) {
      bytes = new byte[Math.min(maxBytes, MAX_BYTES)];
      System.arraycopy(header, 0, bytes, 0, HEADER);
    }

    void add(int next, int registers) {
      if (next != value && registers > 0) {
        flush();
        value = next;
      }
      pending += registers;
    }

    private void flush() {
      if (value > MAX_VALUE) {
        size += MAX_BYTES;
      } else if (value > 0) {
        for (; pending > MAX_VALUES; pending -= MAX_VALUES) {
          put(0x80 | ((value - 1) << 2) | (MAX_VALUES - 1));
        }
        put(0x80 | ((value - 1) << 2) | (pending - 1));
      } else if (pending > 0) {
        if (pending > MAX_SHORT_ZEROS) {
          put(0x40 | ((pending - 1) >> Byte.SIZE));
        }
        put(pending - 1);
      }
      pending = 0;
    }

    private void put(int code) {
      if (size++ < bytes.length) {
        bytes[size - 1] = (byte) code;
      }
    }

    /** The value, with its cached count marked as outdated; null if it has to be dense. */
    byte @Nullable [] finish() {
      flush();
      return size > bytes.length ? null : HyperLogLog.markOutdated(Arrays.copyOf(bytes, size));
    }
  }
}
