package dev.memdi.leaderless.conditional;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.leaderless.conditional.ElementNeeds.Place;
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
  /** More would be too much for a referee. */
  static final int MOST = 10_000;

  private final PartitionState state;
  private final KeyTable table;
  private final DetachedKeys keys;
  private final long mostBytes;
  private final Map<Place, Optional<Bytes>> before = new LinkedHashMap<>();
  private final Map<Place, Optional<Bytes>> now = new HashMap<>();
  private final Set<Key> whole = new TreeSet<>(); // all of their elements are here
  private final Map<Key, List<Key>> hidden = new TreeMap<>(); // places of elements that don't show

  /**
   * @param keys where the writes are executed
   */
  DryRunElements(PartitionState state, KeyTable table, DetachedKeys keys, long mostBytes) {
    this.state = state;
    this.table = table;
    this.keys = keys;
    this.mostBytes = mostBytes;
  }

  /**
   * Notes what shows of a key. If it holds no collection, all that it gets will be here. Something
   * else may have been written at the same time: it is hidden, and goes when the key changes.
   */
  void shows(Key key, Optional<CollectionType> shown) {
    if (shown.isEmpty()) {
      whole.add(key);
    }
    List<Key> places = new ArrayList<>();
    for (CollectionType type : CollectionType.values()) {
      if (!shown.equals(Optional.of(type))) {
        places.addAll(ElementCells.places(table.contents(), key, type, MOST + 1));
      }
    }
    if (!places.isEmpty()) {
      hidden.put(key, places);
    }
  }

  /** Whether a change of the key would have to delete too many elements that do not show. */
  boolean hidesTooMany(Key key) {
    return hidden.getOrDefault(key, List.of()).size() > MOST;
  }

  /** Copies an element. Its key has to be there already. */
  void load(Place place) {
    if (!before.containsKey(place)) {
      Optional<Version> shown =
          areInTable(place.key(), place.type())
              ? VisibleVersions.of(table.get(place.inTable()), 0, false).stream().findFirst()
              : Optional.empty();
      load(place, shown.map(Version::value));
    }
  }

  private void load(Place place, Optional<Bytes> value) {
    before.put(place, value);
    now.put(place, value);
    value.ifPresent(found -> keys.put(place.key(), new Element(place.name(), found)));
  }

  /** Loads the elements of a key that have the names of those of another one. */
  void loadAlike(Key other, Key key) {
    List.copyOf(before.keySet()).stream()
        .filter(place -> place.key().equals(other))
        .forEach(place -> load(new Place(key, place.type(), place.name())));
  }

  /** Copies all elements of a collection. Returns false if there are too many. */
  boolean loadAll(Key key, CollectionType type) {
    if (whole.contains(key)) {
      return true;
    }
    ElementReader reader = ElementCells.reader(table, key, type);
    if (reader.count() > MOST
        || !(reader.read(new ElementQuery.All(true), mostBytes, mostBytes)
            instanceof Result.Elements(List<Element> all, _))) {
      return false;
    }
    for (Element element : all) {
      Place place = new Place(key, type, element.name());
      if (!before.containsKey(place)) {
        load(place, Optional.of(element.value()));
      }
    }
    whole.add(key);
    return true;
  }

  /** Notes what a write has changed of these keys. */
  void changed(List<Key> of) {
    now.replaceAll((place, value) ->
        of.contains(place.key()) ? keys.element(place.key(), place.type(), place.name()) : value);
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
    if (Math.min((long) gone + sample.count(), reader.count()) > MOST) {
      return new Result.Failed(
          new Refusal.Invalid(
              "a leaderless keyspace hands out at most %d members at once".formatted(MOST)));
    }
    int count = Math.min(sample.count(), MOST) + gone;
    Result found =
        reader.read(new ElementQuery.Sample(sample.seed(), count, true), mostBytes, mostBytes);
    if (!(found instanceof Result.Elements(List<Element> elements, _))) {
      return found;
    }
    List<Element> taken =
        elements.stream()
            .filter(element -> !isGone(new Place(key, type, element.name())))
            .limit(sample.count())
            .toList();
    for (Element element : taken) {
      Place place = new Place(key, type, element.name());
      before.putIfAbsent(place, Optional.of(element.value()));
      now.put(place, Optional.empty());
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

  private boolean isGone(Place place) {
    return before.getOrDefault(place, Optional.empty()).isPresent() && value(place).isEmpty();
  }

  private Optional<Bytes> value(Place place) {
    return now.getOrDefault(place, Optional.empty());
  }

  private int gone(Key key, CollectionType type) {
    int gone = 0;
    for (Place place : before.keySet()) {
      gone += place.key().equals(key) && place.type() == type && isGone(place) ? 1 : 0;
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
    hidden.forEach((key, places) -> {
      if (keys.contains(key)) {
        places.stream()
            .filter(place -> !written.contains(place))
            .forEach(place -> propose(writes, place, stamp, Optional.empty()));
      }
    });
  }

  private void propose(ProposedWrites writes, Key place, long stamp, Optional<Bytes> value) {
    List<Version> versions = state.get(place).versions();
    writes.add(place, versions, state.seen(place), stamp, Version.NO_DEADLINE, value);
  }
}
