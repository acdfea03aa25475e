package dev.memdi.api;

/**
 * Computes the hash slot of a key as in the Redis Cluster specification: CRC16 (XMODEM) modulo
 * 16384. What is hashed is the hash tag, between the first <code>{</code> and the next <code>}
 * </code>, if it is not empty, else the whole key.
 */
@Internal
public final class HashSlot {
  public static final int SLOTS = 16384;

  /**
   * The CRC of each byte by itself; the next three tables have it with one, two and three zero
   * bytes behind it.
   */
  private static final int[] LAST = table();

  private static final int[] THIRD = followedByZero(LAST);
  private static final int[] SECOND = followedByZero(THIRD);
  private static final int[] FIRST = followedByZero(SECOND);

  private HashSlot() {}

  public static int of(Key key) {
    return of(key.bytes().array(), 0, key.bytes().length());
  }

  /** The slot of the key that is in an array from {@code from} on and before {@code to}. */
  public static int of(byte[] bytes, int from, int to) {
    int open = indexOf(bytes, '{', from, to);
    int close = endOfTag(bytes, open, to);
    return crc(bytes, close < 0 ? from : open + 1, close < 0 ? to : close) % SLOTS;
  }

  /** Takes four bytes at a time, since their table lookups do not depend on each other. */
  static int crc(byte[] bytes, int from, int to) {
    int crc = 0;
    int at = from;
    for (; at <= to - 4; at += 4) {
      crc =
          FIRST[(crc >>> 8 ^ bytes[at]) & 0xff]
              ^ SECOND[(crc ^ bytes[at + 1]) & 0xff]
              ^ THIRD[bytes[at + 2] & 0xff]
              ^ LAST[bytes[at + 3] & 0xff];
    }
    for (; at < to; at++) {
      crc = ((crc << 8) & 0xffff) ^ LAST[((crc >>> 8) ^ bytes[at]) & 0xff];
    }
    return crc;
  }

  /**
   * Whether all keys with this prefix share one slot, because the prefix contains a whole hash tag.
   */
  public static boolean isShared(Bytes prefix) {
    byte[] bytes = prefix.array();
    return endOfTag(bytes, indexOf(bytes, '{', 0, bytes.length), bytes.length) >= 0;
  }

  /**
   * The shard, out of {@code shards}, that serves a slot: each serves a range of about equal
   * length.
   */
  public static int shardOf(int slot, int shards) {
    return (int) ((long) slot * shards / SLOTS);
  }

  /** The shard, out of {@code shards}, that serves a key. */
  public static int shardOf(Key key, int shards) {
    return shards == 1 ? 0 : shardOf(of(key), shards);
  }

  /** The end of the tag that begins at {@code open}, or a negative number if there is none. */
  private static int endOfTag(byte[] bytes, int open, int to) {
    int close = open < 0 ? -1 : indexOf(bytes, '}', open + 1, to);
    return close > open + 1 ? close : -1;
  }

  private static int indexOf(byte[] bytes, char wanted, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  private static int[] followedByZero(int[] table) {
    int[] followed = new int[256];
    for (int i = 0; i < 256; i++) {
      followed[i] = ((table[i] << 8) & 0xffff) ^ LAST[table[i] >>> 8];
    }
    return followed;
  }

  private static int[] table() {
    int[] table = new int[256];
    for (int i = 0; i < 256; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
      }
      table[i] = crc & 0xffff;
    }
    return table;
  }
}
