package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.WritableTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of all shards as one table, for one run of a batch. It notes the revision of each key
 * that is touched. Its changes reach no shard. A key that has expired counts as absent.
 */
public final class MergedTable implements WritableTable {
  private static final int BYTES_PER_KEY = 48;

  /** Copies of the shards of a keyspace. */
  public interface Shards {
    int count();

    /** The same copy each time; null if the run can't use the shard. It then counts as empty. */
    @Nullable Table copy(int shard);

    /** The same time for the whole run. */
    long shardTime(int shard);

    /** The node's wall clock, the same for the whole run. */
    long epochMicros();

    CommitRules rules();

    /** Whether all nodes can read the effects of {@code Feature.LARGE_DATA}. */
    default boolean allowsLargeData() {
      return false;
    }
  }

  /**
   * The deadlines around the run's time, among those that it has read in one shard. The run would
   * have seen the same keys at any time from {@code passed} on and before {@code next}.
   */
  public record SeenDeadlines(long passed, long next) {
    private static final SeenDeadlines NONE =
        new SeenDeadlines(Long.MIN_VALUE, StoredValue.NO_DEADLINE);
  }

  /**
   * @param revision that of its request
   * @param position the number of that request's changes before it
   * @param hidden the keys that count as absent only because of it
   */
  private record Flush(Bytes prefix, long revision, int position, List<Key> hidden) {
    boolean covers(Key key) {
      return key.bytes().startsWith(prefix) && Database.of(key) == Database.of(new Key(prefix));
    }
  }

  final Shards shards;
  private final MergedElements elements = new MergedElements();
  private final Map<Key, StoredValue> touched = new HashMap<>(); // with removals for absent keys
  private final SortedMap<Integer, Map<Key, Long>> revisions = new TreeMap<>();
  private final Map<Integer, SeenDeadlines> deadlines = new HashMap<>();
  private final List<Flush> flushes = new ArrayList<>();
  private boolean listed;
  private long bytes;
  private long visited;

  public MergedTable(Shards shards) {
    this.shards = shards;
  }

  public int shardOf(Key key) {
    return HashSlot.shardOf(HashSlot.of(key), shards.count());
  }

  public long shardTime(Key key) {
    return shards.shardTime(shardOf(key));
  }

  /** The time of the run. That of a shard differs from it only if its clock is far off. */
  public long moment() {
    return shards.shardTime(0);
  }

  /** By shard, the keys that were touched, with the revisions that they had; 0 if absent. */
  public SortedMap<Integer, Map<Key, Long>> revisions() {
    return revisions;
  }

  public SeenDeadlines deadlines(int shard) {
    return deadlines.getOrDefault(shard, SeenDeadlines.NONE);
  }

  /** Whether a key has expired. A hash with expired fields may have further deadlines anywhere. */
  private boolean isDue(StoredValue stored, int shard) {
    long next = stored.nextDeadline();
    if (next == StoredValue.NO_DEADLINE) {
      return false;
    }
    long time = shards.shardTime(shard);
    boolean due = stored.isDue(time);
    long end = Math.min(stored.deadline(), stored.endOfFields());
    SeenDeadlines seen = deadlines(shard);
    deadlines.put(
        shard,
        new SeenDeadlines(
            next > time ? seen.passed : Math.max(seen.passed, Math.min(end, time)),
            due ? seen.next : Math.min(seen.next, Math.max(next, time + 1))));
    return due;
  }

  /** Whether keys were listed, so that the run depends on all keys of all shards. */
  public boolean wasListed() {
    return listed;
  }

  /** About how many keys all listings have read. */
  public long visited() {
    return visited;
  }

  /** An upper bound for the size of the touched keys and of all changes. */
  public long bytes() {
    return bytes + elementBytes();
  }

  /** The part of these for changed elements, which the effects may compress. */
  public long elementBytes() {
    return elements.writtenBytes();
  }

  /** The write that gives a key in its shard the state that it has here. */
  public ShardEffects.KeyWrite writeOf(Key key, List<Cause> causes) {
    StoredValue stored = Objects.requireNonNull(touched.get(key));
    return !stored.isRemoval() && stored.hasElements()
        ? elements.writeOf(stored, causes, shards.allowsLargeData())
        : new ShardEffects.KeyWrite(stored, causes, false, List.of());
  }

  /**
   * Hides all keys with a prefix, within the database of the prefix. Returns those that were
   * touched before, which the caller must remove.
   */
  public List<Key> flush(Bytes prefix, long revision, int position) {
    Flush flush = new Flush(prefix, revision, position, new ArrayList<>());
    flushes.add(flush);
    bytes += (long) shards.count() * (BYTES_PER_KEY + prefix.length());
    var _ = names(prefix, Optional.empty(), 0); // makes the run depend on all shards
    return touched.entrySet().stream()
        .filter(key -> !key.getValue().isRemoval() && flush.covers(key.getKey()))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /** Undoes the flushes of a request from that position on. */
  public void undoFlushes(long revision, int position) {
    while (!flushes.isEmpty()
        && flushes.getLast().revision == revision
        && flushes.getLast().position >= position) {
      flushes.removeLast().hidden.forEach(touched::remove);
    }
  }

  /** The prefixes whose keys each shard must remove before it applies the writes. */
  public List<Bytes> flushed() {
    return flushes.isEmpty() ? List.of() : flushes.stream().map(Flush::prefix).distinct().toList();
  }

  private @Nullable Flush flushOf(Key key) {
    for (Flush flush : flushes) {
      if (flush.covers(key)) {
        return flush;
      }
    }
    return null;
  }

  /** The first keys with a prefix, in order, within the database of the prefix. */
  public List<Key> names(Bytes prefix, Optional<Key> after, int limit) {
    listed = true;
    visited += touched.size() / 8; // these are in memory, and most are passed over
    List<Key> names = new ArrayList<>();
    for (int shard = 0; shard < shards.count(); shard++) {
      Table copy = shards.copy(shard);
      if (copy != null) {
        revisions.putIfAbsent(shard, new LinkedHashMap<>());
        var _ = shards.shardTime(shard);
        if (flushOf(new Key(prefix)) != null) {
          continue;
        }
        int number = shard;
        long enough = (long) names.size() + limit;
        copy.scan(
            prefix,
            after.orElse(null),
            stored -> {
              visited++;
              Key key = new Key(stored.key());
              return isDue(stored, number)
                  || flushOf(key) != null
                  || touched.containsKey(key)
                  || (names.add(key) && names.size() < enough);
            });
      }
    }
    touched.forEach((key, stored) -> {
      if (!stored.isRemoval()
          && key.bytes().startsWith(prefix)
          && Database.of(key) == Database.of(new Key(prefix))
          && after.filter(last -> last.compareTo(key) >= 0).isEmpty()) {
        names.add(key);
      }
    });
    return names.stream().sorted().limit(limit).toList();
  }

  @Override
  public @Nullable StoredValue get(Key key) {
    StoredValue stored = touched.get(key);
    if (stored == null) {
      stored = load(key);
      touched.put(key, stored);
    }
    return stored.isRemoval() ? null : stored;
  }

  private StoredValue load(Key key) {
    Flush flush = flushOf(key);
    if (flush != null) {
      flush.hidden.add(key);
      bytes += BYTES_PER_KEY + key.bytes().length();
      return StoredValue.removal(key.bytes(), 0);
    }
    int shard = shardOf(key);
    Table copy = shards.copy(shard);
    if (copy == null) {
      return StoredValue.removal(key.bytes(), 0);
    }
    var _ = shards.shardTime(shard); // a run that lacks the clocks' skews must learn that now
    StoredValue stored = copy.get(key);
    if (stored == null || isDue(stored, shard)) {
      stored = StoredValue.removal(key.bytes(), 0);
    } else if (stored.hasElements()) {
      stored = stored.withNumber(elements.add(copy.elements(), stored.number()));
    }
    revisions.computeIfAbsent(shard, _ -> new LinkedHashMap<>()).put(key, stored.revision());
    bytes += BYTES_PER_KEY + 2L * key.bytes().length();
    return stored;
  }

  @Override
  public @Nullable StoredValue put(byte[] name, StoredValue stored) {
    Key key = new Key(Bytes.wrap(name));
    StoredValue before = get(key);
    touched.put(key, stored);
    bytes += writtenBytes(stored) - writtenBytes(before); // a key counts once
    return before;
  }

  private static long writtenBytes(@Nullable StoredValue stored) {
    return stored == null || stored.revision() < PendingRevisions.FIRST
        ? 0
        : BYTES_PER_KEY + stored.length();
  }

  @Override
  public @Nullable StoredValue remove(Key key) {
    return put(key.bytes().array(), StoredValue.removal(key.bytes(), 0));
  }

  @Override
  public Elements elements() {
    return elements;
  }

  /** Nothing expires during a run. */
  @Override
  public long nextDeadline() {
    return StoredValue.NO_DEADLINE;
  }

  @Override
  public List<Key> due(long shardTime, int limit) {
    return List.of();
  }
}
