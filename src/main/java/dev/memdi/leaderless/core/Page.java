package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
  List<Put.Item> itemsWith(KeyTable table, LeaderlessRules rules) {
    return itemsWith(table, rules, _ -> false);
  }

  /** Leaves out the keys of the table whose versions are {@code skipped}. */
  List<Put.Item> itemsWith(
      KeyTable table, LeaderlessRules rules, Predicate<List<Version>> skipped) {
    Map<Key, Put.Item> all = byKey();
    scanAbsent(
        table,
        rules,
        all,
        (item, versions) -> skipped.test(versions) || all.put(item.key(), item) == null);
    List<Put.Item> inOrder = new ArrayList<>(all.values());
    inOrder.sort(Comparator.comparing(item -> TableKeys.isCollection(item.key())));
    return inOrder;
  }

  /** The start of this page, if the whole would change more than {@code max} keys that it lacks. */
  Optional<Page> firstPart(KeyTable table, LeaderlessRules rules, int max) {
    Map<Key, Put.Item> sent = byKey();
    List<Key> end = new ArrayList<>(1);
    long[] changed = {0};
    scanAbsent(
        table,
        rules,
        sent,
        (item, _) -> {
          Key key = item.key();
          boolean isUndivided =
              TableKeys.isElement(key) && sent.containsKey(TableKeys.collection(key));
          return ++changed[0] <= max || isUndivided || !end.add(key);
        });
    return end.stream()
        .findFirst()
        .map(key ->
            new Page(
                versionVector,
                open,
                after,
                Optional.of(key),
                items.stream().filter(item -> item.key().compareTo(key) < 0).toList()));
  }

  private Map<Key, Put.Item> byKey() {
    Map<Key, Put.Item> all = new TreeMap<>();
    items.forEach(item -> all.put(item.key(), item));
    return all;
  }

  /**
   * Visits the table's keys in the range that the page lacks. An engine may have more of them than
   * fit into the heap, so it skips those that stay as they are: the range gives them their context.
   */
  private void scanAbsent(
      KeyTable table,
      LeaderlessRules rules,
      Map<Key, Put.Item> sent,
      BiPredicate<Put.Item, List<Version>> visitor) {
    table
        .contents()
        .scan(
            after,
            (key, versions) -> {
              if (!holds(key) || sent.containsKey(key)) {
                return holds(key);
              }
              KeyVersions absent = absent(key, sent);
              boolean stays =
                  table.isInEngine()
                      && versions.equals(
                          Merge.versions(
                              versions,
                              DotSet.NONE,
                              List.of(),
                              versionVector.union(absent.open()),
                              rules));
              return stays || visitor.test(new Put.Item(key, absent, DotSet.NONE), versions);
            });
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
    Stream<Key> ends = Stream.concat(after.stream(), last.stream());
    return Put.bytes(items)
        + Stream.concat(ends, open.stream().map(Range::last))
            .mapToLong(key -> key.bytes().length())
            .sum();
  }

  public boolean holds(Key key) {
    return after.map(before -> key.compareTo(before) > 0).orElse(true)
        && last.map(end -> key.compareTo(end) <= 0).orElse(true);
  }
}
