package dev.memdi.jcache;

import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** Closes the application's loaders, writers, listeners and policies, if they can be closed. */
final class Closing {
  private Closing() {}

  static void close(@Nullable Object part) {
    if (part instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        throw new CacheException("cannot close " + part.getClass().getName(), e);
      }
    }
  }
}
