package dev.memdi.table;

import org.jspecify.annotations.Nullable;

/**
 * The count and both ends of the entries with one prefix. Each push or pop of a queue needs them,
 * so a tree keeps them up to date for the prefix that it has counted last.
 */
final class PrefixCache {
  private final byte[] prefix;
  private long count;
  private @Nullable StoredValue first; // null if unknown
  private @Nullable StoredValue last;

  PrefixCache(byte[] prefix, long count) {
    this.prefix = prefix.clone();
    this.count = count;
  }

  boolean isOf(byte[] other) {
    return other.length == prefix.length && covers(other);
  }

  boolean covers(byte[] key) {
    return key.length >= prefix.length
        && KeyOrder.common(key, 0, prefix, 0, prefix.length) == prefix.length;
  }

  long count() {
    return count;
  }

  /** Null if that end is unknown. */
  @Nullable StoredValue end(boolean isLast) {
    return isLast ? last : first;
  }

  void setEnd(boolean isLast, @Nullable StoredValue end) {
    if (isLast) {
      last = end;
    } else {
      first = end;
    }
  }

  /**
   * Notes that a key with the prefix was written or removed.
   *
   * @param now its entry, or null if the tree must be asked again
   * @param added the change of the count
   */
  void changed(byte[] key, @Nullable StoredValue now, int added) {
    count += added;
    if (first != null && Cell.compare(first.cell(), key) >= 0) {
      first = now;
    }
    if (last != null && Cell.compare(last.cell(), key) <= 0) {
      last = now;
    }
  }
}
