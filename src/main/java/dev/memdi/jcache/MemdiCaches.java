package dev.memdi.jcache;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.api.Bytes;
import dev.memdi.api.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The caches of an application in one keyspace. The key of an entry is {@code jcache/NAME/KEY}.
 * Programs that use the same name share the entries, but not the configuration. Properties that
 * were not given come from the file that the URI names, or else from the system.
 */
public final class MemdiCaches implements CacheManager {
  /** The property with the keyspace; by default, that of the cluster. */
  public static final String KEYSPACE = "memdi.jcache.keyspace";

  /**
   * The property with more classes that caches may contain: a pattern as of {@link
   * java.io.ObjectInputFilter}, such as {@code com.example.**}.
   */
  public static final String CLASSES = "memdi.jcache.classes";

  /** The property with the name of a {@link CacheSerializer} that replaces Java serialization. */
  public static final String SERIALIZER = "memdi.jcache.serializer";

  private final MemdiCachingProvider provider;
  private final URI uri;
  private final ClassLoader loader;
  private final Properties properties;
  private final Properties ofFile;
  private final Map<String, MemdiCache<?, ?>> caches = new ConcurrentHashMap<>();

  private @Nullable MemdiClient client;
  private @Nullable KeyValues store;
  private volatile boolean closed;

  /**
   * @param store null to connect to {@code uri} when there is something to do
   */
  MemdiCaches(
      MemdiCachingProvider provider,
      URI uri,
      ClassLoader loader,
      Properties properties,
      @Nullable KeyValues store) {
    this.provider = provider;
    this.uri = uri;
    this.loader = loader;
    this.properties = properties;
    this.ofFile = isSettingsFile(uri) ? readSettings(uri) : new Properties();
    this.store = store;
  }

  /** Connects now, and not only for the first cache. */
  void connect() {
    store();
  }

  /** Whether the URI names a file with settings of memdi, and not one of another provider. */
  boolean hasFileOfMemdi() {
    return ofFile.stringPropertyNames().stream().anyMatch(name -> name.startsWith("memdi.jcache."));
  }

  private synchronized KeyValues store() {
    if (store == null) {
      String nodes = nodes();
      try {
        client = client == null ? MemdiClient.connect(nodes) : client; // after a wrong keyspace
      } catch (RefusedException e) {
        throw new CacheException("cannot connect to " + shown(nodes) + ": " + e.getMessage(), e);
      }
      String keyspace = setting(KEYSPACE);
      store = keyspace.isEmpty() ? client.keyValues() : client.keyspace(keyspace);
    }
    return store;
  }

  private String nodes() {
    if (!isSettingsFile(uri)) {
      return uri.toString();
    }
    String named = setting(MemdiCachingProvider.URI_PROPERTY);
    return named.isEmpty() ? provider.getDefaultURI().toString() : named;
  }

  @Override
  public synchronized <K, V, C extends Configuration<K, V>> Cache<K, V> createCache(
      String name, C configuration) {
    checkOpen();
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(configuration, "configuration");
    if (!configuration.isStoreByValue()) {
      throw new UnsupportedOperationException("memdi stores by value only");
    }
    if (caches.containsKey(name)) {
      throw new CacheException("there is a cache '" + name + "' already");
    }
    MutableConfiguration<K, V> own =
        configuration instanceof CompleteConfiguration<K, V> complete
            ? new MutableConfiguration<>(complete)
            : new MutableConfiguration<K, V>()
                .setTypes(configuration.getKeyType(), configuration.getValueType());
    MemdiCache<K, V> cache =
        new MemdiCache<>(
            name,
            this,
            own,
            new StoredEntries<>(
                store(),
                prefix(name),
                serializer(own.getKeyType(), own.getValueType()),
                own.getKeyType(),
                own.getValueType()));
    caches.put(name, cache);
    if (own.isStatisticsEnabled()) {
      cache.enableStatistics(true);
    }
    if (own.isManagementEnabled()) {
      cache.enableManagement(true);
    }
    return cache;
  }

  private String setting(String name) {
    return properties
        .getProperty(name, ofFile.getProperty(name, System.getProperty(name, "")))
        .strip();
  }

  private static Bytes prefix(String cache) {
    return Bytes.utf8("jcache/" + URLEncoder.encode(cache, StandardCharsets.UTF_8) + "/");
  }

  private CacheSerializer serializer(Class<?>... types) {
    String name = setting(SERIALIZER);
    if (name.isEmpty()) {
      return new JavaSerializer(loader, setting(CLASSES), types);
    }
    try {
      return Class.forName(name, true, loader)
          .asSubclass(CacheSerializer.class)
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException | ClassCastException e) {
      throw new CacheException(
          "%s = %s is no CacheSerializer with a constructor without parameters"
              .formatted(SERIALIZER, name),
          e);
    }
  }

  @Override
  public <K, V> @Nullable Cache<K, V> getCache(String name, Class<K> keyType, Class<V> valueType) {
    checkOpen();
    Objects.requireNonNull(keyType, "keyType");
    Objects.requireNonNull(valueType, "valueType");
    MemdiCache<?, ?> cache = known(name);
    if (cache != null && !cache.has(keyType, valueType)) {
      throw new ClassCastException(
          "cache '%s' was not created for %s and %s"
              .formatted(name, keyType.getName(), valueType.getName()));
    }
    return getCache(name);
  }

  @Override
  @SuppressWarnings("unchecked") // as JCache wants it: the caller vouches for the types
  public <K, V> @Nullable Cache<K, V> getCache(String name) {
    return (Cache<K, V>) known(name);
  }

  @Override
  public Iterable<String> getCacheNames() {
    checkOpen();
    return List.copyOf(caches.keySet());
  }

  /** Deletes the entries, also if only other programs have the cache open. */
  @Override
  public void destroyCache(String name) {
    MemdiCache<?, ?> cache = known(name);
    if (cache != null) {
      cache.close();
    }
    StoredEntries.clear(store(), prefix(name));
  }

  void closed(MemdiCache<?, ?> cache) {
    caches.remove(cache.getName(), cache);
  }

  @Override
  public void enableManagement(String name, boolean enabled) {
    MemdiCache<?, ?> cache = known(name);
    if (cache != null) {
      cache.enableManagement(enabled);
    }
  }

  @Override
  public void enableStatistics(String name, boolean enabled) {
    MemdiCache<?, ?> cache = known(name);
    if (cache != null) {
      cache.enableStatistics(enabled);
    }
  }

  private @Nullable MemdiCache<?, ?> known(String name) {
    checkOpen();
    return caches.get(Objects.requireNonNull(name, "name"));
  }

  @Override
  public MemdiCachingProvider getCachingProvider() {
    return provider;
  }

  @Override
  public URI getURI() {
    return uri;
  }

  /** Without user and secret. */
  String shownUri() {
    return shown(uri.toString());
  }

  private static String shown(String uri) {
    // the client accepts a secret with a slash, as Base64 has them
    return uri.replaceFirst(uri.startsWith("memdi") ? "//.*@" : "//[^/]*@", "//");
  }

  @Override
  public ClassLoader getClassLoader() {
    return loader;
  }

  @Override
  public Properties getProperties() {
    return properties;
  }

  /** Closes the caches and the connection. The entries stay. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      provider.closed(this);
      List.copyOf(caches.values()).forEach(MemdiCache::close);
      if (client != null) {
        client.close();
      }
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the caches at " + shownUri() + " are closed");
    }
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    if (type.isInstance(this)) {
      return type.cast(this);
    }
    throw new IllegalArgumentException("these caches are no " + type.getName());
  }

  /**
   * Whether the URI names a file with the properties. Hibernate and Spring Boot pass a provider
   * only URIs of files, and Hibernate passes no properties.
   */
  private static boolean isSettingsFile(URI uri) {
    return uri.isAbsolute()
        && !uri.getScheme().startsWith("memdi")
        && uri.toString().endsWith(".properties");
  }

  private static Properties readSettings(URI uri) {
    Properties properties = new Properties();
    try (InputStream in = uri.toURL().openStream()) {
      properties.load(new StringReader(TextFile.decode(in.readAllBytes(), "it")));
    } catch (IOException | IllegalArgumentException e) {
      throw new CacheException("cannot read the settings in " + uri + ": " + e.getMessage(), e);
    }
    return properties;
  }
}
