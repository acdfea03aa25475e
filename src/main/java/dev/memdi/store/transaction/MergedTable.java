package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Database;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.command.Keys;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.store.eviction.LookupCounter;
import dev.memdi.table.Elements;
import dev.memdi.table.RankedCells;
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
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of all shards as one table, for one run of a batch. It notes the revision of each key
 * that is touched. Its changes reach no shard. A key that has expired counts as absent.
 */
public final class MergedTable implements WritableTable, LookupCounter {
  private static final int BYTES_PER_KEY = 48;

  /** The heap for a key that was touched or asked for, besides its name. */
  private static final int HEAP_PER_KEY = 200;

  private static final int PAGE = 1000;

  /** Snapshots of the shards of a keyspace. */
  public interface Shards {
    int count();

    /**
     * The same snapshot each time; null if the run can't use the shard. It then counts as empty.
     */
    @Nullable Table copy(int shard);

    /** The same time for the whole run. */
    long shardTime(int shard);

    /** The node's wall clock, the same for the whole run. */
    long epochMicros();

    CommitRules rules();

    /** The answer of the shard's leader. It is worthless if the run then {@link #lacksData}. */
    ShardQuestion.Answer ask(int shard, ShardQuestion question);

    /** Writes that take precedence over the snapshots; null unless the batch is pipelined. */
    @Nullable UncommittedWrites uncommitted();

    /** Whether the run has missed data, and so will be repeated. */
    boolean lacksData();

    /** See {@link dev.memdi.api.WriteBounds#allowsLargeData}. */
    boolean allowsLargeData();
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
      return isUnder(prefix, key);
    }
  }

  /** What the run knows of a key. */
  private static final class Touched {
    final Key key;
    StoredValue stored; // a removal if the key is absent
    int uses;
    @Nullable List<Cause> causes; // null until a request has changed it

    Touched(Key key, StoredValue stored) {
      this.key = key;
      this.stored = stored;
    }
  }

  final Shards shards;
  private final int shardCount;
  private final MergedElements elements = new MergedElements();
  private final Map<Key, Touched> touched = new HashMap<>();
  private final List<Touched> changed = new ArrayList<>();
  private final SortedMap<Integer, Map<Key, Long>> revisions = new TreeMap<>();
  private final Map<Integer, SeenDeadlines> deadlines = new HashMap<>();
  private final List<Flush> flushes = new ArrayList<>();
  private final List<Key> absent = new ArrayList<>(); // touched, and in no shard
  private final Map<Bytes, Long> counts = new HashMap<>(); // of the prefixes that were counted
  private @Nullable MergedNames names; // most runs list nothing
  private @Nullable Touched last; // a command asks for its key about five times
  private boolean listed;
  private boolean lacksRevision;
  private long heap;
  private long bytes;
  private long visited;
  private long hits;
  private long misses;

  public MergedTable(Shards shards) {
    this.shards = shards;
    this.shardCount = shards.count();
  }

  public int shardOf(Key key) {
    return HashSlot.shardOf(key, shardCount);
  }

  public boolean hasOneShard() {
    return shardCount == 1;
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
    long end = stored.end();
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

  /** Records that the run depends on the revision of a value. */
  public void usesRevisionOf(StoredValue stored) {
    lacksRevision |= stored.revision() == PendingRevisions.UNCOMMITTED;
  }

  /** Whether the run is invalid, since it needed a revision that is not known yet. */
  public boolean lacksRevision() {
    return lacksRevision;
  }

  /** About how many keys all listings have read. */
  public long visited() {
    return visited + (names == null ? 0 : names.visited());
  }

  /** About the heap for the keys that the run has touched, without their changes. */
  public long heap() {
    return heap;
  }

  public boolean lacksData() {
    return shards.lacksData();
  }

  /** An upper bound for the size of the touched keys and of all changes. */
  public long bytes() {
    return bytes + elementBytes();
  }

  /** The part of these for changed elements, which the effects may compress. */
  public long elementBytes() {
    return elements.writtenBytes();
  }

  /** A request that has ended has changed a key. */
  public void changed(Key key, List<Cause> causes) {
    Touched entry = touch(key);
    if (entry.causes == null) {
      entry.causes = new ArrayList<>(causes);
      changed.add(entry);
    } else {
      causes.forEach(entry.causes::add); // addAll would copy them first
    }
  }

  public boolean hasChanges() {
    return !changed.isEmpty();
  }

  /** Visits the writes that give the changed keys in their shards the state that they have here. */
  public void writes(LongConsumer packed, BiConsumer<Key, ShardEffects.KeyWrite> visitor) {
    for (Touched entry : changed) {
      StoredValue stored = entry.stored;
      List<Cause> causes = Objects.requireNonNull(entry.causes);
      packed.accept(stored.length());
      visitor.accept(
          entry.key,
          !stored.isRemoval() && stored.hasElements()
              ? elements.writeOf(
                  stored, causes, new ElementPacker(shards.allowsLargeData(), packed))
              : new ShardEffects.KeyWrite(stored, causes, false, List.of()));
    }
  }

  Elements elementsOf(Key key) {
    return elements.storageOf(touch(key).stored.number());
  }

  /**
   * Hides all keys with a prefix, within the database of the prefix. Returns those that were
   * touched before, which the caller must remove.
   */
  public List<Key> flush(Bytes prefix, long revision, int position) {
    Flush flush = new Flush(prefix, revision, position, new ArrayList<>());
    flushes.add(flush);
    bytes += (long) shards.count() * (BYTES_PER_KEY + prefix.length());
    counts.clear();
    forEachShard((_, _) -> {});
    return touched.values().stream()
        .filter(it -> !it.stored.isRemoval() && flush.covers(it.key))
        .map(it -> it.key)
        .sorted()
        .toList();
  }

  /** Undoes the flushes of a request from that position on. */
  public void undoFlushes(long revision, int position) {
    while (!flushes.isEmpty()
        && flushes.getLast().revision == revision
        && flushes.getLast().position >= position) {
      flushes.removeLast().hidden.forEach(touched::remove);
      last = null;
      counts.clear();
      if (names != null) {
        names.forgetHidden();
      }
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
    if (names == null) {
      MergedNames first = new MergedNames();
      touched.forEach((key, it) -> first.touched(key, !it.stored.isRemoval()));
      names = first;
    }
    MergedNames.Page page = names.page(prefix, after.orElse(null), limit);
    boolean isFlushed = flushOf(new Key(prefix)) != null;
    forEachShard((copy, shard) -> {
      if (!isFlushed) {
        page.add(
            shard,
            copy,
            stored -> {
              Key key = new Key(stored.key());
              return isDue(stored, shard) || flushOf(key) != null || touched.containsKey(key);
            });
      }
    });
    return page.keys;
  }

  /** The number of keys with a prefix, within its database. Later changes keep it up to date. */
  public long count(Bytes prefix) {
    Long count = counts.get(prefix);
    if (count == null) {
      count =
          flushes.isEmpty() && shards.allowsLargeData()
              ? countInShards(prefix)
              : countNames(prefix);
      counts.put(prefix, count);
    }
    return count;
  }

  private long countInShards(Bytes prefix) {
    long[] count = {0};
    forEachShard((_, shard) -> {
      long time = shards.shardTime(shard);
      // A snapshot has no deadlines, so it would count the expired keys that are still stored.
      count[0] +=
          shards.ask(shard, new ShardQuestion(ShardQuestion.Kind.COUNT, prefix, time)).number();
      // any deadline up to then may have counted
      deadlines.put(shard, new SeenDeadlines(time, time + 1));
      Objects.requireNonNull(revisions.get(shard))
          .forEach((key, revision) -> {
            if (isUnder(prefix, key)) {
              count[0] += (get(key) == null ? 0 : 1) - (revision == 0 ? 0 : 1);
            }
          });
    });
    visited += touched.size();
    return count[0];
  }

  private long countNames(Bytes prefix) {
    List<Key> page = names(prefix, Optional.empty(), PAGE);
    long count = page.size();
    while (page.size() == PAGE) {
      page = names(prefix, Optional.of(page.getLast()), PAGE);
      count += page.size();
    }
    return count;
  }

  /** Draws among the stored keys with a prefix, and all others that the run may have created. */
  public DrawnKey draw(Bytes prefix, long seed) {
    if (!flushes.isEmpty()) {
      return DrawnKey.NONE; // few stored keys count, so the caller lists them
    }
    List<DrawnKey> parts = new ArrayList<>(List.of(DrawnKey.among(absent, seed)));
    forEachShard((copy, shard) -> {
      if (copy.keys() instanceof RankedCells) {
        parts.add(copy.draw(prefix, seed));
      } else { // the ranks of an engine or of another node would take a scan here
        var drawn = shards.ask(shard, new ShardQuestion(ShardQuestion.Kind.DRAW, prefix, seed));
        parts.add(new DrawnKey(drawn.number(), drawn.key()));
      }
    });
    return DrawnKey.join(parts, seed).filter(key -> isUnder(prefix, key) && get(key) != null);
  }

  /** Makes the run depend on all keys of all shards, and visits those that it may use. */
  private void forEachShard(ObjIntConsumer<Table> visitor) {
    listed = true;
    for (int shard = 0; shard < shards.count(); shard++) {
      Table copy = shards.copy(shard);
      if (copy != null) {
        revisions.computeIfAbsent(shard, _ -> new LinkedHashMap<>());
        var _ = shards.shardTime(shard);
        visitor.accept(copy, shard);
      }
    }
  }

  private static boolean isUnder(Bytes prefix, Key key) {
    return key.bytes().startsWith(prefix) && Database.of(key) == Database.of(new Key(prefix));
  }

  @Override
  public @Nullable StoredValue get(Key key) {
    StoredValue stored = touch(key).stored;
    return stored.isRemoval() ? null : stored;
  }

  private @Nullable Touched find(Key key) {
    if (last == null || !last.key.equals(key)) {
      last = touched.get(key);
    }
    return last;
  }

  private Touched touch(Key key) {
    Touched entry = find(key);
    if (entry == null) {
      entry = new Touched(key, load(key));
      touched.put(key, entry);
      last = entry;
      heap += HEAP_PER_KEY + 2L * key.bytes().length();
      if (names != null && !entry.stored.isRemoval()) {
        names.touched(key, true);
      }
    }
    return entry;
  }

  /** A command has used a key. */
  public void used(Key key) {
    Touched entry = find(key);
    if (entry != null) { // else its flush was undone
      entry.uses++;
    }
  }

  /**
   * The uses of a shard's keys, less one for each changed key, since its write counts. No zeros.
   */
  public Map<Key, Integer> furtherUses(int shard) {
    Map<Key, Integer> further = new LinkedHashMap<>();
    for (Key key : revisions.getOrDefault(shard, Map.of()).keySet()) {
      Touched entry = touch(key);
      int times = entry.uses - (writtenBytes(entry.stored) > 0 ? 1 : 0);
      if (times != 0 && !entry.stored.isRemoval() && Database.of(key) != Database.SCRIPTS) {
        further.put(key, times);
      }
    }
    return further;
  }

  @Override
  public void lookedUp(long found, long missed) {
    hits += found;
    misses += missed;
  }

  /** An action that counts the run's hits and misses. It does not keep this table. */
  public Runnable counting(LookupCounter counter) {
    long found = hits;
    long missed = misses;
    return () -> counter.lookedUp(found, missed);
  }

  /** See {@link Keys#use}. It needs no lock or check. */
  public long use(Key key, boolean frequency) {
    Touched entry = find(key);
    if (entry == null ? flushOf(key) != null : entry.stored.isRemoval()) {
      return Keys.NO_KEY;
    }
    var kind = frequency ? ShardQuestion.Kind.FREQUENCY : ShardQuestion.Kind.IDLE_TIME;
    long use = shards.ask(shardOf(key), new ShardQuestion(kind, key.bytes(), 0)).number();
    heap += HEAP_PER_KEY + key.bytes().length();
    if (entry == null || use == Keys.NOT_RECORDED) {
      return use;
    } else if (use == Keys.NO_KEY) {
      return frequency ? KeyAccesses.NEW : 0;
    }
    return frequency || entry.uses == 0 ? use : 0;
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
    UncommittedWrites earlier = shards.uncommitted();
    UncommittedWrites.Version written = earlier == null ? null : earlier.get(key);
    StoredValue stored = written == null ? copy.get(key) : written.stored();
    long revision = 0;
    if (stored == null || stored.isRemoval() || isDue(stored, shard)) {
      if (stored == null) {
        absent.add(key);
      }
      stored = StoredValue.removal(key.bytes(), 0);
    } else if (written == null) {
      revision = stored.revision();
      stored = renumber(stored, copy.elements(), Optional.empty());
    } else {
      revision = PendingRevisions.ofBatch(written.writer());
      stored = stored.as(key.bytes(), PendingRevisions.UNCOMMITTED, stored.deadline());
      stored = renumber(stored, written.elements(), Optional.of(key));
    }
    revisions.computeIfAbsent(shard, _ -> new LinkedHashMap<>()).put(key, revision);
    bytes += BYTES_PER_KEY + 2L * key.bytes().length();
    return stored;
  }

  private StoredValue renumber(StoredValue stored, @Nullable Elements in, Optional<Key> holder) {
    return stored.hasElements()
        ? stored.withNumber(elements.add(Objects.requireNonNull(in), stored.number(), holder))
        : stored;
  }

  @Override
  public @Nullable StoredValue put(byte[] name, StoredValue stored) {
    return put(touch(new Key(Bytes.wrap(name))), stored);
  }

  private @Nullable StoredValue put(Touched entry, StoredValue stored) {
    Key key = entry.key;
    StoredValue before = entry.stored.isRemoval() ? null : entry.stored;
    entry.stored = stored;
    bytes += writtenBytes(stored) - writtenBytes(before); // a key counts once
    if ((before == null) != stored.isRemoval()) {
      counts.replaceAll((prefix, count) ->
          !isUnder(prefix, key) ? count : before == null ? count + 1 : count - 1);
      if (names != null) {
        names.touched(key, before == null);
      }
    }
    return before;
  }

  private static long writtenBytes(@Nullable StoredValue stored) {
    return stored == null || stored.revision() <= PendingRevisions.UNCOMMITTED
        ? 0
        : BYTES_PER_KEY + stored.length();
  }

  @Override
  public @Nullable StoredValue remove(Key key) {
    return put(touch(key), StoredValue.removal(key.bytes(), 0));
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
