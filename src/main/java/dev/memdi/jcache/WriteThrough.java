package dev.memdi.jcache;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/**
 * Passes changes to the application's writer before the cache makes them.
 *
 * @param writer null if changes are not written through
 */
record WriteThrough<K, V>(@Nullable CacheWriter<K, V> writer) {
  @SuppressWarnings("unchecked") // a writer that takes more general types takes these
  static <K, V> WriteThrough<K, V> of(CompleteConfiguration<K, V> configuration) {
    var factory = configuration.getCacheWriterFactory();
    return new WriteThrough<>(
        factory == null || !configuration.isWriteThrough()
            ? null
            : (CacheWriter<K, V>) factory.create());
  }

  void write(K key, V value) {
    if (writer != null) {
      run(() -> writer.write(new CacheEntry<>(key, value)));
    }
  }

  void delete(K key) {
    if (writer != null) {
      run(() -> writer.delete(key));
    }
  }

  /** Passes the written entries to {@code cache}, and then throws if some were not written. */
  void writeAll(Map<? extends K, ? extends V> entries, BiConsumer<K, V> cache) {
    Collection<Cache.Entry<? extends K, ? extends V>> left = new ArrayList<>();
    entries.forEach((key, value) -> left.add(new CacheEntry<K, V>(key, value)));
    List<Cache.Entry<? extends K, ? extends V>> all = List.copyOf(left);
    all(
        left,
        all,
        to -> to.writeAll(left),
        entry -> cache.accept(entry.getKey(), entry.getValue()));
  }

  /** Passes the deleted keys to {@code cache}, and then throws if some were not deleted. */
  void deleteAll(Set<? extends K> keys, Consumer<K> cache) {
    Collection<K> left = new ArrayList<>(keys);
    all(left, List.copyOf(keys), to -> to.deleteAll(left), cache);
  }

  /** A writer that fails leaves in {@code left} only the entries that it has not written. */
  private <T> void all(
      Collection<? extends T> left,
      List<? extends T> all,
      Consumer<CacheWriter<K, V>> writing,
      Consumer<T> cache) {
    try {
      if (writer != null) {
        writing.accept(writer);
      }
    } catch (RuntimeException e) {
      all.stream().filter(one -> !left.contains(one)).forEach(cache);
      throw failure(e);
    }
    all.forEach(cache);
  }

  private static void run(Runnable writing) {
    try {
      writing.run();
    } catch (RuntimeException e) {
      throw failure(e);
    }
  }

  private static CacheWriterException failure(RuntimeException e) {
    return e instanceof CacheWriterException own ? own : new CacheWriterException(e);
  }
}
