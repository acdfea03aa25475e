package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Writes the names and values of a stream's elements. This is a stored format.
 *
 * <p>A number is unsigned. Up to 247 it is one byte. A larger one is 247 plus its length, and then
 * its bytes, the highest first. So numbers sort as their bytes do, and none is a prefix of another.
 * An ID is two numbers. A string is its length and its bytes.
 */
final class StreamEncoder {
  static final int MAX_SHORT = 247;

  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes = new byte[48];
  private int size;

  StreamEncoder number(long number) {
    reserve(1 + Long.BYTES);
    if (number >= 0 && number <= MAX_SHORT) {
      bytes[size++] = (byte) number;
      return this;
    }
    int length = Long.BYTES - Long.numberOfLeadingZeros(number) / Byte.SIZE;
    bytes[size++] = (byte) (MAX_SHORT + length);
    LONG.set(bytes, size, number << (Long.SIZE - length * Byte.SIZE));
    size += length;
    return this;
  }

  StreamEncoder id(EntryId id) {
    return number(id.millis()).number(id.sequence());
  }

  StreamEncoder string(Bytes string) {
    return number(string.length()).rest(string);
  }

  /** The last string, which needs no length. */
  StreamEncoder rest(Bytes string) {
    reserve(string.length());
    System.arraycopy(string.array(), 0, bytes, size, string.length());
    size += string.length();
    return this;
  }

  /** Returns what was written, and starts again. */
  Bytes done() {
    Bytes written = Bytes.copyOf(bytes, 0, size);
    size = 0;
    return written;
  }

  private void reserve(int more) {
    if (more > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(size, more)));
    }
  }
}
