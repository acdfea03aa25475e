package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * All keys of a range, as one step of a full sync.
 *
 * @param versionVector that of the sender when the sync began; all pages are as of then
 * @param open the open context of ranges, which also applies to keys that don't exist
 * @param after the end of the page before; empty for the first one
 * @param last the last key of the range; empty if nothing follows
 * @param items the keys of the range that exist, or have open context. That of a {@linkplain
 *     TableKeys#collection collection} counts for all its elements, and these are all in the range.
 */
public record Page(
    DotSet versionVector,
    List<Range> open,
    Optional<Key> after,
    Optional<Key> last,
    List<Put.Item> items) {
  public Page {
    open = List.copyOf(open);
    items = List.copyOf(items);
  }

  /**
   * The elements of a collection, after a write that has {@linkplain Put#isDeletion deleted} them.
   */
  static Page of(Put deletion) {
    Put.Item first = deletion.items().getFirst();
    Key collection = TableKeys.collection(first.key());
    List<Put.Item> items = new ArrayList<>(deletion.items());
    items.set(0, new Put.Item(collection, first.state(), DotSet.NONE));
    return new Page(
        deletion.versionVector(),
        List.of(),
        Optional.of(collection),
        Optional.of(first.key()),
        items);
  }

  /**
   * All keys of the range that are in this page or in {@code table}. A collection's open context
   * comes last, since it does not apply to the elements that the sender has.
   */
  List<Put.Item> itemsWith(KeyTable table) {
    Map<Key, Put.Item> all = new TreeMap<>();
    items.forEach(item -> all.put(item.key(), item));
    table
        .view()
        .scan(
            after,
            (key, _) -> {
              if (holds(key) && !all.containsKey(key)) {
                all.put(key, new Put.Item(key, absent(key, all), DotSet.NONE));
              }
              return holds(key);
            });
    List<Put.Item> inOrder = new ArrayList<>(all.values());
    inOrder.sort(Comparator.comparing(item -> TableKeys.isCollection(item.key())));
    return inOrder;
  }

  /** The state of a key that the sender does not have. */
  private KeyVersions absent(Key key, Map<Key, Put.Item> sent) {
    DotSet seen = Range.seen(open, key);
    Put.Item collection = TableKeys.isElement(key) ? sent.get(TableKeys.collection(key)) : null;
    return new KeyVersions(
        List.of(), collection == null ? seen : seen.union(collection.state().open()));
  }

  /** Returns a page of the same range with other items. */
  public Page with(List<Put.Item> others) {
    return new Page(versionVector, open, after, last, others);
  }

  /** The approximate size in a message. */
  public long bytes() {
    return Put.bytes(items);
  }

  public boolean holds(Key key) {
    return after.map(before -> key.compareTo(before) > 0).orElse(true)
        && last.map(end -> key.compareTo(end) <= 0).orElse(true);
  }
}
