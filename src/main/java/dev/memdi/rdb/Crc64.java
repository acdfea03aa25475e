package dev.memdi.rdb;

import java.util.zip.Checksum;

/** Redis' checksum: the reflected CRC-64 with Jones' polynomial. It also counts the bytes. */
final class Crc64 implements Checksum {
  private static final long POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
  private static final long[] TABLE = new long[256];

  static {
    for (int i = 0; i < TABLE.length; i++) {
      long crc = i;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) * POLYNOMIAL);
      }
      TABLE[i] = crc;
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
    for (int at = from; at < from + length; at++) {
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
