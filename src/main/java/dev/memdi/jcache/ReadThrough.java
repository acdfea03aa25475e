package dev.memdi.jcache;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import org.jspecify.annotations.Nullable;

/**
 * Loads missing entries with the application's loader. {@code loadAll} works in the background, so
 * the loader may be in use when the cache is closed.
 */
final class ReadThrough<K, V> {
  private static final long CLOSE_TIMEOUT_SECONDS = 10;

  private final @Nullable CacheLoader<K, V> loader;
  private final boolean always;
  private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();
  private volatile boolean closed;

  /**
   * @param loader null if the cache has none
   * @param always whether reads use it too, or {@code loadAll} alone
   */
  ReadThrough(@Nullable CacheLoader<K, V> loader, boolean always) {
    this.loader = loader;
    this.always = always;
  }

  static <K, V> ReadThrough<K, V> of(CompleteConfiguration<K, V> configuration) {
    var factory = configuration.getCacheLoaderFactory();
    return new ReadThrough<>(
        factory == null ? null : factory.create(), configuration.isReadThrough());
  }

  /** Returns null if reads don't load, or if there is nothing to load. */
  @Nullable V read(K key) {
    return loader == null || !always
        ? null
        : this.<@Nullable V>load(loader, used -> used.load(key));
  }

  /** The values may be null. */
  Map<K, V> readAll(Set<? extends K> keys) {
    return always && !keys.isEmpty() ? loadAll(keys) : Map.of();
  }

  /** The values may be null. */
  Map<K, V> loadAll(Set<? extends K> keys) {
    return loader == null ? Map.of() : load(loader, used -> used.loadAll(keys));
  }

  private <T extends @Nullable Object> T load(
      CacheLoader<K, V> used, Function<CacheLoader<K, V>, T> loading) {
    use.readLock().lock();
    try {
      if (closed) {
        throw new IllegalStateException("the cache was closed before all was loaded");
      }
      return loading.apply(used);
    } catch (CacheLoaderException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new CacheLoaderException(e);
    } finally {
      use.readLock().unlock();
    }
  }

  /**
   * Closes the loader, if it can be closed, as soon as nobody uses it. If a load hangs, it is
   * closed after some seconds nevertheless.
   */
  void close() {
    closed = true;
    boolean unused = false;
    try {
      unused =
          use.getReadHoldCount() == 0
              && use.writeLock().tryLock(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      Closing.close(loader);
    } finally {
      if (unused) {
        use.writeLock().unlock();
      }
    }
  }
}
