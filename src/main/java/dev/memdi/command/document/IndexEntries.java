package dev.memdi.command.document;

import dev.memdi.api.codec.ByteWriter;
import dev.memdi.document.CommaSearch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A cursor over the entries of an index node. Each describes the text below one child, so that a
 * search can pass it unread. Numbers are big-endian.
 *
 * <pre>
 * 8 bytes  the child's number
 * 4        the length of the text
 * 4        its commas at the least depth
 * 4        the bytes by which escapes lengthen its strings
 * 1        its least depth, including the depth at its start
 * 1        the depth at its end
 * 1        whether it ends in a string, as a code of {@link CommaSearch}
 * 1        the number of words that follow; at most 1 unless the child is a piece
 * 8 each   a Bloom filter of the names that follow these commas
 * </pre>
 */
final class IndexEntries {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final int FIXED_BYTES = 24;

  private final byte[] node;
  private int at;
  private int end;

  IndexEntries(byte[] node) {
    this.node = node;
  }

  static int count(byte[] node) {
    int count = 0;
    for (IndexEntries entry = new IndexEntries(node); entry.next(); ) {
      count++;
    }
    return count;
  }

  /** Moves to the next entry, or at first to the first one. Returns whether there is one. */
  boolean next() {
    if (end == node.length) {
      return false;
    }
    at = end;
    end += FIXED_BYTES + Long.BYTES * words();
    return true;
  }

  long child() {
    return (long) LONG.get(node, at);
  }

  int length() {
    return (int) INT.get(node, at + 8);
  }

  int commas() {
    return (int) INT.get(node, at + 12);
  }

  int escapeBytes() {
    return (int) INT.get(node, at + 16);
  }

  int leastDepth() {
    return node[at + 20] & 0xFF;
  }

  int endDepth() {
    return node[at + 21] & 0xFF;
  }

  int endMode() {
    return node[at + 22];
  }

  private int words() {
    return node[at + 23] & 0xFF;
  }

  /** The offset behind this entry in its node. */
  int end() {
    return end;
  }

  void copyTo(ByteWriter out) {
    out.putRaw(node, at, end - at);
  }

  /** The filter in one word. The union of such words serves an index node with few names. */
  long foldedFilter() {
    long folded = 0;
    for (int word = at + FIXED_BYTES; word < end && folded != -1; word += Long.BYTES) {
      folded |= (long) LONG.get(node, word);
    }
    return folded;
  }

  /** Whether the text may have a name with that hash. Each half of the hash tests one word. */
  boolean mayHave(long hash) {
    return words() > 0 && hasBits((int) hash) && hasBits((int) (hash >>> 32));
  }

  private boolean hasBits(int half) {
    long word = (long) LONG.get(node, at + FIXED_BYTES + Long.BYTES * wordOf(half, words()));
    return (bitsOf(half) & ~word) == 0;
  }

  /** A filter with 16 bits for each name, since a search in a wide object tests hundreds. */
  static long[] filterOf(long[] hashes, int count) {
    long[] filter = new long[Math.min(Math.ceilDiv(count, 4), 0xFF)];
    for (int i = 0; i < 2 * count; i++) {
      int half = (int) (hashes[i / 2] >>> (32 * (i % 2)));
      filter[wordOf(half, filter.length)] |= bitsOf(half);
    }
    return filter;
  }

  private static int wordOf(int half, int words) {
    return ((half >>> 24) * words) >>> 8;
  }

  private static long bitsOf(int half) {
    return (1L << half) | (1L << (half >>> 6)) | (1L << (half >>> 12)) | (1L << (half >>> 18));
  }
}
