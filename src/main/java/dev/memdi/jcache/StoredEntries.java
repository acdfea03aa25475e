package dev.memdi.jcache;

import dev.memdi.KeyValues;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.ScanPages;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import javax.cache.CacheException;

/** The entries of one cache, as keys with a common prefix. Waits for each result. */
record StoredEntries<K, V>(
    KeyValues store,
    Bytes prefix,
    CacheSerializer serializer,
    Class<K> keyType,
    Class<V> valueType) {
  /** An entry as it was at {@code revision}. */
  record Stored<K, V>(K key, V value, Revision revision) {}

  /**
   * The key of an entry in the store.
   *
   * @param former where memdi 0.1.0 has put the entry, if that is elsewhere. It used the plain
   *     serialization of a key. The entry is read and changed there: a move would take two
   *     requests, and could undo what another program does between them.
   */
  private record Place(Key key, Optional<Key> former) {}

  private static final int PAGE = 100;

  Optional<Stored<K, V>> get(K key) {
    Place place = place(key);
    Optional<Result.Found> former = former(place);
    return await(store.get(place.key())).or(() -> former).map(found -> stored(key, found));
  }

  /** In the order of {@code keys}. */
  List<Optional<Stored<K, V>>> getAll(List<? extends K> keys) {
    List<Place> places = keys.stream().map(this::place).toList();
    List<Optional<Result.Found>> former = places.stream().map(this::former).toList();
    List<Optional<Result.Found>> found =
        keys.isEmpty() ? List.of() : await(store.getMany(places.stream().map(Place::key).toList()));
    return IntStream.range(0, keys.size())
        .mapToObj(i -> found.get(i).or(() -> former.get(i)).map(one -> stored(keys.get(i), one)))
        .toList();
  }

  private Stored<K, V> stored(K key, Result.Found found) {
    return new Stored<>(key, read(valueType, found.value()), found.revision());
  }

  boolean contains(K key) {
    Place place = place(key);
    return former(place).isPresent() || await(store.contains(place.key()));
  }

  /** Returns false if the condition does not hold. */
  boolean set(K key, V value, Expiry expiry, Condition condition) {
    Bytes bytes = write(valueType, value);
    return isDone(new Operation.Set(forWrite(key), bytes, expiry, condition));
  }

  /** Returns false if the condition does not hold. */
  boolean delete(K key, Condition condition) {
    return isDone(new Operation.Delete(forWrite(key), condition));
  }

  /** Deletes whatever the key has, and returns whether that was something. */
  boolean delete(K key) {
    return await(store.delete(forWrite(key)));
  }

  ScanPages<Result.Entry> pages() {
    return pages(store, prefix);
  }

  private static ScanPages<Result.Entry> pages(KeyValues store, Bytes prefix) {
    return ScanPages.ofKeys(PAGE, after -> await(store.scan(prefix, after, PAGE)));
  }

  List<Stored<K, V>> next(ScanPages<Result.Entry> pages) {
    return pages.next().stream()
        .map(entry ->
            new Stored<>(
                read(keyType, entry.key().bytes().from(prefix.length())),
                read(valueType, entry.value()),
                entry.revision()))
        .toList();
  }

  /** Deletes all keys with the prefix, also those that this cache can't read. */
  static void clear(KeyValues store, Bytes prefix) {
    for (ScanPages<Result.Entry> pages = pages(store, prefix); pages.hasNext(); ) {
      pages.next().stream()
          .map(entry -> store.delete(entry.key()))
          .toList()
          .forEach(StoredEntries::await);
    }
  }

  void clear() {
    clear(store, prefix);
  }

  private Place place(K key) {
    Bytes plain = write(keyType, key);
    Bytes canonical = canonical(key, plain);
    return new Place(
        new Key(prefix.concat(canonical)),
        canonical.equals(plain) ? Optional.empty() : Optional.of(new Key(prefix.concat(plain))));
  }

  private Bytes canonical(K key, Bytes plain) {
    try {
      return serializer instanceof JavaSerializer java
          ? Bytes.wrap(java.canonical(key, plain.array()))
          : plain;
    } catch (IOException e) {
      throw cannotStore(key, e);
    }
  }

  private Optional<Result.Found> former(Place place) {
    return place.former().flatMap(key -> await(store.get(key)));
  }

  /** Where {@link #get} finds the entry. Deletes a former one that a newer one hides. */
  private Key forWrite(K key) {
    Place place = place(key);
    if (former(place).isPresent()) {
      Key former = place.former().orElseThrow();
      if (!await(store.contains(place.key()))) {
        return former;
      }
      await(store.delete(former));
    }
    return place.key();
  }

  private Bytes write(Class<?> type, Object object) {
    try {
      return Bytes.copyOf(serializer.serialize(type.cast(object))); // it may be the object itself
    } catch (IOException e) {
      throw cannotStore(object, e);
    }
  }

  private static CacheException cannotStore(Object object, IOException why) {
    return new CacheException("cannot store a " + object.getClass().getName() + ": " + why, why);
  }

  private <T> T read(Class<T> type, Bytes bytes) {
    try {
      return type.cast(serializer.deserialize(bytes.array()));
    } catch (IOException | ClassNotFoundException e) {
      throw new CacheException("cannot read what is stored as " + type.getName() + ": " + e, e);
    }
  }

  private boolean isDone(Operation operation) {
    return switch (await(store.execute(operation))) {
      case Outcome.Done done -> true;
      case Outcome.Refused refused when refused.refusal() instanceof Refusal.ConditionFailed ->
          false;
      case Outcome.Refused refused -> throw new CacheException(refused.refusal().message());
      case Outcome.Unknown unknown ->
          throw new CacheException("the change may have been made: " + unknown.why());
    };
  }

  private static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CacheException("the thread was interrupted while it waited for memdi", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new CacheException(cause.getMessage(), cause);
    }
  }
}
