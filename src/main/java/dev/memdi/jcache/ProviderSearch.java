package dev.memdi.jcache;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.WeakHashMap;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;

/**
 * Keeps memdi out of the providers that {@link Caching} finds, where it would displace the
 * application's cache: beside another provider, and when Spring Boot guesses the cache type.
 *
 * <p>JCache gives a provider no way to decline. So this class borrows the private field in which
 * {@code Caching} keeps the result of its search, for the length of that search. If that fails,
 * memdi is listed like any provider. See docs/decisions/0020-libraries.md.
 */
final class ProviderSearch extends WeakHashMap<ClassLoader, Map<String, ?>> {
  private static final String SPRING_BOOTS_GUESS = "$JCacheProviderAvailableCondition";

  private final Object registry;
  private final Field field;
  private final Map<ClassLoader, Map<String, ?>> original;
  private final boolean isGuess;

  private ProviderSearch(
      Object registry, Field field, Map<ClassLoader, Map<String, ?>> original, boolean isGuess) {
    this.registry = registry;
    this.field = field;
    this.original = original;
    this.isGuess = isGuess;
  }

  /** Takes part in the search of {@code Caching}, if that is what creates the provider. */
  @SuppressWarnings("unchecked") // the same type in all releases of cache-api
  static void join() {
    List<String> callers =
        StackWalker.getInstance()
            .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList());
    if (isWanted() || !callers.contains(ServiceLoader.class.getName() + "$ProviderImpl")) {
      return;
    }
    try {
      Object registry = opened(Caching.class, "CACHING_PROVIDERS").get(null);
      Field field = opened(registry.getClass(), "cachingProviders");
      if (Thread.holdsLock(registry)) {
        var original = (Map<ClassLoader, Map<String, ?>>) field.get(registry);
        boolean isGuess = callers.stream().anyMatch(name -> name.endsWith(SPRING_BOOTS_GUESS));
        field.set(registry, new ProviderSearch(registry, field, original, isGuess));
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      System.getLogger(ProviderSearch.class.getName())
          .log(System.Logger.Level.DEBUG, "memdi stays in the list of JCache providers", e);
    }
  }

  /** An application with a setting for memdi's JCache means to use it. */
  private static boolean isWanted() {
    return System.getProperties().stringPropertyNames().stream()
        .anyMatch(name -> name.startsWith("memdi.jcache."));
  }

  private static Field opened(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  @Override
  public @Nullable Map<String, ?> get(Object loader) {
    return original.get(loader);
  }

  /** Ends the search: {@code Caching} stores {@code found} here, and then returns its values. */
  @Override
  public @Nullable Map<String, ?> put(ClassLoader loader, Map<String, ?> found) {
    try {
      field.set(registry, original);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the field could be set a moment ago", e);
    }
    boolean isAlone = found.size() == 1;
    if (!isAlone || isGuess) {
      found.remove(MemdiCachingProvider.class.getName());
    }
    // After a guess, the next caller searches again, and finds memdi.
    return isAlone && isGuess ? null : original.put(loader, found);
  }
}
