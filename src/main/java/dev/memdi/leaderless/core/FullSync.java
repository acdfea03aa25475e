package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Cuts a snapshot of all keys into pages, for anti-entropy and for snapshots on disk. */
public final class FullSync {
  private final DotSet vector;
  private final KeyTable.View view;
  private final List<Range> ranges;
  private final NavigableMap<Key, DotSet> open; // of keys that were not sent
  private final Map<Key, DotSet> collections = new HashMap<>(); // those with open context
  private Optional<Key> after = Optional.empty();
  private boolean over;
  private long scanned;

  FullSync(DotSet vector, KeyTable.View view, List<Range> ranges, Map<Key, DotSet> open) {
    this.vector = vector;
    this.view = view;
    this.ranges = List.copyOf(ranges);
    this.open = new TreeMap<>(open);
    open.forEach((key, seen) -> {
      if (TableKeys.isCollection(key)) {
        collections.put(key, seen);
      }
    });
  }

  /**
   * The collection of a row, if it has open context. Such a collection is never split over pages:
   * the receiver of that context must know all its elements.
   */
  private Optional<Key> undivided(Key row) {
    return collections.isEmpty() || !TableKeys.isElement(row)
        ? Optional.empty()
        : Optional.of(TableKeys.collection(row)).filter(collections::containsKey);
  }

  private boolean isDivided(List<Put.Item> items, Key next) {
    Optional<Key> last = items.isEmpty() ? Optional.empty() : undivided(items.getLast().key());
    return last.isPresent() && last.equals(undivided(next));
  }

  public boolean isOver() {
    return over;
  }

  /** Ends a sync before its last page. */
  public void release() {
    view.release();
  }

  /** The next page, of about {@code max} keys. */
  public Page next(int max) {
    List<Put.Item> items = new ArrayList<>();
    boolean[] more = {false};
    long[] bytes = {0};
    view.scan(
        after,
        (key, versions) -> {
          boolean isFull = items.size() >= max || bytes[0] >= PartitionState.MAX_BYTES;
          more[0] = isFull && !isDivided(items, key);
          if (!more[0]) {
            takeAbsent(open.headMap(key, false), items);
            items.add(item(key, versions, open.remove(key)));
            bytes[0] += items.getLast().bytes();
            scanned++;
          }
          return !more[0];
        });
    if (!more[0]) {
      view.checkScanned(scanned); // the receiver deletes all that the last page lacks
      release();
      takeAbsent(open, items);
    }
    Optional<Key> last = more[0] ? Optional.of(end(items)) : Optional.empty();
    Page page = new Page(vector, ranges, after, last, items);
    after = last;
    over = last.isEmpty();
    return page;
  }

  /** The last key of a page. It is the last one of its collection if that is not divided. */
  private Key end(List<Put.Item> items) {
    Key last = items.getLast().key();
    Optional<Key> end = undivided(last).map(TableKeys::endOf);
    end.ifPresent(key -> takeAbsent(open.headMap(key, true), items));
    return end.orElse(last);
  }

  private void takeAbsent(NavigableMap<Key, DotSet> keys, List<Put.Item> items) {
    keys.forEach((key, seen) -> items.add(item(key, List.of(), seen)));
    keys.clear();
  }

  private Put.Item item(Key key, List<Version> versions, @Nullable DotSet seen) {
    DotSet ofCollection = undivided(key).map(collections::get).orElse(DotSet.NONE);
    DotSet all =
        Range.seen(ranges, key).union(ofCollection).union(seen == null ? DotSet.NONE : seen);
    return new Put.Item(key, new KeyVersions(versions, all), DotSet.NONE);
  }
}
