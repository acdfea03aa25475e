package dev.memdi.jcache;

import dev.memdi.api.Result;
import dev.memdi.api.ScanPages;
import dev.memdi.jcache.EntryChanges.Decision;
import dev.memdi.jcache.StoredEntries.Stored;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.cache.Cache;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CompletionListener;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorException;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/** A cache whose entries are stored in memdi. */
final class MemdiCache<K, V> implements Cache<K, V> {
  private final String name;
  private final MemdiCaches owner;
  private final MutableConfiguration<K, V> configuration;
  private final StoredEntries<K, V> entries;
  private final LocalListeners<K, V> listeners = new LocalListeners<>(this);
  private final CacheStatistics statistics = new CacheStatistics();
  private final ReadThrough<K, V> loader;
  private final WriteThrough<K, V> writer;
  private final ExpiryRules expiry;
  private final EntryChanges<K, V> changes;

  private volatile boolean closed;

  /** Takes {@code configuration} as its own. */
  MemdiCache(
      String name,
      MemdiCaches owner,
      MutableConfiguration<K, V> configuration,
      StoredEntries<K, V> entries) {
    this.name = name;
    this.owner = owner;
    this.configuration = configuration;
    this.entries = entries;
    this.loader = ReadThrough.of(configuration);
    this.writer = WriteThrough.of(configuration);
    this.expiry = new ExpiryRules(configuration.getExpiryPolicyFactory().create());
    this.changes = new EntryChanges<>(entries, expiry, writer, listeners, statistics);
    configuration.getCacheEntryListenerConfigurations().forEach(listeners::add);
  }

  private void check(@Nullable Object... parts) {
    checkOpen();
    for (Object part : parts) {
      Objects.requireNonNull(part, "keys, values and processors are not null");
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("cache '" + name + "' is closed");
    }
  }

  @Override
  public @Nullable V get(K key) {
    check(key);
    return changes.<@Nullable V>change(
        key,
        present -> {
          ProcessedEntry<K, V> entry = new ProcessedEntry<>(key, present, loader);
          return entry.decision(entry.getValue());
        });
  }

  @Override
  public Map<K, V> getAll(Set<? extends K> keys) {
    check(keys);
    long begun = System.nanoTime();
    Map<K, V> values = new HashMap<>();
    Set<K> missing = new LinkedHashSet<>();
    List<K> order = List.copyOf(keys);
    List<Optional<Stored<K, V>>> found = entries.getAll(order);
    for (int i = 0; i < order.size(); i++) {
      Optional<Stored<K, V>> entry = found.get(i);
      statistics.recordGet(entry.isPresent(), begun);
      if (entry.isPresent()) {
        changes.accessed(entry.get());
        values.put(order.get(i), entry.get().value());
      } else {
        missing.add(order.get(i));
      }
    }
    values.putAll(keep(loader.readAll(missing)));
    return values;
  }

  /** Puts loaded entries into the cache, and returns those that have a value. */
  private Map<K, V> keep(Map<K, V> loaded) {
    Map<K, V> values = new HashMap<>(loaded);
    values.values().removeIf(value -> value == null);
    values.forEach(changes::put);
    return values;
  }

  @Override
  public boolean containsKey(K key) {
    check(key);
    return entries.contains(key);
  }

  @Override
  public void loadAll(
      Set<? extends K> keys, boolean replace, @Nullable CompletionListener listener) {
    check(keys);
    Set<K> wanted = Set.copyOf(keys);
    Thread.startVirtualThread(() -> {
      try {
        keep(loader.loadAll(replace ? wanted : missing(wanted)));
      } catch (RuntimeException e) {
        if (listener != null) {
          listener.onException(e);
        }
        return;
      }
      if (listener != null) {
        listener.onCompletion();
      }
    });
  }

  private Set<K> missing(Set<K> wanted) {
    return wanted.stream().filter(key -> !entries.contains(key)).collect(Collectors.toSet());
  }

  @Override
  public void put(K key, V value) {
    check(key, value);
    writer.write(key, value);
    changes.put(key, value);
  }

  @Override
  public @Nullable V getAndPut(K key, V value) {
    check(key, value);
    return changes.<@Nullable V>change(key, present -> Decision.set(value, present));
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> map) {
    check(map);
    map.forEach(this::check);
    writer.writeAll(map, changes::put);
  }

  @Override
  public boolean putIfAbsent(K key, V value) {
    check(key, value);
    return changes.change(
        key, present -> present == null ? Decision.set(value, true) : Decision.nothing(false));
  }

  @Override
  public boolean remove(K key) {
    check(key);
    writer.delete(key);
    return changes.remove(key);
  }

  @Override
  public boolean remove(K key, V old) {
    check(key, old);
    return changes.change(
        key, present -> old.equals(present) ? Decision.remove(true) : Decision.access(false));
  }

  @Override
  public @Nullable V getAndRemove(K key) {
    check(key);
    return changes.<@Nullable V>change(key, present -> Decision.remove(present));
  }

  @Override
  public boolean replace(K key, V old, V value) {
    check(key, old, value);
    return changes.change(
        key, present -> old.equals(present) ? Decision.set(value, true) : Decision.access(false));
  }

  @Override
  public boolean replace(K key, V value) {
    return getAndReplace(key, value) != null;
  }

  @Override
  public @Nullable V getAndReplace(K key, V value) {
    check(key, value);
    return changes.<@Nullable V>change(
        key, present -> present == null ? Decision.nothing(null) : Decision.set(value, present));
  }

  @Override
  public void removeAll(Set<? extends K> keys) {
    check(keys);
    keys.forEach(this::check);
    writer.deleteAll(keys, changes::remove);
  }

  @Override
  public void removeAll() {
    checkOpen();
    for (var pages = entries.pages(); pages.hasNext(); ) {
      Set<K> keys = entries.next(pages).stream().map(Stored::key).collect(Collectors.toSet());
      if (!keys.isEmpty()) {
        writer.deleteAll(keys, changes::remove);
      }
    }
  }

  @Override
  public void clear() {
    checkOpen();
    entries.clear();
  }

  @Override
  public <T> @Nullable T invoke(
      K key, EntryProcessor<K, V, T> processor, @Nullable Object... arguments) {
    check(key, processor);
    return changes.<@Nullable T>change(
        key,
        present -> {
          ProcessedEntry<K, V> entry = new ProcessedEntry<>(key, present, loader);
          try {
            return entry.decision(processor.process(entry, arguments));
          } catch (EntryProcessorException e) {
            throw e;
          } catch (RuntimeException e) {
            throw new EntryProcessorException(e);
          }
        });
  }

  @Override
  public <T> Map<K, EntryProcessorResult<T>> invokeAll(
      Set<? extends K> keys, EntryProcessor<K, V, T> processor, @Nullable Object... arguments) {
    check(keys, processor);
    keys.forEach(this::check);
    Map<K, EntryProcessorResult<T>> results = new HashMap<>();
    for (K key : keys) {
      try {
        T result = invoke(key, processor, arguments);
        if (result != null) {
          results.put(key, () -> result);
        }
      } catch (RuntimeException e) {
        EntryProcessorException failure =
            e instanceof EntryProcessorException known ? known : new EntryProcessorException(e);
        results.put(
            key,
            () -> {
              throw failure;
            });
      }
    }
    return results;
  }

  @Override
  public Iterator<Entry<K, V>> iterator() {
    checkOpen();
    return new Entries();
  }

  @Override
  public <C extends Configuration<K, V>> C getConfiguration(Class<C> type) {
    synchronized (configuration) {
      return type.cast(new MutableConfiguration<>(configuration));
    }
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public MemdiCaches getCacheManager() {
    return owner;
  }

  boolean has(Class<?> keyType, Class<?> valueType) {
    return configuration.getKeyType().equals(keyType)
        && configuration.getValueType().equals(valueType);
  }

  void enableStatistics(boolean on) {
    synchronized (configuration) {
      configuration.setStatisticsEnabled(on);
    }
    statistics.enable(on);
    ManagementBeans.show(this, "CacheStatistics", on, statistics);
  }

  void enableManagement(boolean on) {
    synchronized (configuration) {
      configuration.setManagementEnabled(on);
    }
    ManagementBeans.show(
        this, "CacheConfiguration", on, new ManagementBeans.ShownConfiguration(configuration));
  }

  @Override
  public void registerCacheEntryListener(CacheEntryListenerConfiguration<K, V> listener) {
    check(listener);
    synchronized (configuration) {
      MutableConfiguration<K, V> more = new MutableConfiguration<>(configuration);
      more.addCacheEntryListenerConfiguration(listener); // refuses the same one again
      listeners.add(listener);
      configuration.addCacheEntryListenerConfiguration(listener);
    }
  }

  @Override
  public void deregisterCacheEntryListener(CacheEntryListenerConfiguration<K, V> listener) {
    check(listener);
    synchronized (configuration) {
      configuration.removeCacheEntryListenerConfiguration(listener);
    }
    listeners.remove(listener);
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      owner.closed(this);
      ManagementBeans.hide(this);
      listeners.close();
      loader.close();
      Closing.close(writer.writer());
      Closing.close(expiry.policy());
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    if (type.isInstance(this)) {
      return type.cast(this);
    }
    throw new IllegalArgumentException("a cache of memdi is no " + type.getName());
  }

  /** Reads a page at a time. An entry is as it was when its page was read. */
  private final class Entries implements Iterator<Cache.Entry<K, V>> {
    private final ScanPages<Result.Entry> pages = entries.pages();
    private Iterator<Stored<K, V>> rest = entries.next(pages).iterator();
    private @Nullable K last;

    @Override
    public boolean hasNext() {
      while (!rest.hasNext() && pages.hasNext()) {
        rest = entries.next(pages).iterator();
      }
      return rest.hasNext();
    }

    @Override
    public Cache.Entry<K, V> next() {
      long begun = System.nanoTime();
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Stored<K, V> next = rest.next();
      last = next.key();
      statistics.recordGet(true, begun);
      changes.accessed(next);
      return new CacheEntry<>(next.key(), next.value());
    }

    @Override
    public void remove() {
      if (last == null) {
        throw new IllegalStateException("there is no entry to remove: call next first");
      }
      MemdiCache.this.remove(last);
      last = null;
    }
  }
}
