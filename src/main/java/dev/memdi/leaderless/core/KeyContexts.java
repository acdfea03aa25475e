package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The open context of a replica: writes that keys reflect, but that the version vector lacks. It
 * can belong to a single key, to all elements of a deleted collection, or to a range of keys during
 * a full sync.
 */
final class KeyContexts {
  private final LeaderlessRules rules;
  private final OpenContext open = new OpenContext(); // of keys, and of whole collections
  private final List<Range> ranges = new ArrayList<>(); // during full syncs

  KeyContexts(LeaderlessRules rules) {
    this.rules = rules;
  }

  DotSet of(Key key) {
    return open.of(key).union(shared(key));
  }

  /** The open context that a key gets from its range or its collection. */
  private DotSet shared(Key key) {
    DotSet seen = Range.seen(ranges, key);
    if (open.isEmpty() || !TableKeys.isElement(key)) {
      return seen;
    }
    Key collection = TableKeys.collection(key);
    return collection.equals(key) ? seen : seen.union(open.of(collection));
  }

  /** Stores the part of a key's causal context that nothing else covers. */
  void keep(Key key, DotSet seen, DotSet vector) {
    open.put(key, rules.stillOpen(seen, vector.union(shared(key))));
  }

  /** Adds open context for all keys of a range. */
  void add(Range range, DotSet vector) {
    if (!covers(range, vector)) {
      ranges.removeIf(known -> known.isIn(range));
      ranges.add(range);
    }
  }

  private boolean covers(Range range, DotSet vector) {
    return vector.containsAll(range.seen()) || ranges.stream().anyMatch(range::isIn);
  }

  /** Whether all pages before this one have been merged. */
  boolean precede(Page page, DotSet vector) {
    if (page.after().isEmpty()) {
      return true;
    }
    Key end = page.after().get();
    return covers(new Range(end, page.versionVector()), vector)
        && page.open().stream().allMatch(range -> covers(range.upTo(end), vector));
  }

  /** Drops the open context that the version vector now covers. */
  void close(DotSet vector) {
    ranges.removeIf(range -> vector.containsAll(range.seen()));
    open.close(vector);
  }

  /** Drops the open context of a page's keys that their range or collection covers. */
  void close(Page page) {
    open.close(page::holds, this::shared);
  }

  /** See {@link PartitionState#openHash}. */
  int hash() {
    return 31 * open.hash() + ranges.stream().mapToInt(Range::hashCode).sum();
  }

  int size() {
    return open.size();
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

  /** Whether a range ends inside a collection, so that its elements have different open context. */
  boolean divide(Key collection, Key end) {
    return ranges.stream().anyMatch(range -> range.holds(collection) && !range.holds(end));
  }

  /** The elements of a collection that have some. They may not exist. */
  Set<Key> elements(Key collection) {
    return open.byKey().keySet().stream()
        .filter(key -> !key.equals(collection) && TableKeys.isElement(key))
        .filter(key -> TableKeys.collection(key).equals(collection))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
