package dev.memdi.command.bloom;

import dev.memdi.api.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * 128 bits of an item's SHA-256. With 64 bits, collisions alone would exceed a tiny error rate.
 * Stored filters depend on every detail of this class.
 */
record ItemHash(long high, long low) {
  static ItemHash of(Bytes item, MessageDigest digest) {
    ByteBuffer hash = ByteBuffer.wrap(digest.digest(item.array()));
    return new ItemHash(hash.getLong(0), hash.getLong(Long.BYTES));
  }

  /**
   * A number below {@code bound}, independent for each sub-filter and probe. Double hashing would
   * be cheaper, but has too few bit patterns within a block for low error rates.
   */
  int choose(int subFilter, int probe, int bound) {
    long counter = ((long) subFilter << Integer.SIZE) + probe;
    return (int)
        Math.unsignedMultiplyHigh(mix(mix(high + counter * 0x9e3779b97f4a7c15L) ^ low), bound);
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
