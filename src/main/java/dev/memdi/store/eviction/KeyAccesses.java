package dev.memdi.store.eviction;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.command.Keys;
import dev.memdi.command.registry.KeyLookups;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records how recently or how often each key of a shard was used. Any thread may record an access.
 * Only the store's thread starts and stops it. Without an eviction policy it records only reads,
 * and {@link WriteTimes} has the rest.
 *
 * <p>A key without an entry in its {@link AccessTable} counts as unused since the start. An entry
 * has one of these forms:
 *
 * <pre>
 *   time of the last access in ticks, 32 bits
 *   minute of the last access, 13 bits | accesses, 19 bits
 * </pre>
 */
public final class KeyAccesses {
  /** Each table grows on its own, so a reader waits only for a small part of the keys. */
  private static final int TABLES = 16;

  private static final int MIX = 0x9E3779B9;
  private static final int COUNT_BITS = 19;
  private static final int MAX_COUNT = (1 << COUNT_BITS) - 1;
  private static final int MINUTES = (1 << (Integer.SIZE - COUNT_BITS)) - 1;

  /** Far less than the 248 days after which the time in an entry wraps around. */
  private static final long MAX_GIVEN_IDLE_SECONDS = 100 * 86_400;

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
  private static final class Entries implements AccessTable.Rules {
    final Measure measure;
    final long since;
    final WriteTimes writes = new WriteTimes();
    private final AccessTable[] tables = new AccessTable[TABLES];
    private final ReadBuffer[] buffers; // only without eviction, which asks often

    Entries(Measure measure, long since, long maxBytes) {
      this.measure = measure;
      this.since = since;
      Arrays.setAll(tables, _ -> new AccessTable(this, maxBytes / TABLES));
      this.buffers = new ReadBuffer[measure == Measure.READS ? TABLES : 0];
      Arrays.setAll(buffers, at -> new ReadBuffer(tables[at]));
    }

    void touch(int hash, long now) {
      if (buffers.length > 0) {
        buffers[part(hash)].add(hash, tick(now), now);
      } else if (!table(hash).update(hash, now)) {
        table(hash).touch(hash, now);
      }
    }

    /** The table with all reads so far. */
    AccessTable drained(int hash) {
      if (buffers.length > 0) {
        buffers[part(hash)].drain();
      }
      return table(hash);
    }

    AccessTable table(int hash) {
      return tables[part(hash)];
    }

    private static int part(int hash) {
      return (hash >>> 1) % TABLES;
    }

    boolean lfu() {
      return measure == Measure.FREQUENCY;
    }

    int tick(long time) {
      // constants, since a division by a variable would take as long as the rest of an access
      return (int) (measure == Measure.READS ? time / 100 : time / 10);
    }

    /** The key's entry, or one for an access at the start. */
    int of(Key key, long now) {
      // far enough from a wrap-around
      long start = Math.max(since, now - (lfu() ? NEW * 60_000L : (1L << 30) * measure.tickMillis));
      int hash = hash(key);
      return drained(hash).get(hash, first(start));
    }

    @Override
    public int first(long now) {
      return lfu() ? counted(NEW, now) : tick(now);
    }

    @Override
    public int next(int entry, long now) {
      if (lfu()) {
        return counted(Math.min(MAX_COUNT, count(entry, now) + 1), now);
      }
      // a read may come late from its buffer
      return measure == Measure.READS && tick(now) - entry < 0 ? entry : tick(now);
    }

    @Override
    public long worth(int entry, long now) {
      return lfu() ? frequency(count(entry, now)) : -idleMillis(entry, now);
    }

    long idleMillis(int entry, long now) {
      return Math.max(0, tick(now) - entry) * (long) measure.tickMillis;
    }
  }

  /** Also a follower counts the hits and misses of its reads. */
  public volatile LookupCounter counter = (_, _) -> {};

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
  void start(EvictionPolicy policy, LongSupplier now, long maxBytes) {
    Measure measure =
        policy.isLfu() ? Measure.FREQUENCY : policy.evicts() ? Measure.RECENCY : Measure.READS;
    Entries old = entries;
    if (old == null || old.measure != measure) {
      entries = new Entries(measure, now.getAsLong(), policy.evicts() ? maxBytes : maxBytes / 2);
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

  /** Records a read with that result. Edges count the hits of the plain reads. */
  public void read(Operation.Read read, Result result, OrderedCells keys, long now) {
    switch (read) {
      case Operation.Get(Key key) when !(result instanceof Result.Missing) -> touch(key, now);
      case Operation.GetMany(List<Key> all) when result instanceof Result.Many(var parts) -> {
        for (int i = 0; i < parts.size(); i++) {
          if (!(parts.get(i) instanceof Result.Missing)) {
            touch(all.get(i), now);
          }
        }
      }
      case Operation.ReadEach(var all) when result instanceof Result.Many(var parts) -> {
        for (int i = 0; i < parts.size(); i++) {
          read(all.get(i), parts.get(i), keys, now);
        }
      }
      case Operation.Read _
          when result instanceof Result.Failed(var why) && !(why instanceof Refusal.Invalid) -> {}
      case Operation.Call(var call) -> {
        boolean touches = KeyLookups.touches(call, true);
        KeyLookups.counted(call).forEach(key -> lookUp(key, touches, keys, now));
      }
      case Operation.Elements elements -> lookUp(elements.key(), true, keys, now);
      default -> {}
    }
  }

  /** A key with an entry exists. Another one is looked for in {@code keys}. */
  private void lookUp(Key key, boolean touches, OrderedCells keys, long now) {
    Entries known = touches ? entries : null;
    int hash = known == null ? 0 : hash(key);
    boolean exists = known != null && known.table(hash).update(hash, now);
    if (!exists) {
      StoredValue stored = keys.get(key.bytes().array());
      exists = stored != null && !stored.isRemoval() && !stored.isDue(now);
      if (exists && known != null) {
        known.touch(hash, now);
      }
    }
    counter.lookedUp(key, exists);
  }

  /** Records an access of a key that exists. */
  public void touch(Key key, long now) {
    touch(key, 1, now);
  }

  public void touch(Key key, int times, long now) {
    Entries known = entries;
    if (known != null) {
      int hash = hash(key);
      for (int left = Math.min(times, known.lfu() ? MAX_COUNT : 1); left > 0; left--) {
        known.touch(hash, now);
      }
    }
  }

  /**
   * A write that is no use has changed a key, and it does not {@link #recordsWrites}. An entry for
   * the new revision then replaces the time of that write.
   */
  public void keepIdleTime(Key key, long before, long revision, long now) {
    Entries known = entries;
    if (known != null) {
      int hash = hash(key, revision);
      known.table(hash).put(hash, known.tick(lastUse(known, key, before, now)), now);
    }
  }

  /** See {@link Keys#setUse}. */
  public void setUse(Key key, boolean frequency, long amount, long now) {
    Entries known = entries;
    if (known != null && known.measure == (frequency ? Measure.FREQUENCY : Measure.RECENCY)) {
      int use =
          frequency
              ? counted(countOf((int) amount), now)
              : known.tick(now - 1000 * Math.min(amount, MAX_GIVEN_IDLE_SECONDS));
      int hash = hash(key);
      known.table(hash).put(hash, use, now);
    }
  }

  /** The key was removed. */
  public void forget(Key key) {
    Entries known = entries;
    if (known != null) {
      int hash = hash(key);
      known.drained(hash).remove(hash);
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
    return frequency
        ? frequency(count(known.of(key, now), now))
        : Math.max(0, now - lastUse(known, key, revision, now)) / 1000;
  }

  private static long lastUse(Entries known, Key key, long revision, long now) {
    int hash = hash(key, revision);
    int kept = known.measure == Measure.READS ? known.table(hash).get(hash, 0) : 0;
    long written = kept == 0 ? known.writes.of(revision) : now - known.idleMillis(kept, now);
    return Math.max(now - known.idleMillis(known.of(key, now), now), written);
  }

  private static int counted(int count, long now) {
    return (minute(now) << COUNT_BITS) | count;
  }

  /** The accesses, after the frequency has lost 1 for each minute that has begun since the last. */
  private static int count(int entry, long now) {
    int count = entry & MAX_COUNT;
    int idle = (minute(now) - (entry >>> COUNT_BITS)) & MINUTES;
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

  private static int hash(Key key, long revision) {
    return hash(key) + ((MIX * Long.hashCode(revision)) << 1);
  }

  /** Never 0, which marks a free entry. */
  private static int hash(Key key) {
    CRC32C crc = new CRC32C();
    crc.update(key.bytes().array());
    return ((int) crc.getValue() * MIX) | 1;
  }
}
