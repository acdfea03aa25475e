package dev.memdi.rdb;

import java.io.ByteArrayInputStream;
import java.util.Arrays;

/** The start of an array, for one thread. A lock would cost more than the read of an element. */
@SuppressWarnings({"UnsynchronizedOverridesSynchronized", "InputStreamSlowMultibyteRead"})
final class ArrayInput extends ByteArrayInputStream {
  ArrayInput(byte[] array, int length) {
    super(array, 0, length);
  }

  int position() {
    return pos;
  }

  @Override
  public int read() {
    return pos < count ? buf[pos++] & 0xff : -1;
  }

  @Override
  public int readNBytes(byte[] into, int at, int wanted) {
    int length = Math.min(wanted, count - pos);
    System.arraycopy(buf, pos, into, at, length);
    pos += length;
    return length;
  }

  @Override
  public byte[] readNBytes(int wanted) {
    int from = pos;
    pos += Math.min(wanted, count - pos);
    return Arrays.copyOfRange(buf, from, pos);
  }
}
