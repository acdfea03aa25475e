package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys of a {@link MergedTable}: those that the run has touched and that exist, and the
 * untouched ones of the shards. A page costs the same however many keys were touched.
 */
final class MergedNames {
  /** A shorter range of hidden keys is read faster than it is jumped over. */
  private static final int LONG_RANGE = 8;

  private record Place(int shard, int database) {}

  private final Map<Integer, NavigableSet<Key>> touched = new HashMap<>(); // by database

  /** The first and last key of ranges in which a shard has only hidden keys. */
  private final Map<Place, NavigableMap<Key, Key>> hidden = new HashMap<>();

  private long visited;

  void touched(Key key, boolean exists) {
    NavigableSet<Key> keys = touchedIn(Database.of(key));
    var _ = exists ? keys.add(key) : keys.remove(key);
  }

  private NavigableSet<Key> touchedIn(int database) {
    return touched.computeIfAbsent(database, _ -> new TreeSet<>());
  }

  /** Keys that were hidden may be visible again. */
  void forgetHidden() {
    hidden.clear();
  }

  long visited() {
    return visited;
  }

  /** Begins a page with the touched keys. */
  Page page(Bytes prefix, @Nullable Key after, int limit) {
    Page page = new Page(prefix, after, limit);
    Key first = new Key(prefix);
    boolean inside = after != null && after.compareTo(first) >= 0;
    for (Key key :
        touchedIn(page.database).tailSet(after != null && inside ? after : first, !inside)) {
      if (page.keys.size() == limit || !key.bytes().startsWith(prefix)) {
        break;
      }
      page.keys.add(key);
    }
    visited += page.keys.size();
    return page;
  }

  /** The first keys with a prefix, of the shards that were added so far. */
  final class Page {
    final List<Key> keys = new ArrayList<>();
    private final Bytes prefix;
    private final int database;
    private final @Nullable Key after;
    private final int limit;

    private Page(Bytes prefix, @Nullable Key after, int limit) {
      this.prefix = prefix;
      this.database = Database.of(new Key(prefix));
      this.after = after;
      this.limit = limit;
    }

    void add(int shard, Table copy, Predicate<StoredValue> isHidden) {
      var ranges = hidden.computeIfAbsent(new Place(shard, database), _ -> new TreeMap<>());
      ShardScan scan = new ShardScan(this, ranges, isHidden);
      Key from = after;
      do {
        scan.jumpTo = null;
        copy.scan(prefix, from, scan);
        from = scan.jumpTo;
      } while (from != null);
      scan.endRange();
      keys.sort(null); // merges two sorted parts
      keys.subList(Math.min(limit, keys.size()), keys.size()).clear();
    }
  }

  private final class ShardScan implements BPlusTree.Visitor {
    private final List<Key> keys;
    private final int enough;
    private final @Nullable Key end; // later keys don't fit on the page
    private final NavigableMap<Key, Key> ranges;
    private final Predicate<StoredValue> isHidden;
    private @Nullable Key first; // of the hidden keys since the last visible one
    private @Nullable Key last;
    private int length;
    @Nullable Key jumpTo;

    ShardScan(Page page, NavigableMap<Key, Key> ranges, Predicate<StoredValue> isHidden) {
      this.keys = page.keys;
      this.enough = keys.size() + page.limit;
      this.end = !keys.isEmpty() && keys.size() == page.limit ? keys.getLast() : null;
      this.ranges = ranges;
      this.isHidden = isHidden;
    }

    @Override
    public boolean visit(StoredValue stored) {
      visited++;
      Key key = new Key(stored.key());
      if (end != null && key.compareTo(end) > 0) {
        return false;
      }
      if (!isHidden.test(stored)) {
        endRange();
        return keys.add(key) && keys.size() < enough;
      }
      Map.Entry<Key, Key> known = ranges.floorEntry(key);
      if (known == null || known.getValue().compareTo(key) < 0) {
        first = first == null ? key : first;
        last = key;
        length++;
        return true;
      }
      first = first == null ? known.getKey() : first;
      last = known.getValue();
      length = LONG_RANGE;
      jumpTo = last;
      return false;
    }

    void endRange() {
      if (first != null && last != null && length >= LONG_RANGE) {
        ranges.subMap(first, true, last, true).clear();
        ranges.put(first, last);
      }
      first = null;
      length = 0;
    }
  }
}
