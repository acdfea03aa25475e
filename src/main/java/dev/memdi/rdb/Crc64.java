package dev.memdi.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Checksum;

/** Redis' checksum: the reflected CRC-64 with Jones' polynomial. It also counts the bytes. */
final class Crc64 implements Checksum {
  private static final long POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
  private static final long[] TABLE = new long[Long.BYTES << 8]; // for each byte of a word

  static {
    for (int i = 0; i < 256; i++) {
      long crc = i;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) * POLYNOMIAL);
      }
      TABLE[i] = crc;
    }
    for (int i = 256; i < TABLE.length; i++) {
      TABLE[i] = TABLE[(int) TABLE[i - 256] & 0xff] ^ (TABLE[i - 256] >>> 8);
    }
  }

  private long value;
  private long count;

  @Override
  public void update(int next) {
    value = TABLE[((int) value ^ next) & 0xff] ^ (value >>> 8);
    count++;
  }

  @Override
  public void update(byte[] bytes, int from, int length) {
    ByteBuffer words = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int at = from;
    for (; at <= from + length - Long.BYTES; at += Long.BYTES) { // known as slicing-by-8
      long word = value ^ words.getLong(at);
      long crc = 0;
      for (int i = 0; i < Long.BYTES; i++) {
        crc ^= TABLE[(Long.BYTES - 1 - i) << 8 | ((int) (word >>> (Byte.SIZE * i)) & 0xff)];
      }
      value = crc;
    }
    count += at - from;
    for (; at < from + length; at++) {
      update(bytes[at]);
    }
  }

  @Override
  public long getValue() {
    return value;
  }

  @Override
  public void reset() {
    value = 0;
    count = 0;
  }

  long count() {
    return count;
  }
}
