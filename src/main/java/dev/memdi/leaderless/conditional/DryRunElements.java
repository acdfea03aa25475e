package dev.memdi.leaderless.conditional;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.leaderless.conditional.ElementNeeds.ElementId;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.ProposedWrites;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.leaderless.data.ElementCells;
import dev.memdi.store.DetachedKeys;
import dev.memdi.table.ElementReader;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The elements that the writes of a {@link DryRun} depend on. A collection may have millions, so
 * others are copied only if a write looks at all.
 */
final class DryRunElements {
  /** The maximum number of elements of one collection that fit into the sequencer's value. */
  static final int MAX = 10_000;

  private final PartitionState state;
  private final KeyTable table;
  private final DetachedKeys keys;
  private final long maxBytes;
  private final Map<ElementId, Optional<Bytes>> before = new LinkedHashMap<>();
  private final Map<ElementId, Optional<Bytes>> now = new HashMap<>();
  private final Set<Key> whole = new TreeSet<>(); // all of their elements are here
  private final Map<Key, List<Key>> hidden = new TreeMap<>(); // rows of hidden elements

  /**
   * @param keys where the writes are executed
   */
  DryRunElements(PartitionState state, DetachedKeys keys, long maxBytes) {
    this.state = state;
    this.table = state.table();
    this.keys = keys;
    this.maxBytes = maxBytes;
  }

  /**
   * Notes the visible type of a key. If it is no collection, the dry run sees all its future
   * elements. Elements of another type are hidden, and go when the key changes.
   */
  void shows(Key key, Optional<CollectionType> shown) {
    if (shown.isEmpty()) {
      whole.add(key);
    }
    List<Key> rows = new ArrayList<>();
    for (CollectionType type : CollectionType.values()) {
      if (!shown.equals(Optional.of(type))) {
        rows.addAll(ElementCells.rows(table.contents(), key, type, MAX + 1));
      }
    }
    if (!rows.isEmpty()) {
      hidden.put(key, rows);
    }
  }

  /** Whether a change of the key would have to delete too many elements that do not show. */
  boolean hidesTooMany(Key key) {
    return hidden.getOrDefault(key, List.of()).size() > MAX;
  }

  /** Copies an element. Its key has to be there already. */
  void load(ElementId row) {
    if (!before.containsKey(row)) {
      Optional<Version> shown =
          areInTable(row.key(), row.type())
              ? VisibleVersions.element(table.get(row.inTable()))
              : Optional.empty();
      load(row, shown.map(Version::value));
    }
  }

  private void load(ElementId row, Optional<Bytes> value) {
    before.put(row, value);
    now.put(row, value);
    value.ifPresent(found -> keys.put(row.key(), new Element(row.name(), found)));
  }

  /** Loads the elements of a key that have the names of those of another one. */
  void loadAlike(Key other, Key key) {
    List.copyOf(before.keySet()).stream()
        .filter(row -> row.key().equals(other))
        .forEach(row -> load(new ElementId(key, row.type(), row.name())));
  }

  /** Copies all elements of a collection. Returns false if there are too many. */
  boolean loadAll(Key key, CollectionType type) {
    if (whole.contains(key)) {
      return true;
    }
    ElementReader reader = ElementCells.reader(table, key, type);
    if (reader.count() > MAX
        || !(reader.read(new ElementQuery.All(true), maxBytes, maxBytes)
            instanceof Result.Elements(List<Element> all, _))) {
      return false;
    }
    for (Element element : all) {
      ElementId row = new ElementId(key, type, element.name());
      if (!before.containsKey(row)) {
        load(row, Optional.of(element.value()));
      }
    }
    whole.add(key);
    return true;
  }

  /** Notes what a write has changed of these keys. */
  void changed(List<Key> of) {
    now.replaceAll((row, value) ->
        of.contains(row.key()) ? keys.element(row.key(), row.type(), row.name()) : value);
  }

  /** Whether a key has such elements that may not be here. */
  boolean areInTable(Key key, CollectionType type) {
    @Nullable StoredValue stored = keys.get(key);
    return stored != null && stored.isCollection() && stored.type() == type && !whole.contains(key);
  }

  /** Removes a sample of those that no earlier write has removed. */
  Result take(Key key, CollectionType type, ElementQuery.Sample sample) {
    ElementReader reader = ElementCells.reader(table, key, type);
    int gone = gone(key, type);
    if (Math.min((long) gone + sample.count(), reader.count()) > MAX) {
      return new Result.Failed(
          RefusalKind.OTHER.with(
              "a leaderless keyspace hands out at most %d members at once".formatted(MAX)));
    }
    int count = Math.min(sample.count(), MAX) + gone;
    Result found =
        reader.read(new ElementQuery.Sample(sample.seed(), count, true), maxBytes, maxBytes);
    if (!(found instanceof Result.Elements(List<Element> elements, _))) {
      return found;
    }
    List<Element> taken =
        elements.stream()
            .filter(element -> !isGone(new ElementId(key, type, element.name())))
            .limit(sample.count())
            .toList();
    for (Element element : taken) {
      ElementId row = new ElementId(key, type, element.name());
      before.putIfAbsent(row, Optional.of(element.value()));
      now.put(row, Optional.empty());
      keys.remove(key, element.name());
    }
    if (gone + taken.size() == reader.count()) {
      whole.add(key);
      if (keys.hasNoElements(key)) {
        keys.remove(key);
      }
    }
    return new Result.Elements(taken, false);
  }

  private boolean isGone(ElementId row) {
    return before.getOrDefault(row, Optional.empty()).isPresent() && value(row).isEmpty();
  }

  private Optional<Bytes> value(ElementId row) {
    return now.getOrDefault(row, Optional.empty());
  }

  private int gone(Key key, CollectionType type) {
    int gone = 0;
    for (ElementId row : before.keySet()) {
      gone += row.key().equals(key) && row.type() == type && isGone(row) ? 1 : 0;
    }
    return gone;
  }

  /**
   * Adds the writes of all elements that have changed.
   *
   * @param keys those that have changed
   */
  void propose(ProposedWrites writes, Set<Key> keys, long stamp) {
    Set<Key> written = new HashSet<>();
    before.forEach((element, value) -> {
      Optional<Bytes> after = value(element);
      if (!value.equals(after)) {
        written.add(element.inTable());
        propose(writes, element.inTable(), stamp, after);
      }
    });
    hidden.forEach((key, rows) -> {
      if (keys.contains(key)) {
        rows.stream()
            .filter(row -> !written.contains(row))
            .forEach(row -> propose(writes, row, stamp, Optional.empty()));
      }
    });
  }

  private void propose(ProposedWrites writes, Key row, long stamp, Optional<Bytes> value) {
    List<Version> versions = state.get(row).versions();
    writes.add(
        row,
        versions,
        state.seen(row),
        dot -> value.map(it -> new Version(dot, stamp, Version.NO_DEADLINE, it)));
  }
}
