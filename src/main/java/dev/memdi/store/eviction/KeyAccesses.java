package dev.memdi.store.eviction;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.command.Keys;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.table.OrderedCells;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records how recently or how often each key of a shard was used. Any thread may record an access;
 * a race loses one, which does no harm. Only the store's thread starts and stops it. Without an
 * eviction policy it records only reads, and {@link WriteTimes} has the rest.
 *
 * <p>It is a hash table whose buckets have the size of a cache line. A key is in one of two
 * buckets, and the table doubles when both are full. At its largest size, it forgets their least
 * used key. A key without an entry counts as unused since the start. An entry has one of these
 * forms:
 *
 * <pre>
 *   hash 32 bits | time of the last access in ticks, 32 bits
 *   hash 32 bits | minute of the last access, 13 bits | accesses, 19 bits
 * </pre>
 */
public final class KeyAccesses {
  private static final int BUCKET = 8;
  private static final int MIX = 0x9E3779B9;
  private static final int FEWEST_ENTRIES = 256;
  private static final int COUNT_BITS = 19;
  private static final int MOST_COUNT = (1 << COUNT_BITS) - 1;
  private static final int MINUTES = (1 << (Integer.SIZE - COUNT_BITS)) - 1;

  /** Far less than the 248 days after which the time in an entry wraps around. */
  private static final long MOST_GIVEN_IDLE_SECONDS = 100 * 86_400;

  /** The frequency of a new key, as in Redis. So it is not evicted before it can be read. */
  public static final int NEW = 5;

  private enum Measure {
    /** The coarse tick lets the time wrap around only after six years. */
    READS(100),
    RECENCY(10),
    FREQUENCY(10);

    final int tickMillis;

    Measure(int tickMillis) {
      this.tickMillis = tickMillis;
    }
  }

  /** The entries, which are recorded from the shard time {@code since} on. */
  private static final class Entries {
    final Measure measure;
    final long since;
    final int most;
    final WriteTimes writes = new WriteTimes();
    final AtomicBoolean grows = new AtomicBoolean();
    volatile AtomicLongArray all = new AtomicLongArray(FEWEST_ENTRIES);

    Entries(Measure measure, long since, long mostBytes) {
      this.measure = measure;
      this.since = since;
      this.most = Math.clamp(mostBytes / Long.BYTES, FEWEST_ENTRIES, 1 << 28) / BUCKET * BUCKET;
    }

    boolean lfu() {
      return measure == Measure.FREQUENCY;
    }

    int tick(long time) {
      // constants, since a division by a variable would take as long as the rest of an access
      return (int) (measure == Measure.READS ? time / 100 : time / 10);
    }

    void add(long entry, long now) {
      AtomicLongArray in = all;
      int at = place(in, hashOf(entry), now);
      if (in.getOpaque(at) != 0 && in.length() < most && grows.compareAndSet(false, true)) {
        in = grown(all, now);
        all = in;
        grows.set(false);
        at = place(in, hashOf(entry), now);
      }
      in.setOpaque(at, entry);
    }

    private AtomicLongArray grown(AtomicLongArray old, long now) {
      AtomicLongArray grown = new AtomicLongArray(Math.min(most, 2 * old.length()));
      for (int at = 0; at < old.length(); at++) {
        long entry = old.getOpaque(at);
        if (entry != 0) {
          grown.setPlain(place(grown, hashOf(entry), now), entry);
        }
      }
      return grown;
    }

    /** A free place in the emptier of the two buckets; else that of their least used key. */
    private int place(AtomicLongArray in, int hash, long now) {
      int one = bucket(in, hash);
      int other = bucket(in, hash * MIX);
      int least = one;
      long leastWorth = Long.MAX_VALUE;
      for (int i = 0; i < 2 * BUCKET && leastWorth > Long.MIN_VALUE; i++) {
        int at = (i % 2 == 0 ? one : other) + i / 2;
        long entry = in.getOpaque(at);
        long worth = entry == 0 ? Long.MIN_VALUE : worth(entry, now);
        least = worth < leastWorth ? at : least;
        leastWorth = Math.min(worth, leastWorth);
      }
      return least;
    }

    /** The key's entry, or one for an access at the start. */
    long of(Key key, long now) {
      AtomicLongArray in = all;
      int at = find(in, hash(key));
      if (at >= 0) {
        return in.getOpaque(at);
      }
      // far enough from a wrap-around
      long start = Math.max(since, now - (lfu() ? NEW * 60_000L : (1L << 30) * measure.tickMillis));
      return entry(1, lfu() ? (minute(start) << COUNT_BITS) | NEW : tick(start));
    }

    long worth(long entry, long now) {
      return lfu() ? frequency(count(entry, now)) : -idleMillis(entry, now);
    }

    long idleMillis(long entry, long now) {
      return Math.max(0, tick(now) - (int) entry) * (long) measure.tickMillis;
    }
  }

  private volatile @Nullable Entries entries;

  public boolean isOn() {
    return entries != null;
  }

  /** Whether each write must {@link #touch} its keys. That is so if the policy evicts. */
  public boolean recordsWrites() {
    Entries known = entries;
    return known != null && known.measure != Measure.READS;
  }

  /** Begins to record, unless it already records what the policy needs. */
  void start(EvictionPolicy policy, LongSupplier now, long mostBytes) {
    Measure measure =
        policy.isLfu() ? Measure.FREQUENCY : policy.evicts() ? Measure.RECENCY : Measure.READS;
    Entries old = entries;
    if (old == null || old.measure != measure) {
      entries = new Entries(measure, now.getAsLong(), policy.evicts() ? mostBytes : mostBytes / 2);
    }
  }

  void stop() {
    entries = null;
  }

  /** Records the time of a write, unless it {@link #recordsWrites}. */
  public void wrote(long revision, long now) {
    Entries known = entries;
    if (known != null) {
      known.writes.add(revision, now);
    }
  }

  /**
   * Records a read with that result. As in Redis, a check whether a key exists does not count, nor
   * does {@code OBJECT}.
   */
  public void read(Operation.Read read, Result result, OrderedCells keys, long now) {
    switch (read) {
      case Operation.Get(Key key) when !(result instanceof Result.Missing) -> touch(key, now);
      case Operation.GetMany(List<Key> all) when result instanceof Result.Many(var parts) -> {
        for (int i = 0; i < parts.size(); i++) {
          read(new Operation.Get(all.get(i)), parts.get(i), keys, now);
        }
      }
      case Operation.ReadEach(var all) when result instanceof Result.Many(var parts) -> {
        for (int i = 0; i < parts.size(); i++) {
          read(all.get(i), parts.get(i), keys, now);
        }
      }
      case Operation.Call(var call)
          when result instanceof Result.Failed
              || onlyDescribes(DataCommands.of(call.words()).name()) -> {}
      case Operation.Call _, Operation.Elements _, Operation.GetVersions _ -> {
        for (Key key : read.keys()) {
          touch(key, now, keys);
        }
      }
      default -> {}
    }
  }

  private static boolean onlyDescribes(String command) {
    return command.startsWith("object|") || command.equals("memory|usage");
  }

  /** Records an access of a key that exists. */
  public void touch(Key key, long now) {
    touch(key, now, null);
  }

  /** A key with an entry exists. Another one is looked for in {@code keys}, if these are given. */
  private void touch(Key key, long now, @Nullable OrderedCells keys) {
    Entries known = entries;
    if (known == null) {
      return;
    }
    int hash = hash(key);
    AtomicLongArray all = known.all;
    int at = find(all, hash);
    long old = at < 0 ? 0 : all.getOpaque(at);
    int use = known.tick(now);
    if (known.lfu()) {
      int count = at < 0 ? NEW : Math.min(MOST_COUNT, count(old, now) + 1);
      use = (minute(now) << COUNT_BITS) | count;
    }
    long entry = entry(hash, use);
    if (at >= 0 && entry != old) { // readers of a hot key share its cache line
      all.setOpaque(at, entry);
    } else if (at < 0 && (keys == null || keys.get(key.bytes().array()) != null)) {
      known.add(entry, now);
    }
  }

  /** See {@link Keys#setUse}. */
  public void setUse(Key key, boolean frequency, long amount, long now) {
    Entries known = entries;
    if (known != null && known.measure == (frequency ? Measure.FREQUENCY : Measure.RECENCY)) {
      int use =
          frequency
              ? (minute(now) << COUNT_BITS) | countOf((int) amount)
              : known.tick(now - 1000 * Math.min(amount, MOST_GIVEN_IDLE_SECONDS));
      forget(key);
      known.add(entry(hash(key), use), now);
    }
  }

  /** The key was removed. */
  public void forget(Key key) {
    Entries known = entries;
    if (known != null) {
      AtomicLongArray all = known.all;
      int at = find(all, hash(key));
      if (at >= 0) {
        all.setOpaque(at, 0);
      }
    }
  }

  /** Orders keys for eviction: the lowest goes first. */
  long worth(Key key, long now) {
    Entries known = entries;
    return known == null ? 0 : known.worth(known.of(key, now), now);
  }

  /** See {@link Keys#use}. The key has that revision. */
  public long use(Key key, long revision, boolean frequency, long now) {
    Entries known = entries;
    if (known == null || known.lfu() != frequency) {
      return Keys.NOT_RECORDED;
    }
    long entry = known.of(key, now);
    if (frequency) {
      return frequency(count(entry, now));
    }
    long used = Math.max(now - known.idleMillis(entry, now), known.writes.of(revision));
    return Math.max(0, now - used) / 1000;
  }

  /** The place of the entry with that hash, or -1. */
  private static int find(AtomicLongArray all, int hash) {
    int one = bucket(all, hash);
    int other = bucket(all, hash * MIX);
    for (int i = 0; i < BUCKET; i++) { // the two cache lines are loaded at the same time
      long first = all.getOpaque(one + i);
      long second = all.getOpaque(other + i);
      if (hashOf(first) == hash) {
        return one + i;
      } else if (hashOf(second) == hash) {
        return other + i;
      }
    }
    return -1;
  }

  private static int bucket(AtomicLongArray all, int hash) {
    return (int) ((Integer.toUnsignedLong(hash) * (all.length() / BUCKET)) >>> 32) * BUCKET;
  }

  private static long entry(int hash, int use) {
    return ((long) hash << 32) | Integer.toUnsignedLong(use);
  }

  /** The accesses, after the frequency has lost 1 for each minute that has begun since the last. */
  private static int count(long entry, long now) {
    int count = (int) entry & MOST_COUNT;
    int idle = (minute(now) - ((int) entry >>> COUNT_BITS)) & MINUTES;
    if (idle == 0 || idle == MINUTES) { // a write's stamp may be earlier than the last read
      return count;
    }
    return countOf(frequency(count) - idle);
  }

  /** The least count with that frequency. */
  private static int countOf(int frequency) {
    int steps = frequency - NEW;
    return steps <= 0 ? Math.max(0, NEW + steps) : NEW + steps * (5 * steps - 4);
  }

  /** Redis' scale: the nth step above {@link #NEW} takes 10n - 9 accesses. */
  private static int frequency(int count) {
    return count <= NEW
        ? count
        : Math.min(255, NEW + (int) ((4 + Math.sqrt(16 + 20.0 * (count - NEW))) / 10));
  }

  private static int minute(long now) {
    return (int) (now / 60_000) & MINUTES;
  }

  /** Never 0, which marks a free entry. */
  private static int hash(Key key) {
    CRC32C crc = new CRC32C();
    crc.update(key.bytes().array());
    return ((int) crc.getValue() * MIX) | 1;
  }

  private static int hashOf(long entry) {
    return (int) (entry >>> 32);
  }
}
