package dev.memdi.jcache;

import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.cache.Caching;
import javax.cache.spi.CachingProvider;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Gives memdi to a Spring Boot application that means to use JCache, and has no other provider.
 * Boot's own search does not see memdi. Only Spring Boot loads this class. See
 * docs/decisions/0020-libraries.md.
 */
public final class SpringBootCacheType
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  private static final String TYPE = "spring.cache.type";
  private static final String NAMES = "spring.cache.cache-names";
  private static final String PROVIDER = "spring.cache.jcache.provider";
  private static final String BEAN = "cacheManager";

  /** The caches that Boot tries after JCache. Their package differs between Boot 3 and 4. */
  private static final Pattern LATER_CHOICE =
      Pattern.compile(
          "(org\\.springframework\\.boot\\..+\\.)(?!Generic|JCache)(\\w+)CacheConfiguration");

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    ConfigurableEnvironment settings = context.getEnvironment();
    if ("jcache".equalsIgnoreCase(settings.getProperty(TYPE, "").strip())
        && isOnlyProvider(settings)) {
      nameProvider(settings);
    }
    context.addBeanFactoryPostProcessor(factory -> {
      if (factory instanceof DefaultListableBeanFactory beans
          && beans.containsBeanDefinition(BEAN)
          && settings.getProperty(TYPE, "").isBlank()) {
        reviewGuess(context, beans);
      }
    });
  }

  /** Runs when Boot has guessed a cache and all beans are defined, but none is created. */
  private static void reviewGuess(
      ConfigurableApplicationContext context, DefaultListableBeanFactory beans) {
    ConfigurableEnvironment settings = context.getEnvironment();
    Matcher guess =
        LATER_CHOICE.matcher(String.valueOf(beans.getBeanDefinition(BEAN).getFactoryBeanName()));
    ClassLoader loader = beans.getBeanClassLoader();
    if (!guess.matches()
        || !ClassUtils.isPresent("org.springframework.cache.jcache.JCacheCacheManager", loader)
        || !isOnlyProvider(settings)) {
      return;
    }
    try {
      Class<?> customizer = ClassUtils.forName(guess.group(1) + "JCacheManagerCustomizer", loader);
      if (beans.getBeanNamesForType(customizer, true, false).length > 0
          || settings.containsProperty("spring.cache.jcache.config")
          || namesCachesInMemdi(settings, guess.group(2))) {
        useJCache(
            context,
            beans,
            ClassUtils.forName(guess.group(1) + "JCacheCacheConfiguration", loader));
      }
    } catch (ClassNotFoundException e) {
      warn("this version of Spring Boot has no " + e.getMessage());
    }
  }

  /** Names fit every cache. They mean memdi in place of Boot's plain map, if a node is there. */
  private static boolean namesCachesInMemdi(ConfigurableEnvironment settings, String guess) {
    if (settings.getProperty(NAMES, "").isBlank() && !settings.containsProperty(NAMES + "[0]")) {
      return false;
    }
    if (!guess.equals("Simple")) {
      warn("Spring Boot has found another cache, " + guess);
      return false;
    }
    try {
      MemdiClient.connect(new MemdiCachingProvider().getDefaultURI().toString()).close();
      return true;
    } catch (RefusedException e) {
      warn(e.refusal().message());
      return false;
    }
  }

  /** Replaces the guess by the beans of Boot's own configuration, which applies all settings. */
  private static void useJCache(
      ConfigurableApplicationContext context, DefaultListableBeanFactory beans, Class<?> jcache) {
    nameProvider(context.getEnvironment());
    var defined = new DefaultListableBeanFactory(); // Boot's conditions must not see the guess
    defined.setBeanClassLoader(beans.getBeanClassLoader());
    defined.registerBeanDefinition(jcache.getName(), new RootBeanDefinition(jcache));
    var reader = new ConfigurationClassPostProcessor();
    reader.setEnvironment(context.getEnvironment());
    reader.setResourceLoader(context);
    reader.processConfigBeanDefinitions(defined);
    for (String name : defined.getBeanDefinitionNames()) {
      if (beans.containsBeanDefinition(name)) {
        beans.removeBeanDefinition(name);
      }
      beans.registerBeanDefinition(name, defined.getBeanDefinition(name));
    }
  }

  private static void nameProvider(ConfigurableEnvironment settings) {
    settings
        .getPropertySources()
        .addLast(
            new MapPropertySource("memdi", Map.of(PROVIDER, MemdiCachingProvider.class.getName())));
  }

  /** Does not ask {@code Caching}, which would then list memdi for the next context too. */
  private static boolean isOnlyProvider(ConfigurableEnvironment settings) {
    try {
      return !settings.containsProperty(PROVIDER)
          && System.getProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER) == null
          && ServiceLoader.load(CachingProvider.class, Caching.getDefaultClassLoader()).stream()
              .map(provider -> provider.type().getName())
              .toList()
              .equals(List.of(MemdiCachingProvider.class.getName()));
    } catch (NoClassDefFoundError e) { // the application has no cache-api
      return false;
    }
  }

  private static void warn(String why) {
    System.getLogger(SpringBootCacheType.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "the caches of this application are not in memdi: {0}. Set spring.cache.type=jcache"
                + " to use memdi, or another type to end this warning",
            why);
  }
}
