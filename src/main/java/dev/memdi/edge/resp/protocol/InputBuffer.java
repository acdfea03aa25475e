package dev.memdi.edge.resp.protocol;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Received bytes that are not parsed yet: {@code array} between {@code from} and {@code to}. The
 * parser reads single bytes, which is fastest in an array.
 */
final class InputBuffer {
  private static final byte[] NONE = {};

  /** The longest array that every JVM supports. */
  private static final int MAX_ARRAY = Integer.MAX_VALUE - 8;

  private static final int SLACK = 1024;

  /** More input usually follows a read of this size, and sets wait for it unparsed. */
  private static final int FULL_READ = 64 << 10;

  byte[] array = NONE;
  int from;
  int to;
  private boolean lent; // the bytes before "from" are still in use

  int length() {
    return to - from;
  }

  boolean isEmpty() {
    return from == to;
  }

  /** Appends all bytes of {@code more}. */
  void append(ByteBuf more) {
    int length = more.readableBytes();
    if (isEmpty()) {
      array = new byte[lent && length == FULL_READ ? 2 * length : length];
      lent = false;
      from = 0;
      to = 0;
    } else if (length > array.length - to) {
      makeSpace(length);
    }
    more.readBytes(array, to, length);
    to += length;
  }

  /**
   * Moves the bytes to the start if half of the array is free; otherwise to an array that is larger
   * than needed: by as much as it keeps, and by a quarter once that would waste megabytes.
   */
  private void makeSpace(int length) {
    int kept = length();
    long needed = (long) kept + length;
    long spare = Math.max(Math.min(kept, 4 << 20), kept / 4);
    byte[] target =
        !lent && needed <= array.length / 2
            ? array
            : new byte[(int) Math.min(needed + spare, MAX_ARRAY)];
    System.arraycopy(array, from, target, 0, kept);
    array = target;
    lent = false;
    from = 0;
    to = kept;
  }

  /** Removes and returns the next {@code length} bytes. */
  byte[] take(int length) {
    byte[] taken = Arrays.copyOfRange(array, from, from + length);
    from += length;
    return taken;
  }

  /** Removes the bytes before {@code end}, which stay unchanged in the present array. */
  void lend(int end) {
    from = end;
    lent = true;
  }

  /** Frees the array if it is empty, or far larger than the bytes that wait in it. */
  void trim() {
    if (isEmpty()) {
      clear();
    } else if (array.length - SLACK > 4L * length()) {
      array = Arrays.copyOfRange(array, from, to);
      lent = false;
      from = 0;
      to = array.length;
    }
  }

  void clear() {
    array = NONE;
    from = 0;
    to = 0;
  }
}
