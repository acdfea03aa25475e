package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What keys take into account although the replica's clock does not have it yet. Single keys have
 * such open context, and all elements of a collection that was deleted, and all keys up to one
 * while all are compared.
 */
final class KeyContexts {
  private final LeaderlessRules rules;
  private final OpenContext open = new OpenContext(); // of keys, and of whole collections
  private final List<Range> ranges = new ArrayList<>(); // while comparisons go on

  KeyContexts(LeaderlessRules rules) {
    this.rules = rules;
  }

  DotSet of(Key key) {
    return open.of(key).union(shared(key));
  }

  /** What a key takes into account together with others. */
  private DotSet shared(Key key) {
    DotSet seen = Range.seen(ranges, key);
    if (open.isEmpty() || !TableKeys.isElement(key)) {
      return seen;
    }
    Key collection = TableKeys.collection(key);
    return collection.equals(key) ? seen : seen.union(open.of(collection));
  }

  /** A key takes all of {@code seen} into account. */
  void keep(Key key, DotSet seen, DotSet vector) {
    open.put(key, rules.stillOpen(seen, vector.union(shared(key))));
  }

  /** All keys of a range take these writes into account. */
  void add(Range range, DotSet vector) {
    if (!covers(range, vector)) {
      ranges.removeIf(known -> known.isIn(range));
      ranges.add(range);
    }
  }

  private boolean covers(Range range, DotSet vector) {
    return vector.containsAll(range.seen()) || ranges.stream().anyMatch(range::isIn);
  }

  /** Whether all keys before a page take into account what it says of them. */
  boolean precede(Page page, DotSet vector) {
    if (page.after().isEmpty()) {
      return true;
    }
    Key end = page.after().get();
    return covers(new Range(end, page.versionVector()), vector)
        && page.open().stream().allMatch(range -> covers(range.upTo(end), vector));
  }

  /** Forgets what the clock has caught up with. */
  void close(DotSet vector) {
    ranges.removeIf(range -> vector.containsAll(range.seen()));
    open.close(vector);
  }

  /** Forgets what the keys of a page take into account together. */
  void close(Page page) {
    open.close(page::holds, this::shared);
  }

  /** See {@link PartitionState#openHash}. */
  int hash() {
    return 31 * open.hashCode() + ranges.stream().mapToInt(Range::hashCode).sum();
  }

  List<Range> ranges() {
    return ranges;
  }

  Map<Key, DotSet> byKey() {
    return open.byKey();
  }

  /** Whether only single keys have any. */
  boolean areOfKeys() {
    return ranges.isEmpty() && byKey().keySet().stream().noneMatch(TableKeys::isCollection);
  }

  /** Whether some elements of a collection take more into account than others, up to a key. */
  boolean divide(Key collection, Key end) {
    return ranges.stream().anyMatch(range -> range.holds(collection) && !range.holds(end));
  }

  /** The elements of a collection that have some. They may not exist. */
  Set<Key> elements(Key collection) {
    Set<Key> elements = new TreeSet<>();
    if (!open.isEmpty()) {
      open.byKey().keySet().stream()
          .filter(key -> !key.equals(collection) && TableKeys.isElement(key))
          .filter(key -> TableKeys.collection(key).equals(collection))
          .forEach(elements::add);
    }
    return elements;
  }
}
