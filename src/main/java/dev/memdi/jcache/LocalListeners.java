package dev.memdi.jcache;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.cache.Cache;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryEventFilter;
import javax.cache.event.CacheEntryListener;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/** Notifies the listeners of a cache of the changes that this JVM makes through it. */
final class LocalListeners<K, V> {
  private final Cache<K, V> cache;
  private final List<Registration<K, V>> registrations = new CopyOnWriteArrayList<>();

  LocalListeners(Cache<K, V> cache) {
    this.cache = cache;
  }

  /**
   * @param executor runs the calls of a listener that is not synchronous, one after the other
   */
  private record Registration<K, V>(
      CacheEntryListenerConfiguration<K, V> configuration,
      CacheEntryListener<? super K, ? super V> listener,
      @Nullable CacheEntryEventFilter<? super K, ? super V> filter,
      ExecutorService executor) {

    void deliver(CacheEntryEvent<K, V> event) {
      if (configuration.isSynchronous()) {
        call(event);
      } else {
        executor.execute(() -> call(event));
      }
    }

    private void call(CacheEntryEvent<K, V> event) {
      try {
        if (filter == null || filter.evaluate(event)) {
          dispatch(event);
        }
      } catch (CacheEntryListenerException e) {
        throw e;
      } catch (RuntimeException e) {
        throw new CacheEntryListenerException(e);
      }
    }

    @SuppressWarnings("unchecked") // a listener that takes more general types takes these
    private void dispatch(CacheEntryEvent<K, V> event) {
      List<CacheEntryEvent<? extends K, ? extends V>> events = List.of(event);
      if (event.getEventType() == EventType.CREATED
          && listener instanceof CacheEntryCreatedListener<?, ?> created) {
        ((CacheEntryCreatedListener<K, V>) created).onCreated(events);
      } else if (event.getEventType() == EventType.UPDATED
          && listener instanceof CacheEntryUpdatedListener<?, ?> updated) {
        ((CacheEntryUpdatedListener<K, V>) updated).onUpdated(events);
      } else if (event.getEventType() == EventType.REMOVED
          && listener instanceof CacheEntryRemovedListener<?, ?> removed) {
        ((CacheEntryRemovedListener<K, V>) removed).onRemoved(events);
      }
    }

    void close() {
      executor.shutdown();
      Closing.close(listener);
      Closing.close(filter);
    }
  }

  void add(CacheEntryListenerConfiguration<K, V> configuration) {
    CacheEntryListener<? super K, ? super V> listener =
        configuration.getCacheEntryListenerFactory().create();
    if (!(listener instanceof CacheEntryCreatedListener
        || listener instanceof CacheEntryUpdatedListener
        || listener instanceof CacheEntryRemovedListener)) {
      throw new UnsupportedOperationException(
          "memdi does not tell listeners that entries have expired: use KeyValues.watch");
    }
    var filters = configuration.getCacheEntryEventFilterFactory();
    registrations.add(
        new Registration<>(
            configuration,
            listener,
            filters == null ? null : filters.create(),
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory())));
  }

  void remove(CacheEntryListenerConfiguration<K, V> configuration) {
    List<Registration<K, V>> ended =
        registrations.stream().filter(one -> one.configuration.equals(configuration)).toList();
    registrations.removeAll(ended);
    ended.forEach(Registration::close);
  }

  boolean isEmpty() {
    return registrations.isEmpty();
  }

  void written(K key, @Nullable V old, V value) {
    publish(old == null ? EventType.CREATED : EventType.UPDATED, key, old, value);
  }

  void removed(K key, V old) {
    publish(EventType.REMOVED, key, old, old);
  }

  private void publish(EventType type, K key, @Nullable V old, V value) {
    if (!registrations.isEmpty()) {
      EntryEvent<K, V> event = new EntryEvent<>(cache, type, key, old, value);
      registrations.forEach(registration -> registration.deliver(event));
    }
  }

  void close() {
    registrations.forEach(Registration::close);
    registrations.clear();
  }

  /** A change of an entry, for listeners in this JVM. */
  @SuppressWarnings("serial") // events are not sent: their source is a cache
  private static final class EntryEvent<K, V> extends CacheEntryEvent<K, V> {
    private final K key;
    private final @Nullable V old;
    private final V value;

    EntryEvent(Cache<K, V> cache, EventType type, K key, @Nullable V old, V value) {
      super(cache, type);
      this.key = key;
      this.old = old;
      this.value = value;
    }

    @Override
    public K getKey() {
      return key;
    }

    @Override
    public V getValue() {
      return value;
    }

    @Override
    public @Nullable V getOldValue() {
      return old;
    }

    @Override
    public boolean isOldValueAvailable() {
      return old != null;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
      return type.cast(this);
    }
  }
}
