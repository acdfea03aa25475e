package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** {@link Hashes} of text, whose methods wait for their result like those of {@link Texts}. */
public final class TextHashes {
  private final Hashes hashes;

  TextHashes(Hashes hashes) {
    this.hashes = hashes;
  }

  /** Sets a field. Returns false if the hash had it. */
  public boolean set(String key, String field, String value) {
    return Texts.await(hashes.set(Key.utf8(key), Bytes.utf8(field), Bytes.utf8(value)));
  }

  /** Sets fields. Returns how many of them the hash did not have. */
  public long setAll(String key, Map<String, String> fields) {
    return Texts.await(hashes.setAll(Key.utf8(key), bytes(fields)));
  }

  /** Sets a field of a hash that expires {@code ttl} after the write. */
  public boolean set(String key, String field, String value, Duration ttl) {
    return Texts.await(hashes.set(Key.utf8(key), Bytes.utf8(field), Bytes.utf8(value), ttl));
  }

  /** Sets fields of a hash that expires {@code ttl} after the write. */
  public long setAll(String key, Map<String, String> fields, Duration ttl) {
    return Texts.await(hashes.setAll(Key.utf8(key), bytes(fields), ttl));
  }

  private static Map<Bytes, Bytes> bytes(Map<String, String> fields) {
    Map<Bytes, Bytes> bytes = new LinkedHashMap<>();
    fields.forEach((field, value) -> bytes.put(Bytes.utf8(field), Bytes.utf8(value)));
    return bytes;
  }

  public Optional<String> get(String key, String field) {
    return Texts.await(hashes.get(Key.utf8(key), Bytes.utf8(field)))
        .map(value -> Texts.text(key, value));
  }

  /** Reads several fields. The values are in the order of {@code fields}. */
  public List<Optional<String>> getMany(String key, List<String> fields) {
    return Texts.await(hashes.getMany(Key.utf8(key), TextSets.bytes(fields))).stream()
        .map(value -> value.map(bytes -> Texts.text(key, bytes)))
        .toList();
  }

  /** Reads all fields. Refused if they are too many for one answer; see {@link #forEach}. */
  public Map<String, String> getAll(String key) {
    Map<String, String> fields = new LinkedHashMap<>();
    Texts.await(hashes.getAll(Key.utf8(key)))
        .forEach((field, value) -> fields.put(Texts.text(key, field), Texts.text(key, value)));
    return Collections.unmodifiableMap(fields);
  }

  /** Passes each field and its value to {@code action}. Reads a hash of any size, in pages. */
  public void forEach(String key, BiConsumer<String, String> action) {
    Texts.forEach(
        after -> hashes.scan(Key.utf8(key), after, Texts.PAGE),
        element ->
            action.accept(Texts.text(key, element.name()), Texts.text(key, element.value())));
  }

  /** Removes a field. Returns false if the hash did not have it. */
  public boolean remove(String key, String field) {
    return Texts.await(hashes.remove(Key.utf8(key), Bytes.utf8(field)));
  }

  /** Removes fields. Returns how many of them the hash had. */
  public long removeAll(String key, Collection<String> fields) {
    return Texts.await(hashes.removeAll(Key.utf8(key), TextSets.bytes(fields)));
  }

  /** Adds {@code delta} to a field and returns the new number. An absent field counts as 0. */
  public long increment(String key, String field, long delta) {
    return Texts.await(hashes.increment(Key.utf8(key), Bytes.utf8(field), delta));
  }

  /** Returns the number of fields; 0 if the key does not exist. */
  public long size(String key) {
    return Texts.await(hashes.size(Key.utf8(key)));
  }
}
