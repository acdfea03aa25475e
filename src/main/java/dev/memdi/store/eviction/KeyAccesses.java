package dev.memdi.store.eviction;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.command.DataCommand;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.Table;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records how recently or how often each key of a shard was used. Any thread may record an access;
 * a race loses one, which does no harm. Only the store's thread starts, stops and grows it.
 *
 * <p>It is a hash table whose buckets have the size of a cache line. A full bucket forgets its
 * least used key, and a key without an entry counts as unused. An entry has one of these forms:
 *
 * <pre>
 *   hash 32 bits | time of the last access in 10 ms, 32 bits
 *   hash 32 bits | minute of the last access, 13 bits | accesses, 19 bits
 * </pre>
 */
public final class KeyAccesses {
  private static final int BUCKET = 8;
  private static final int FEWEST_ENTRIES = 256;
  private static final int TICK_MILLIS = 10;
  private static final int COUNT_BITS = 19;
  private static final int MOST_COUNT = (1 << COUNT_BITS) - 1;
  private static final int MINUTES = (1 << (Integer.SIZE - COUNT_BITS)) - 1;

  /** Far less than the 248 days after which the time in an entry wraps around. */
  private static final long MOST_GIVEN_IDLE_SECONDS = 100 * 86_400;

  /** The frequency of a new key, as in Redis. So it is not evicted before it can be read. */
  private static final int NEW = 5;

  /** The entries, which are recorded from the shard time {@code since} on. */
  private record Entries(AtomicLongArray all, boolean lfu, long since, int most) {
    /** The entry with that hash; else a free one of its bucket, or the least used. */
    int place(int hash, long now) {
      int first = (int) ((Integer.toUnsignedLong(hash) * (all.length() / BUCKET)) >>> 32) * BUCKET;
      for (int at = first; at < first + BUCKET; at++) {
        if (hashOf(all.getOpaque(at)) == hash) {
          return at;
        }
      }
      int least = first;
      for (int at = first + 1; at < first + BUCKET; at++) {
        least = worth(all.getOpaque(at), now) < worth(all.getOpaque(least), now) ? at : least;
      }
      return least;
    }

    /** The key's entry, or 0. */
    long of(Key key, long now) {
      int hash = hash(key);
      long entry = all.getOpaque(place(hash, now));
      return hashOf(entry) == hash ? entry : 0;
    }

    long worth(long entry, long now) {
      if (entry == 0) {
        return Long.MIN_VALUE;
      }
      return lfu ? frequency(count(entry, now)) : -idleMillis(entry, now);
    }
  }

  private volatile @Nullable Entries entries;

  public boolean isOn() {
    return entries != null;
  }

  /** Begins to record, unless it already records the same measure. */
  void start(boolean lfu, long now, long mostBytes) {
    Entries old = entries;
    if (old == null || old.lfu != lfu) {
      int most = Math.clamp(mostBytes / Long.BYTES, FEWEST_ENTRIES, 1 << 28) / BUCKET * BUCKET;
      entries = new Entries(new AtomicLongArray(FEWEST_ENTRIES), lfu, now, most);
    }
  }

  void stop() {
    entries = null;
  }

  /** Grows to two entries for each key, when three quarters are in use. */
  public void fit(Table table) {
    Entries old = entries;
    if (old == null || table.count() * 4 <= old.all.length() * 3L || old.all.length() == old.most) {
      return;
    }
    int length = (int) Math.min(old.most, table.count() * 2 / BUCKET * BUCKET);
    Entries grown = new Entries(new AtomicLongArray(length), old.lfu, old.since, old.most);
    for (int at = 0; at < old.all.length(); at++) {
      long entry = old.all.getOpaque(at);
      if (entry != 0) {
        grown.all.setPlain(grown.place(hashOf(entry), old.since), entry);
      }
    }
    entries = grown;
  }

  /** Records a read with that result. As in Redis, a check whether a key exists does not count. */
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
              || DataCommands.of(call.words()).action() instanceof DataCommand.AsksLeader -> {}
      case Operation.Call _, Operation.Elements _, Operation.GetVersions _ -> {
        for (Key key : read.keys()) {
          if (keys.get(key.bytes().array()) != null) {
            touch(key, now);
          }
        }
      }
      default -> {}
    }
  }

  /** Records an access of a key that exists. */
  public void touch(Key key, long now) {
    Entries known = entries;
    if (known == null) {
      return;
    }
    int hash = hash(key);
    int at = known.place(hash, now);
    long old = known.all.getOpaque(at);
    int use = (int) (now / TICK_MILLIS);
    if (known.lfu) {
      int count = hashOf(old) == hash ? Math.min(MOST_COUNT, count(old, now) + 1) : NEW;
      use = (minute(now) << COUNT_BITS) | count;
    }
    long entry = ((long) hash << 32) | Integer.toUnsignedLong(use);
    if (entry != old) { // readers of a hot key share its cache line
      known.all.setOpaque(at, entry);
    }
  }

  /** See {@link dev.memdi.command.Keys#setUse}. */
  public void setUse(Key key, boolean frequency, long amount, long now) {
    Entries known = entries;
    if (known != null && known.lfu == frequency) {
      int use =
          frequency
              ? (minute(now) << COUNT_BITS) | countOf((int) amount)
              : (int) ((now - 1000 * Math.min(amount, MOST_GIVEN_IDLE_SECONDS)) / TICK_MILLIS);
      int hash = hash(key);
      known.all.setOpaque(
          known.place(hash, now), ((long) hash << 32) | Integer.toUnsignedLong(use));
    }
  }

  /** The key was removed. */
  public void forget(Key key) {
    Entries known = entries;
    if (known != null) {
      int hash = hash(key);
      int at = known.place(hash, known.since);
      if (hashOf(known.all.getOpaque(at)) == hash) {
        known.all.setOpaque(at, 0);
      }
    }
  }

  /** Orders keys for eviction: the lowest goes first. */
  long worth(Key key, long now) {
    Entries known = entries;
    return known == null ? 0 : known.worth(known.of(key, now), now);
  }

  /** See {@link dev.memdi.command.Keys#use}. */
  public OptionalLong use(Key key, boolean frequency, long now) {
    Entries known = entries;
    if (known == null || known.lfu != frequency) {
      return OptionalLong.empty();
    }
    long entry = known.of(key, now);
    long idle = entry == 0 ? Math.max(0, now - known.since) : idleMillis(entry, now);
    return OptionalLong.of(frequency ? frequency(count(entry, now)) : idle / 1000);
  }

  private static long idleMillis(long entry, long now) {
    return Math.max(0, (int) (now / TICK_MILLIS) - (int) entry) * (long) TICK_MILLIS;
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
    return ((int) crc.getValue() * 0x9E3779B9) | 1;
  }

  private static int hashOf(long entry) {
    return (int) (entry >>> 32);
  }
}
