package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A view of {@link KeyValues} for keys that hold a hash: fields with a value each. They are the
 * hashes of the Redis protocol. The first field creates the key, and the last one that is removed
 * deletes it. Changes keep its TTL unless they have one. Methods are refused if the key holds
 * something else.
 */
public final class Hashes {
  private final KeyValues.CollectionAccess hashes;

  Hashes(KeyValues store) {
    this.hashes = new KeyValues.CollectionAccess(store, CollectionType.HASH);
  }

  /** Sets a field. Returns false if the hash had it. */
  public CompletionStage<Boolean> set(Key key, Bytes field, Bytes value) {
    return setAll(key, Map.of(field, value)).thenApply(added -> added > 0);
  }

  /** Sets fields. Returns how many of them the hash did not have. */
  public CompletionStage<Long> setAll(Key key, Map<Bytes, Bytes> fields) {
    return hashes.count(key, put(fields));
  }

  /** Sets a field of a hash that expires {@code ttl} after the write. */
  public CompletionStage<Boolean> set(Key key, Bytes field, Bytes value, Duration ttl) {
    return setAll(key, Map.of(field, value), ttl).thenApply(added -> added > 0);
  }

  /** Sets fields of a hash that expires {@code ttl} after the write. */
  public CompletionStage<Long> setAll(Key key, Map<Bytes, Bytes> fields, Duration ttl) {
    return hashes.count(key, put(fields), ttl);
  }

  private static ElementEdit put(Map<Bytes, Bytes> fields) {
    return new ElementEdit.Put(
        fields.entrySet().stream()
            .map(field -> new Element(field.getKey(), field.getValue()))
            .toList(),
        true);
  }

  /** Reads a field. */
  public CompletionStage<Optional<Bytes>> get(Key key, Bytes field) {
    return getMany(key, List.of(field)).thenApply(List::getFirst);
  }

  /** Reads several fields. The values are in the order of {@code fields}. */
  public CompletionStage<List<Optional<Bytes>>> getMany(Key key, List<Bytes> fields) {
    List<Bytes> names = List.copyOf(fields);
    return hashes
        .elements(key, new ElementQuery.Named(names))
        .thenApply(found -> {
          Map<Bytes, Bytes> values = values(found);
          return names.stream().map(name -> Optional.ofNullable(values.get(name))).toList();
        });
  }

  /**
   * Reads all fields, in the order of their bytes. Refused if they are too many for one answer
   * ({@code memdi.limits.message}); {@link #scan} reads those.
   */
  public CompletionStage<Map<Bytes, Bytes>> getAll(Key key) {
    return hashes.elements(key, new ElementQuery.All(true)).thenApply(Hashes::values);
  }

  private static Map<Bytes, Bytes> values(List<Element> elements) {
    Map<Bytes, Bytes> values = new LinkedHashMap<>();
    elements.forEach(element -> values.put(element.name(), element.value()));
    return Collections.unmodifiableMap(values);
  }

  /** Removes a field. Returns false if the hash did not have it. */
  public CompletionStage<Boolean> remove(Key key, Bytes field) {
    return removeAll(key, List.of(field)).thenApply(removed -> removed > 0);
  }

  /** Removes fields. Returns how many of them the hash had. */
  public CompletionStage<Long> removeAll(Key key, Collection<Bytes> fields) {
    return hashes.count(key, new ElementEdit.Remove(List.copyOf(fields)));
  }

  /** Adds {@code delta} to a field and returns the new number. An absent field counts as 0. */
  public CompletionStage<Long> increment(Key key, Bytes field, long delta) {
    return hashes
        .edit(key, new ElementEdit.Increase(field, delta), Result.Updated.class)
        .thenApply(updated -> Long.parseLong(updated.value().utf8()));
  }

  /** Returns the number of fields; 0 if the key does not exist. */
  public CompletionStage<Long> size(Key key) {
    return hashes.size(key);
  }

  /**
   * Reads at most {@code limit} fields that come after {@code after}, in the order of their bytes.
   * There may be fewer. The next page begins after the last one of them.
   */
  public CompletionStage<Result.Elements> scan(Key key, Optional<Bytes> after, int limit) {
    return hashes.read(key, new ElementQuery.Page(after, limit), Result.Elements.class);
  }
}
