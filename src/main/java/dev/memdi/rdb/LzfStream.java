package dev.memdi.rdb;

import java.io.IOException;
import java.io.InputStream;

/**
 * Decompresses a string of any size. LZF has runs of literal bytes, and runs that repeat a part of
 * the last 8 KiB. The caller reads exactly the announced size.
 */
final class LzfStream extends InputStream {
  /** Three bytes stand for at most 264. */
  static final int MAX_EXPANSION = 88;

  private static final int WINDOW = 1 << 13;
  private static final int LONG_RUN = 7;

  private final RdbInput compressed;
  private final long size;
  private final byte[] window; // its length is a power of two
  private byte[] input = {};
  private int inputAt;
  private long produced;
  private int run; // bytes that are left of the current run
  private int distance; // 0 in a run of literal bytes

  LzfStream(RdbInput compressed, long size) {
    this.compressed = compressed;
    this.size = size;
    this.window = new byte[size >= WINDOW ? WINDOW : 2 * Integer.highestOneBit((int) size)];
  }

  @Override
  public int read() throws IOException {
    if (run == 0) {
      startRun();
    }
    int mask = window.length - 1;
    int next = distance == 0 ? nextInput() : window[(int) (produced - distance) & mask] & 0xff;
    window[(int) produced & mask] = (byte) next;
    produced++;
    run--;
    if (produced == size) {
      check(run == 0 && inputAt == input.length && compressed.left() == 0);
    }
    return next;
  }

  // The inherited method would swallow the exceptions of all bytes but the first.
  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    for (int at = from; at < from + length; at++) {
      into[at] = (byte) read();
    }
    return length;
  }

  private void startRun() throws IOException {
    int control = nextInput();
    int length = control >> 5;
    if (length == 0) {
      run = control + 1;
      distance = 0;
    } else {
      run = 2 + length + (length == LONG_RUN ? nextInput() : 0);
      distance = 1 + ((control & 0x1f) << Byte.SIZE | nextInput());
      check(distance <= produced);
    }
  }

  private int nextInput() throws IOException {
    if (inputAt == input.length) {
      check(compressed.left() > 0);
      input = compressed.bytes(Math.min(compressed.left(), WINDOW));
      inputAt = 0;
    }
    return input[inputAt++] & 0xff;
  }

  private static void check(boolean holds) throws BadData {
    BadData.check(holds, "a compressed string is invalid");
  }
}
