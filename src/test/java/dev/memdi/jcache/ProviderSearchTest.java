package dev.memdi.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** {@code Caching} searches once for each class loader, so each test has its own. */
@Isolated
class ProviderSearchTest {
  private static final String PROVIDER = "spring.cache.jcache.provider";

  @TempDir Path jar;
  private URLClassLoader application;

  @BeforeEach
  void load() throws IOException {
    application = new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader());
    Caching.setDefaultClassLoader(application);
  }

  @AfterEach
  void close() throws IOException {
    System.clearProperty(MemdiCachingProvider.URI_PROPERTY);
    Caching.setDefaultClassLoader(null);
    application.close();
  }

  private void addOtherProvider() throws IOException {
    Path services = Files.createDirectories(jar.resolve("META-INF/services"));
    Files.writeString(services.resolve(CachingProvider.class.getName()), Other.class.getName());
  }

  @Test
  void memdiIsFoundIfItIsTheOnlyProvider() {
    assertThat(Caching.getCachingProvider())
        .isInstanceOf(MemdiCachingProvider.class)
        .isSameAs(Caching.getCachingProvider())
        .isSameAs(Caching.getCachingProvider(MemdiCachingProvider.class.getName()));
  }

  @Test
  void applicationKeepsItsProviderAndCanNameMemdi() throws IOException {
    addOtherProvider();

    assertThat(Caching.getCachingProvider())
        .isInstanceOf(Other.class)
        .isSameAs(Caching.getCachingProvider());
    assertThat(Caching.getCachingProvider(MemdiCachingProvider.class.getName()))
        .isInstanceOf(MemdiCachingProvider.class);
  }

  @Test
  void springBootDoesNotGuessMemdiButTheApplicationStillFindsIt() {
    assertThat(JCacheProviderAvailableCondition.providers()).isEmpty();
    assertThat(JCacheProviderAvailableCondition.providers()).isEmpty();

    assertThat(Caching.getCachingProvider()).isInstanceOf(MemdiCachingProvider.class);
  }

  @Test
  void springBootStillGuessesTheOtherProvider() throws IOException {
    addOtherProvider();

    assertThat(JCacheProviderAvailableCondition.providers())
        .singleElement()
        .isInstanceOf(Other.class);
  }

  @Test
  void memdiIsListedLikeAnyProviderIfItHasASetting() throws IOException {
    addOtherProvider();
    System.setProperty(MemdiCachingProvider.URI_PROPERTY, "memdi://127.0.0.1:1");

    assertThat(JCacheProviderAvailableCondition.providers()).hasSize(2);
  }

  @Test
  void settingsFileMayHaveAByteOrderMarkButMustBeUtf8() throws IOException {
    Path file = Files.writeString(jar.resolve("memdi.properties"), "\uFEFFmemdi.jcache.a=b");
    try (MemdiCaches caches = new MemdiCachingProvider().getCacheManager(file.toUri(), null)) {
      assertThat(caches.hasFileOfMemdi()).isTrue();
    }

    Files.writeString(file, "memdi.jcache.a=b", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> new MemdiCachingProvider().getCacheManager(file.toUri(), null))
        .hasMessageContainingAll("memdi.properties", "is not UTF-8 text");
  }

  @Test
  void springBootGetsMemdiIfTheApplicationAsksForJCache() {
    assertThat(providerAfterStart(Map.of())).isNull();
    assertThat(providerAfterStart(Map.of("spring.cache.type", "redis"))).isNull();
    assertThat(providerAfterStart(Map.of("spring.cache.type", "jcache", PROVIDER, "own")))
        .isEqualTo("own");
    assertThat(providerAfterStart(Map.of("spring.cache.type", "JCACHE")))
        .isEqualTo(MemdiCachingProvider.class.getName());
  }

  @Test
  void springBootDoesNotGetMemdiInPlaceOfAnotherProvider() throws IOException {
    addOtherProvider();

    assertThat(providerAfterStart(Map.of("spring.cache.type", "jcache"))).isNull();
  }

  @Test
  @SuppressWarnings("unchecked")
  void springBootStartsWithoutCacheApi() throws Exception {
    URL memdi = SpringBootCacheType.class.getProtectionDomain().getCodeSource().getLocation();
    ClassLoader others =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("javax.cache.") || name.startsWith("dev.memdi.")) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }
        };
    try (URLClassLoader without = new URLClassLoader(new URL[] {memdi}, others)) {
      var initializer =
          (ApplicationContextInitializer<ConfigurableApplicationContext>)
              without.loadClass(SpringBootCacheType.class.getName()).getConstructor().newInstance();

      assertThat(providerAfterStart(initializer, Map.of())).isNull();
      assertThat(providerAfterStart(initializer, Map.of("spring.cache.type", "jcache"))).isNull();
    }
  }

  private static String providerAfterStart(Map<String, Object> settings) {
    return providerAfterStart(new SpringBootCacheType(), settings);
  }

  private static String providerAfterStart(
      ApplicationContextInitializer<ConfigurableApplicationContext> initializer,
      Map<String, Object> settings) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("application", settings));
    initializer.initialize(
        (ConfigurableApplicationContext)
            Proxy.newProxyInstance(
                ProviderSearchTest.class.getClassLoader(),
                new Class<?>[] {ConfigurableApplicationContext.class},
                (_, _, _) -> environment));
    return environment.getProperty(PROVIDER);
  }

  /** Has the name of Spring Boot's class. {@code MavenProjectIT} runs the real one. */
  private static final class JCacheProviderAvailableCondition {
    static Iterable<CachingProvider> providers() {
      return Caching.getCachingProviders();
    }
  }

  /** The provider that the application had before it added memdi. */
  public static final class Other implements CachingProvider {
    @Override
    public CacheManager getCacheManager(URI uri, ClassLoader loader, Properties properties) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CacheManager getCacheManager(URI uri, ClassLoader loader) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CacheManager getCacheManager() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ClassLoader getDefaultClassLoader() {
      throw new UnsupportedOperationException();
    }

    @Override
    public URI getDefaultURI() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Properties getDefaultProperties() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isSupported(OptionalFeature feature) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}

    @Override
    public void close(ClassLoader loader) {}

    @Override
    public void close(URI uri, ClassLoader loader) {}
  }
}
