package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.WriteBounds;
import dev.memdi.table.ElementReader;
import dev.memdi.table.Elements;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Executes writes on a few keys that are in no shard, as a shard would. Only the caller sees the
 * results.
 */
public final class DetachedKeys {
  private final Table table = new MemoryTable();
  private final WriteExecutor executor =
      new WriteExecutor(StoreRules.SOUND, table, new History(0, 0, StoreRules.SOUND));
  private long collections;

  public void put(StoredValue stored) {
    table.put(stored);
  }

  /** Adds a key with a collection, which has no elements yet. */
  public void put(Key key, CollectionType type, long revision, long deadline) {
    table.put(StoredValue.collection(key.bytes(), type, ++collections, revision, deadline));
  }

  /** Adds an element to the collection of a key. */
  public void put(Key key, Element element) {
    Bytes place = Bytes.wrap(Elements.key(number(key), Elements.MAIN, element.name()));
    table.elements().put(StoredValue.of(place, element.value(), 0, StoredValue.NO_DEADLINE));
  }

  /** The value of an element, if the key has such a collection. */
  public Optional<Bytes> element(Key key, CollectionType type, Bytes name) {
    return Optional.ofNullable(get(key))
        .filter(stored -> stored.isCollection() && stored.type() == type)
        .map(stored -> new ElementReader(table.elements().cells(), stored.number()).get(name))
        .map(StoredValue::value);
  }

  /** All elements of the collection that a key holds, in the order of their names. */
  public List<Element> elements(Key key) {
    Result all =
        new ElementReader(table.elements().cells(), number(key))
            .read(new ElementQuery.All(true), Long.MAX_VALUE, Long.MAX_VALUE);
    return ((Result.Elements) all).elements();
  }

  /** Gives a key with a collection another revision. */
  public void setRevision(Key key, long revision) {
    StoredValue stored = Objects.requireNonNull(get(key));
    table.put(
        StoredValue.collection(
            key.bytes(), stored.type(), stored.number(), revision, stored.deadline()));
  }

  public void remove(Key key) {
    table.remove(key);
  }

  /** Removes an element of the collection that a key holds, if it is there. */
  public void remove(Key key, Bytes name) {
    table.elements().remove(Elements.key(number(key), Elements.MAIN, name));
  }

  public boolean hasNoElements(Key key) {
    return new ElementReader(table.elements().cells(), number(key)).isEmpty();
  }

  private long number(Key key) {
    return Objects.requireNonNull(get(key)).number();
  }

  public @Nullable StoredValue get(Key key) {
    return table.get(key);
  }

  /**
   * @param allowance the size of the answer above which the write is refused
   * @param revision that of all keys which the write changes
   */
  public Outcome execute(
      Operation.Write write, WriteBounds within, long allowance, long revision, long millis) {
    return executor.execute(write, within, true, allowance, revision, millis);
  }
}
