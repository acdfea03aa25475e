package dev.memdi.store.eviction;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Maps the hash of a key to 32 bits about its use, by linear probing. So a lookup mostly reads one
 * cache line. At its largest size, a new entry replaces the least worthy of a few. Thread-safe.
 *
 * <p>Only {@link #update} takes no lock. An entry that moves is taken out atomically first, so a
 * concurrent update fails, and its caller retries it by {@link #touch}.
 */
final class AccessTable {
  private static final int MIN_PLACES = 32;
  private static final int CANDIDATES = 16;

  /** What the bits mean. */
  interface Rules {
    int first(long now);

    int next(int use, long now);

    long worth(int use, long now);
  }

  private final Rules rules;
  private final int maxPlaces;
  private volatile AtomicLongArray all = new AtomicLongArray(MIN_PLACES); // 0 is a free place
  private int size;

  AccessTable(Rules rules, long maxBytes) {
    this.rules = rules;
    this.maxPlaces = Math.clamp(maxBytes / Long.BYTES, MIN_PLACES, 1 << 28);
  }

  /** Records an access if it finds an entry. No hash may be 0. */
  boolean update(int hash, long now) {
    AtomicLongArray in = all;
    while (true) {
      int at = find(in, hash);
      long old = in.getOpaque(at);
      if (hashOf(old) != hash) {
        return false;
      }
      long entry = entry(hash, rules.next((int) old, now));
      if (entry == old || in.compareAndSet(at, old, entry)) { // readers share a hot key's line
        return true;
      }
    }
  }

  /**
   * Loads the cache line in which an entry most likely is. The caller must store the result, or the
   * JIT compiler removes the load.
   */
  long prefetch(int hash) {
    AtomicLongArray in = all;
    return in.getPlain(home(in, hash));
  }

  synchronized void touch(int hash, long now) {
    if (!update(hash, now)) {
      put(hash, rules.first(now), now);
    }
  }

  synchronized int get(int hash, int otherwise) {
    long entry = all.get(find(all, hash));
    return entry == 0 ? otherwise : (int) entry;
  }

  synchronized void put(int hash, int use, long now) {
    remove(hash);
    if (size >= all.length() / 4 * 3) {
      if (all.length() < maxPlaces) {
        grow();
      } else {
        remove(leastWorthy(hash, now));
      }
    }
    all.setRelease(find(all, hash), entry(hash, use));
    size++;
  }

  synchronized void remove(int hash) {
    AtomicLongArray in = all;
    int free = find(in, hash);
    if (in.get(free) == 0) {
      return;
    }
    in.set(free, 0);
    size--;
    for (int at = after(in, free); in.get(at) != 0; at = after(in, at)) {
      if (find(in, hashOf(in.get(at))) != at) { // the free place hides it
        in.setRelease(free, in.getAndSet(at, 0));
        free = at;
      }
    }
  }

  private void grow() {
    AtomicLongArray old = all;
    AtomicLongArray grown = new AtomicLongArray(Math.min(maxPlaces, old.length() / 2 * 3));
    for (int at = 0; at < old.length(); at++) {
      long entry = old.getAndSet(at, 0);
      if (entry != 0) {
        grown.setPlain(find(grown, hashOf(entry)), entry);
      }
    }
    all = grown;
  }

  /** The hash of the least worthy entry near that one's place. */
  private int leastWorthy(int near, long now) {
    int min = 0;
    long minWorth = Long.MAX_VALUE;
    for (int at = home(all, near), seen = 0; seen < CANDIDATES; at = after(all, at)) {
      long entry = all.get(at);
      if (entry != 0) {
        seen++;
        long worth = rules.worth((int) entry, now);
        min = worth < minWorth ? hashOf(entry) : min;
        minWorth = Math.min(worth, minWorth);
      }
    }
    return min;
  }

  /** The place with that hash, or the free place for it. */
  private static int find(AtomicLongArray in, int hash) {
    for (int at = home(in, hash); ; at = after(in, at)) {
      long entry = in.getOpaque(at);
      if (entry == 0 || hashOf(entry) == hash) {
        return at;
      }
    }
  }

  private static int home(AtomicLongArray in, int hash) {
    return (int) ((Integer.toUnsignedLong(hash) * in.length()) >>> 32);
  }

  private static int after(AtomicLongArray in, int at) {
    return at + 1 == in.length() ? 0 : at + 1;
  }

  private static long entry(int hash, int use) {
    return ((long) hash << 32) | Integer.toUnsignedLong(use);
  }

  private static int hashOf(long entry) {
    return (int) (entry >>> 32);
  }
}
