package dev.memdi.jcache;

import dev.memdi.KeyValues;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/**
 * Caches in memdi, for {@code javax.cache.Caching}. A URI is that of {@link
 * dev.memdi.MemdiClient#connect(String)}, or that of a {@code .properties} file with the settings.
 */
public final class MemdiCachingProvider implements CachingProvider {
  /** The system property with the URI that is used if a program gives none. */
  public static final String URI_PROPERTY = "memdi.jcache.uri";

  private record Name(URI uri, ClassLoader loader) {}

  private final Map<Name, MemdiCaches> opened = new HashMap<>();

  public MemdiCachingProvider() {
    ProviderSearch.join();
  }

  /** Returns caches in {@code store}, such as that of a node in this JVM. */
  public static MemdiCaches over(KeyValues store, Properties properties) {
    MemdiCachingProvider provider = new MemdiCachingProvider();
    return new MemdiCaches(
        provider, URI.create("memdi:store"), provider.getDefaultClassLoader(), properties, store);
  }

  @Override
  public synchronized MemdiCaches getCacheManager(
      @Nullable URI uri, @Nullable ClassLoader loader, @Nullable Properties properties) {
    Name name =
        new Name(
            uri == null ? getDefaultURI() : uri, loader == null ? getDefaultClassLoader() : loader);
    return opened.computeIfAbsent(
        name,
        absent ->
            new MemdiCaches(
                this,
                name.uri,
                name.loader,
                properties == null ? getDefaultProperties() : properties,
                null));
  }

  @Override
  public MemdiCaches getCacheManager(@Nullable URI uri, @Nullable ClassLoader loader) {
    return getCacheManager(uri, loader, null);
  }

  @Override
  public MemdiCaches getCacheManager() {
    return getCacheManager(null, null, null);
  }

  @Override
  public ClassLoader getDefaultClassLoader() {
    return MemdiCachingProvider.class.getClassLoader();
  }

  @Override
  public URI getDefaultURI() {
    try {
      return new URI(System.getProperty(URI_PROPERTY, "memdi://127.0.0.1:6379"));
    } catch (URISyntaxException e) { // its message quotes the secret
      throw new IllegalArgumentException(
          "%s is no URI: %s. Percent-encode the user and the secret"
              .formatted(URI_PROPERTY, e.getReason()));
    }
  }

  @Override
  public Properties getDefaultProperties() {
    return new Properties();
  }

  @Override
  public void close() {
    all().forEach(MemdiCaches::close);
  }

  @Override
  public void close(ClassLoader loader) {
    all().stream()
        .filter(caches -> caches.getClassLoader().equals(loader))
        .forEach(MemdiCaches::close);
  }

  @Override
  public void close(URI uri, ClassLoader loader) {
    all().stream()
        .filter(caches -> caches.getClassLoader().equals(loader) && caches.getURI().equals(uri))
        .forEach(MemdiCaches::close);
  }

  private synchronized List<MemdiCaches> all() {
    return List.copyOf(opened.values());
  }

  synchronized void closed(MemdiCaches caches) {
    opened.values().remove(caches);
  }

  @Override
  public boolean isSupported(OptionalFeature feature) {
    return false;
  }
}
