package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/**
 * A fast form of {@link Prefixes#contains}, for the check of every read. It compares the first
 * eight bytes at once.
 */
public final class PrefixMatcher {
  private static final VarHandle EIGHT =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final Prefixes set;
  private final Bytes[] prefixes;
  private final long[] heads; // the first eight bytes, or fewer and then zeros
  private final long[] masks; // which bits of a head belong to the prefix
  private int recent; // the last match, tried first; threads may overwrite each other's

  public PrefixMatcher(Prefixes set) {
    this.set = set;
    List<Bytes> inOrder = set.inOrder();
    prefixes = inOrder.toArray(Bytes[]::new);
    heads = inOrder.stream().mapToLong(prefix -> head(prefix.array())).toArray();
    masks = inOrder.stream().mapToLong(prefix -> mask(prefix.length())).toArray();
  }

  /** Shares the tables of another matcher, but not its last match, which its callers overwrite. */
  PrefixMatcher(PrefixMatcher shared) {
    set = shared.set;
    prefixes = shared.prefixes;
    heads = shared.heads;
    masks = shared.masks;
  }

  private static long mask(int length) {
    return length == 0 ? 0 : -1L << Math.max(0, Long.SIZE - Byte.SIZE * length);
  }

  private static long head(byte[] array) {
    if (array.length >= Long.BYTES) {
      return (long) EIGHT.get(array, 0);
    }
    long head = 0;
    for (int i = 0; i < array.length; i++) {
      head |= (array[i] & 0xFFL) << (Long.SIZE - Byte.SIZE * (i + 1));
    }
    return head;
  }

  public boolean matches(Bytes name) {
    long head = head(name.array());
    int first = recent;
    if (first < heads.length && matches(first, head, name)) {
      return true;
    }
    for (int i = 0; i < heads.length; i++) {
      if (matches(i, head, name)) {
        recent = i;
        return true;
      }
    }
    return set.matchesPattern(name);
  }

  private boolean matches(int at, long head, Bytes name) {
    return (head & masks[at]) == heads[at] && isPrefix(prefixes[at], name);
  }

  /** For a prefix whose head is that of the name. */
  private static boolean isPrefix(Bytes prefix, Bytes name) {
    return prefix.length() > Long.BYTES
        ? name.startsWith(prefix)
        : name.length() >= prefix.length(); // the name may end where the prefix has zeros
  }
}
