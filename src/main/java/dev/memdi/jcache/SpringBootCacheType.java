package dev.memdi.jcache;

import java.util.Map;
import javax.cache.Caching;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Names memdi as Spring Boot's provider if the application sets {@code spring.cache.type=jcache}
 * and has no other. Boot's own search does not see memdi. Only Spring Boot loads this class.
 */
public final class SpringBootCacheType
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  private static final String PROVIDER = "spring.cache.jcache.provider";

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    ConfigurableEnvironment settings = context.getEnvironment();
    if ("jcache".equalsIgnoreCase(settings.getProperty("spring.cache.type", "").strip())
        && !settings.containsProperty(PROVIDER)
        && isOnlyProvider()) {
      settings
          .getPropertySources()
          .addLast(
              new MapPropertySource(
                  "memdi", Map.of(PROVIDER, MemdiCachingProvider.class.getName())));
    }
  }

  private static boolean isOnlyProvider() {
    try {
      var providers = Caching.getCachingProviders().iterator();
      return providers.hasNext()
          && providers.next() instanceof MemdiCachingProvider
          && !providers.hasNext();
    } catch (NoClassDefFoundError e) { // cache-api is missing, which Spring Boot reports
      return false;
    }
  }
}
