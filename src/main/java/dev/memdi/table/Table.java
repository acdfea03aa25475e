package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a shard with their values, ordered by key, the elements of collections, and the
 * deadlines in order of time.
 */
public abstract class Table implements WritableTable {
  /** A read looks at this many expired keys to learn whether it depends on one. */
  private static final int MAX_CHECKED = 64;

  /** The contents of a table at one moment. Thread-safe. */
  public interface View {
    OrderedCells keys();

    /** The elements of its collections. */
    OrderedCells elements();

    Pieces keyPieces(int bytes);

    Pieces elementPieces(int bytes);

    /** The heap of a table that restores it; 0 with an engine. Fast only for a built view. */
    default long footprint() {
      return 0;
    }

    /** Ends the reads. Call it once for each view, since an engine keeps old data for it. */
    void release();
  }

  /**
   * What the heap has of a table at one moment. Thread-safe.
   *
   * @param elements null if the heap has only the recent changes of keys, with their removals
   */
  public record Cached(OrderedCells keys, @Nullable OrderedCells elements) {}

  private final Deadlines deadlines;
  private final TtlCounts ttls = new TtlCounts();
  private DueCounts dueCounts = new DueCounts(StoredValue.NO_DEADLINE);
  private long nextDeadline = StoredValue.NO_DEADLINE; // cached, since every command needs it

  private @Nullable ChangedRows changed;

  protected Table(Deadlines deadlines) {
    this.deadlines = deadlines;
  }

  /** Records all further changes there, or nowhere. A {@link #restore} ends that. */
  public void recordChangesIn(@Nullable ChangedRows rows) {
    changed = rows;
    elements().recordChangesIn(rows);
  }

  public boolean recordsChangesIn(ChangedRows rows) {
    return rows.equals(changed);
  }

  public abstract long count();

  public TtlCounts ttls() {
    return ttls;
  }

  /** The bytes of all keys, elements and values. */
  public abstract long bytes();

  /** The approximate heap size of the keys and elements. */
  public abstract long footprint();

  /** The current contents, which are the state at that log index. */
  public abstract View view(long index);

  public abstract Cached cached();

  public abstract OrderedCells keys();

  /** Returns the previous value. */
  protected abstract @Nullable StoredValue putKey(byte[] key, StoredValue stored);

  /** Returns the previous value. */
  protected abstract @Nullable StoredValue removeKey(byte[] key);

  /** Replaces the contents. The deadlines were cleared. */
  protected abstract void replace(View view);

  @Override
  public @Nullable StoredValue get(Key key) {
    return keys().get(key.bytes().array());
  }

  /** Returns the previous value. */
  public @Nullable StoredValue put(StoredValue stored) {
    return put(stored.key().array(), stored);
  }

  /** Like {@link #put(StoredValue)}, for a caller that has the key of {@code stored} at hand. */
  @Override
  public @Nullable StoredValue put(byte[] key, StoredValue stored) {
    StoredValue before = putKey(key, stored);
    if (changed != null) {
      changed.key(key, before);
    }
    ttls.replace(before, stored);
    long was = before == null ? StoredValue.NO_DEADLINE : before.nextDeadline();
    long next = stored.nextDeadline();
    if (next != StoredValue.NO_DEADLINE && nextDeadline == StoredValue.NO_DEADLINE) {
      dueCounts = new DueCounts(StoredValue.NO_DEADLINE);
    }
    dueCounts.add(before, -1);
    dueCounts.add(stored, 1);
    if (was != next) {
      unschedule(key, was);
      if (next != StoredValue.NO_DEADLINE) {
        deadlines.add(key, next);
        nextDeadline = Math.min(nextDeadline, next);
      }
    }
    return before;
  }

  @Override
  public @Nullable StoredValue remove(Key key) {
    byte[] bytes = key.bytes().array();
    StoredValue before = removeKey(bytes);
    if (before != null) {
      if (changed != null) {
        changed.key(bytes, before);
      }
      ttls.replace(before, null);
      dueCounts.add(before, -1);
      unschedule(bytes, before.nextDeadline());
    }
    return before;
  }

  /** Replaces the contents by those of a view of the same kind of table. */
  public void restore(View view) {
    recordChangesIn(null);
    deadlines.clear();
    ttls.restore(List.of());
    dueCounts = new DueCounts(Long.MIN_VALUE);
    replace(view);
    nextDeadline = deadlines.next();
  }

  @Override
  public long nextDeadline() {
    return nextDeadline;
  }

  @Override
  public List<Key> due(long shardTime, int limit) {
    List<Key> due = new ArrayList<>();
    if (nextDeadline <= shardTime) {
      deadlines.due(shardTime, key -> due.add(new Key(Bytes.wrap(key))) && due.size() < limit);
    }
    return due;
  }

  /** The rows of {@link Deadlines}. */
  public OrderedCells deadlineRows() {
    return deadlines.rows();
  }

  /**
   * Whether a key with one of the prefixes, or one of its fields, may have expired at that time.
   * That is assumed if the table {@link #hasBacklog}.
   */
  public boolean mayHaveDue(List<Bytes> prefixes, long shardTime) {
    List<Key> due = due(shardTime, MAX_CHECKED + 1);
    return due.size() > MAX_CHECKED
        || due.stream().anyMatch(key -> prefixes.stream().anyMatch(key.bytes()::startsWith));
  }

  /** Whether more than a few keys wait for their removal. */
  public boolean hasBacklog(long shardTime) {
    return mayHaveDue(List.of(), shardTime);
  }

  /**
   * Reads about that many of the expired keys that the count of a database would have to read.
   * Returns whether the count is ready.
   */
  public boolean prepareCount(long shardTime, int keys) {
    return dueCounts.approach(shardTime, this, keys);
  }

  /** How many of the {@code stored} keys with the prefix have expired at {@code shardTime}. */
  long countDue(Bytes prefix, long stored, long shardTime) {
    int database = Database.of(new Key(prefix));
    if (prefix.equals(Database.prefix(database)) && dueCounts.advance(shardTime, this)) {
      return dueCounts.under(database, shardTime, this);
    }
    long[] count = {0};
    long[] visited = {0};
    deadlines.due(
        shardTime,
        key -> {
          StoredValue due = Bytes.wrap(key).startsWith(prefix) ? keys().get(key) : null;
          count[0] += due != null && due.isDue(shardTime) ? 1 : 0; // else only some fields are
          return ++visited[0] <= stored;
        });
    if (visited[0] > stored) { // the prefix has fewer keys than have expired
      count[0] = 0;
      byte[] from = prefix.array();
      keys()
          .scan(
              from,
              OrderedCells.behind(from),
              key -> (count[0] += key.isDue(shardTime) ? 1 : 0) >= 0);
    }
    return count[0];
  }

  /** The number of keys with a prefix that have not expired, within the prefix's database. */
  public long countAt(Bytes prefix, long shardTime) {
    long count = count(prefix);
    if (count > 0) {
      count -= nextDeadline > shardTime ? 0 : countDue(prefix, count, shardTime);
      for (Bytes other : Database.hiddenUnder(prefix)) {
        count -= countAt(other, shardTime);
      }
    }
    return count;
  }

  /** Draws among the keys with a prefix, within its database. The key may have expired. */
  public DrawnKey draw(Bytes prefix, long seed) {
    List<Bytes> hidden =
        Database.hiddenUnder(prefix).stream().filter(it -> !keys().isEmpty(it.array())).toList();
    long among = countByRanks(prefix) - hidden.stream().mapToLong(this::countByRanks).sum();
    long rank = rank(prefix.array()) + DrawnKey.rank(seed, among);
    for (Bytes other : hidden) {
      rank += rank(other.array()) <= rank ? countByRanks(other) : 0;
    }
    return new DrawnKey(
        among, Optional.ofNullable(among == 0 ? null : at(rank)).map(it -> new Key(it.key())));
  }

  private long countByRanks(Bytes prefix) {
    byte[] behind = OrderedCells.behind(prefix.array());
    return (behind == null ? count() : rank(behind)) - rank(prefix.array());
  }

  /** The number of keys below that one. */
  protected long rank(byte[] key) {
    return keys().rank(Bytes.EMPTY.array(), key);
  }

  protected @Nullable StoredValue at(long rank) {
    return keys().at(Bytes.EMPTY.array(), rank);
  }

  /** The number of keys that start with {@code prefix}. */
  public long count(Bytes prefix) {
    return prefix.isEmpty() ? count() : keys().count(prefix.array());
  }

  /**
   * Visits the keys that start with {@code prefix}, in order, until the visitor stops. Starts after
   * {@code after} if that is given. Skips the keys of other databases than that of the prefix.
   */
  public void scan(Bytes prefix, @Nullable Key after, BPlusTree.Visitor visitor) {
    scan(keys(), prefix, after, visitor);
  }

  /** The same for the keys of a view. */
  public static void scan(
      OrderedCells keys, Bytes prefix, @Nullable Key after, BPlusTree.Visitor visitor) {
    boolean inside = after != null && after.bytes().compareTo(prefix) >= 0;
    byte[] from =
        after != null && inside ? OrderedCells.after(after.bytes().array()) : prefix.array();
    List<Bytes> hidden = Database.hiddenUnder(prefix);
    byte[] to = OrderedCells.behind(prefix.array());
    List<byte[]> starts = new ArrayList<>(List.of(from));
    while (!starts.isEmpty()) {
      keys.scan(
          starts.removeLast(),
          to,
          stored -> {
            int database = hidden.isEmpty() ? 0 : databaseOf(stored);
            if (database != 0) {
              starts.add(
                  Objects.requireNonNull(OrderedCells.behind(Database.prefix(database).array())));
            }
            return database == 0 && visitor.visit(stored);
          });
    }
  }

  static int databaseOf(StoredValue stored) {
    return stored.startsWith(Database.MARK) ? Database.of(new Key(stored.key())) : 0;
  }

  private void unschedule(byte[] key, long deadline) {
    if (deadline != StoredValue.NO_DEADLINE) {
      deadlines.remove(key, deadline);
      if (deadline == nextDeadline) {
        nextDeadline = deadlines.next();
      }
    }
  }
}
