package dev.memdi.jcache;

import dev.memdi.api.Internal;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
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
@Internal
public final class SpringBootCacheType
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  private static final String TYPE = "spring.cache.type";
  private static final String NAMES = "spring.cache.cache-names";
  private static final String PROVIDER = "spring.cache.jcache.provider";
  private static final String CONFIG = "spring.cache.jcache.config";
  private static final String BEAN = "cacheManager";
  private static final String JCACHE_BEAN = "jCacheCacheManager";
  private static final String GUESSED_BEAN = "guessedCacheManager";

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
    Class<?> jcache;
    try {
      jcache = ClassUtils.forName(guess.group(1) + "JCacheCacheConfiguration", loader);
      Class<?> customizer = ClassUtils.forName(guess.group(1) + "JCacheManagerCustomizer", loader);
      boolean isCustomized = beans.getBeanNamesForType(customizer, true, false).length > 0;
      String file = settings.getProperty(CONFIG, "").strip();
      if (!isCustomized && file.isEmpty() && !hasNames(settings)) {
        return;
      }
      URI uri = file.isEmpty() ? null : context.getResource(file).getURI();
      try (MemdiCaches probe = new MemdiCachingProvider().getCacheManager(uri, loader)) {
        boolean isCertain = probe.hasFileOfMemdi();
        if (!isCertain && !isCustomized && !guess.group(2).equals("Simple")) {
          warn("not in memdi: Spring Boot has found another cache, " + guess.group(2));
          return;
        }
        probe.connect();
        if (!isCertain) {
          String sign =
              isCustomized ? "a JCacheManagerCustomizer" : file.isEmpty() ? NAMES : CONFIG;
          beans.addBeanPostProcessor(new Trial(beans, beans.getBeanDefinition(BEAN), sign));
        }
      }
    } catch (ClassNotFoundException e) {
      warn("not in memdi: this version of Spring Boot has no " + e.getMessage());
      return;
    } catch (IOException | RuntimeException e) { // naming CacheException would need cache-api
      String source = settings.containsProperty(CONFIG) ? " (see " + CONFIG + ")" : "";
      warn("not in memdi: " + e.getMessage() + source);
      return;
    }
    useJCache(context, beans, jcache);
  }

  private static boolean hasNames(ConfigurableEnvironment settings) {
    return !settings.getProperty(NAMES, "").isBlank() || settings.containsProperty(NAMES + "[0]");
  }

  /** Goes back to Boot's guess unless the application's caches can be created in memdi. */
  private record Trial(DefaultListableBeanFactory beans, BeanDefinition guess, String sign)
      implements InstantiationAwareBeanPostProcessor {
    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
      if (!name.equals(BEAN)) {
        return null;
      }
      try {
        if (beans.getBean(JCACHE_BEAN, CacheManager.class).getCacheNames().iterator().hasNext()) {
          warn("in memdi: it has " + sign + ", and a node answers");
          return null;
        }
        warn("not in memdi: it creates no cache at its start");
      } catch (BeanCreationException e) {
        warn("not in memdi: " + e.getMostSpecificCause().getMessage());
      }
      guess.setAutowireCandidate(false);
      beans.registerBeanDefinition(GUESSED_BEAN, guess);
      return beans.getBean(GUESSED_BEAN);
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
    beans.getBeanDefinition(JCACHE_BEAN).setLazyInit(true); // the trial must see it fail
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

  private static void warn(String where) {
    System.getLogger(SpringBootCacheType.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "the caches of this application are {0}. To end this warning, set spring.cache.type:"
                + " jcache for memdi, or another type",
            where);
  }
}
