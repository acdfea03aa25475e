package dev.memdi.store.transaction;

import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.table.StoredValue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the scripts of one run their {@code TIME}, in microseconds. It is the shard's time, by
 * which keys expire, or the wall clock if these are far apart.
 *
 * <p>Each shard has the last such time in a hidden key, which a run reads and writes like any
 * other. So the times rise in the order of the commits, whichever coordinator has made them. The
 * value is a stored format: that time, and the shard's time.
 */
public final class ScriptClock {
  /** The start of the hidden keys' names. */
  public static final String KEY_NAME = Database.CLOCK + "time";

  /** Behind an earlier time, it runs slower than the shard's clock until it has caught up. */
  private static final long SLOW_MICROS_PER_MILLI = 900;

  private static final Map<Integer, List<Key>> KEYS = new ConcurrentHashMap<>(); // by shard count

  private final MergedTable table;
  private final Set<Integer> shards = new TreeSet<>(); // whose key was read
  private long last; // the latest time that a script has got
  private long ahead; // where a slow clock is that began at such a time

  public ScriptClock(MergedTable table) {
    this.table = table;
  }

  /** A time after those of all scripts that have used these keys, or the run's shards so far. */
  public long next(List<Key> keys) {
    keys.forEach(key -> read(table.shardOf(key)));
    readUsedShards();
    long shardTime = table.moment();
    long wall = table.shards.epochMicros();
    long now =
        Math.abs(shardTime - wall / 1000) <= Step.AsOf.TOLERANCE.toMillis()
            ? shardTime * 1000 + wall % 1000
            : wall;
    last = now > last ? now : Math.max(last + 1, ahead);
    return last;
  }

  /** Whether the script has since used a shard that knows its time or a later one. */
  public boolean isOutdated(long micros) {
    return readUsedShards() >= micros;
  }

  private long readUsedShards() {
    long latest = 0;
    for (int shard : List.copyOf(table.revisions().keySet())) {
      latest = Math.max(latest, read(shard));
    }
    return latest;
  }

  /** Returns the shard's last time, or 0 if that is known already. */
  private long read(int shard) {
    StoredValue stored = shards.add(shard) ? table.get(keyOf(shard)) : null;
    if (stored == null || !table.shards.rules().timeRises()) {
      return 0;
    }
    ByteReader in = stored.reader();
    long micros = in.takeLong();
    long elapsed = table.shards.shardTime(shard) - in.takeLong();
    if (micros > last) {
      last = micros;
      ahead = micros + elapsed * SLOW_MICROS_PER_MILLI;
    }
    return micros;
  }

  public boolean wasRead() {
    return !shards.isEmpty();
  }

  /** Passes on the new value of each shard's key. */
  public void save(BiConsumer<Integer, StoredValue> writes) {
    for (int shard : shards) {
      ByteWriter out = new ByteWriter();
      out.putLong(last);
      out.putLong(table.shards.shardTime(shard));
      writes.accept(shard, StoredValue.of(keyOf(shard).bytes(), out, 0, StoredValue.NO_DEADLINE));
    }
  }

  /** The later of a shard's own value and that of a shard whose clock is {@code shift} behind. */
  public static StoredValue later(@Nullable StoredValue own, StoredValue other, long shift) {
    ByteReader in = other.reader();
    long micros = in.takeLong();
    if (own != null && own.reader().takeLong() >= micros) {
      return own;
    }
    ByteWriter out = new ByteWriter();
    out.putLong(micros);
    out.putLong(in.takeLong() + shift);
    return StoredValue.of(other.key(), out, other.revision(), StoredValue.NO_DEADLINE);
  }

  private Key keyOf(int shard) {
    return KEYS.computeIfAbsent(
            table.shards.count(), all -> Database.hiddenInEachShard(KEY_NAME, all))
        .get(shard);
  }
}
