package dev.memdi;

import static java.util.Objects.requireNonNull;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.ScanPages;
import java.io.IOException;
import java.time.Duration;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys with a prefix, as a map of objects; see {@link KeyValues#map}. Its keys leave the prefix
 * out. Methods wait for their result and throw like those of {@link Texts}. There are no nulls.
 *
 * <p>Each method on one key is atomic among all clients of the cluster. If another client changes
 * the key meanwhile, a function such as that of {@link #compute} is called again. Values are
 * compared by {@code equals}. The methods of {@link Map} keep the TTL of a key.
 *
 * <p>Iterators read page by page in the order of the keys' bytes. They are no snapshots.
 */
public sealed class TypedMap<V> extends AbstractMap<String, V> implements ConcurrentMap<String, V>
    permits NearCache {
  private record Update<V>(@Nullable V before, @Nullable V after, boolean applies) {}

  private static final int PAGE = 256;

  final KeyValues linearizable;
  final Bytes prefix;
  private final KeyValues store;
  private final Codec<V> codec;

  TypedMap(KeyValues store, String prefix, Codec<V> codec) {
    this.store = store;
    this.linearizable = store.with(Consistency.LINEARIZABLE);
    this.prefix = Bytes.utf8(prefix);
    this.codec = requireNonNull(codec, "codec");
  }

  @Override
  public @Nullable V get(Object key) {
    return key instanceof String name ? read(key(name)) : null;
  }

  @Nullable V read(Key key) {
    return Texts.await(store.get(key)).map(found -> decode(key, found.value())).orElse(null);
  }

  /** Called when a method that may change the key has ended, whatever its outcome. */
  void changed(Key key) {}

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return (int) Math.min(Texts.await(store.count(prefix)), Integer.MAX_VALUE);
  }

  /** Sets a key and removes its TTL. Faster than {@link #put}, which reads the old value first. */
  public void set(String key, V value) {
    write(Operation.Set.of(key(key), encode(value)), Result.class);
  }

  /** Sets a key that expires {@code ttl} after the write. */
  public void set(String key, V value, Duration ttl) {
    Expiry expiry = new Expiry.After(ttl);
    write(new Operation.Set(key(key), encode(value), expiry, Condition.ALWAYS), Result.class);
  }

  /** Deletes a key without reading its value. Returns whether it existed. */
  public boolean delete(String key) {
    return write(Operation.Delete.of(key(key)), Result.Deleted.class).existed();
  }

  private <T extends Result> T write(Operation.Change change, Class<T> result) {
    try {
      return Texts.await(store.done(change, result));
    } finally {
      changed(change.key());
    }
  }

  @Override
  public @Nullable V put(String key, V value) {
    return update(key, old -> true, to(value)).before();
  }

  @Override
  public @Nullable V putIfAbsent(String key, V value) {
    return update(key, Objects::isNull, to(value)).before();
  }

  @Override
  public @Nullable V replace(String key, V value) {
    return update(key, Objects::nonNull, to(value)).before();
  }

  @Override
  public boolean replace(String key, V expected, V value) {
    return update(key, expected::equals, to(value)).applies();
  }

  @Override
  public @Nullable V remove(Object key) {
    return key instanceof String name ? update(name, old -> true, old -> null).before() : null;
  }

  @Override
  public boolean remove(Object key, @Nullable Object value) {
    return key instanceof String name
        && value != null
        && update(name, value::equals, old -> null).applies();
  }

  @Override
  public @Nullable V compute(
      String key, BiFunction<? super String, ? super @Nullable V, ? extends @Nullable V> function) {
    return update(key, old -> true, old -> function.apply(key, old)).after();
  }

  @Override
  public @Nullable V computeIfAbsent(
      String key, Function<? super String, ? extends @Nullable V> function) {
    V known = get(key);
    return known != null ? known : update(key, Objects::isNull, old -> function.apply(key)).after();
  }

  @Override
  public @Nullable V computeIfPresent(
      String key, BiFunction<? super String, ? super V, ? extends @Nullable V> function) {
    return compute(key, (name, old) -> old == null ? null : function.apply(name, old));
  }

  @Override
  public @Nullable V merge(
      String key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
    requireNonNull(value, "value");
    requireNonNull(function, "function");
    return compute(key, (name, old) -> old == null ? value : function.apply(old, value));
  }

  @Override
  public void replaceAll(BiFunction<? super String, ? super V, ? extends V> function) {
    for (String key : keySet()) {
      computeIfPresent(key, (name, old) -> requireNonNull(function.apply(name, old), "value"));
    }
  }

  private Function<@Nullable V, @Nullable V> to(V value) {
    requireNonNull(value, "value");
    return old -> value;
  }

  /** Reads the key, and writes it on the condition that it still has the same revision. */
  private Update<V> update(
      String name, Predicate<@Nullable V> applies, Function<@Nullable V, @Nullable V> function) {
    Key key = key(name);
    try {
      for (long pause = 100_000; ; pause = Math.min(2 * pause, 50_000_000)) {
        Optional<Result.Found> found = Texts.await(linearizable.get(key));
        V before = found.isEmpty() ? null : decode(key, found.get().value());
        if (!applies.test(before)) {
          return new Update<>(before, before, false);
        }
        V after = function.apply(before);
        Condition same =
            found.isEmpty() ? Condition.ABSENT : new Condition.AtRevision(found.get().revision());
        Operation change =
            after == null
                ? new Operation.Delete(key, same)
                : new Operation.Set(key, encode(after), Expiry.KEEP, same);
        if ((before == null && after == null) || Texts.holds(store.done(change, Result.class))) {
          return new Update<>(before, after, true);
        }
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(pause)); // lets one client win
      }
    } finally {
      changed(key);
    }
  }

  /** Deletes page by page, also values that the codec can't read. */
  @Override
  public void clear() {
    for (ScanPages<Result.Entry> pages = pages(); pages.hasNext(); ) {
      List<Result.Entry> page = pages.next();
      try {
        page.stream().map(entry -> store.delete(entry.key())).toList().forEach(Texts::await);
      } finally {
        page.forEach(entry -> changed(entry.key()));
      }
    }
  }

  private ScanPages<Result.Entry> pages() {
    return ScanPages.ofKeys(PAGE, after -> Texts.await(store.scan(prefix, after, PAGE)));
  }

  private Key key(String name) {
    return new Key(prefix.concat(Bytes.utf8(name)));
  }

  private String name(Result.Entry entry) {
    String whole = Texts.text(entry.key().toString(), entry.key().bytes());
    return whole.substring(prefix.utf8().length());
  }

  private Bytes encode(V value) {
    try {
      return Bytes.copyOf(codec.encoder().encode(requireNonNull(value, "value")));
    } catch (IOException e) {
      throw new IllegalArgumentException("the codec can't encode a " + value.getClass(), e);
    }
  }

  final V decode(Key key, Bytes bytes) {
    try {
      return requireNonNull(codec.decoder().decode(bytes.array().clone()), "it has returned null");
    } catch (IOException | RuntimeException e) {
      String why = "the codec can't decode the key %s; set or delete it: %s".formatted(key, e);
      RefusedException refused = new RefusedException(RefusalKind.OTHER.with(why));
      refused.initCause(e);
      throw refused;
    }
  }

  @Override
  public Set<String> keySet() {
    return new View<>(
        this::name, this::containsKey, key -> key instanceof String name && delete(name));
  }

  @Override
  public Set<Map.Entry<String, V>> entrySet() {
    return new View<>(
        WritingEntry::new,
        any ->
            any instanceof Map.Entry<?, ?> entry
                && entry.getValue() != null
                && entry.getValue().equals(get(entry.getKey())),
        any -> any instanceof Map.Entry<?, ?> entry && remove(entry.getKey(), entry.getValue()));
  }

  @Override
  public Collection<V> values() {
    return new AbstractCollection<>() {
      @Override
      public Iterator<V> iterator() {
        return new Pages<>(entry -> decode(entry.key(), entry.value()));
      }

      @Override
      public Spliterator<V> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.CONCURRENT);
      }

      @Override
      public int size() {
        return TypedMap.this.size();
      }
    };
  }

  @SuppressWarnings("serial") // no more serializable than its map
  private final class WritingEntry extends SimpleEntry<String, V> {
    WritingEntry(Result.Entry entry) {
      super(name(entry), decode(entry.key(), entry.value()));
    }

    @Override
    public V setValue(V value) {
      put(getKey(), value);
      return super.setValue(value);
    }
  }

  private final class View<T> extends AbstractSet<T> {
    private final Function<Result.Entry, T> element;
    private final Predicate<Object> contains;
    private final Predicate<Object> remove;

    View(Function<Result.Entry, T> element, Predicate<Object> contains, Predicate<Object> remove) {
      this.element = element;
      this.contains = contains;
      this.remove = remove;
    }

    @Override
    public Iterator<T> iterator() {
      return new Pages<>(element);
    }

    /** The default has a fixed size, so a stream would fail if a key were added. */
    @Override
    public Spliterator<T> spliterator() {
      return Spliterators.spliteratorUnknownSize(
          iterator(), Spliterator.CONCURRENT | Spliterator.DISTINCT);
    }

    @Override
    public int size() {
      return TypedMap.this.size();
    }

    @Override
    public boolean contains(Object any) {
      return contains.test(any);
    }

    @Override
    public boolean remove(Object any) {
      return remove.test(any);
    }
  }

  private final class Pages<T> implements Iterator<T> {
    private final Function<Result.Entry, T> element;
    private final ScanPages<Result.Entry> pages = pages();
    private Iterator<Result.Entry> rest = Collections.emptyIterator();
    private @Nullable Key last; // unless it is removed

    Pages(Function<Result.Entry, T> element) {
      this.element = element;
    }

    @Override
    public boolean hasNext() {
      if (!rest.hasNext() && pages.hasNext()) {
        rest = pages.next().iterator();
      }
      return rest.hasNext();
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Result.Entry entry = rest.next();
      last = entry.key();
      return element.apply(entry);
    }

    @Override
    public void remove() {
      if (last == null) {
        throw new IllegalStateException("call next() before each remove()");
      }
      write(Operation.Delete.of(last), Result.class);
      last = null;
    }
  }
}
