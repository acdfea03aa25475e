package example;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.cache.JCacheManagerCustomizer;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.DefaultResourceLoader;

/** Starts one application after another, and prints which cache each gets. */
public class Applications {
  private static final String NAMES = "--spring.cache.cache-names=prices";
  private static final String CONFIG = "--spring.cache.jcache.config=";
  private static String node;

  enum Caffeine {
    ABSENT,
    LIBRARY,
    PROVIDER
  }

  @EnableCaching
  @EnableAutoConfiguration
  static class Plain {
    /** Moves the default address to the test's node, too late for Boot to take it as a setting. */
    @Bean
    static BeanDefinitionRegistryPostProcessor address() {
      return _ -> System.setProperty("memdi.jcache.uri", node);
    }
  }

  static class Customized extends Plain {
    @Bean
    JCacheManagerCustomizer prices() {
      return caches ->
          caches.createCache(
              "prices",
              new MutableConfiguration<>()
                  .setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(Duration.ONE_HOUR)));
    }
  }

  static class Idle extends Plain {
    @Bean
    JCacheManagerCustomizer nothing() {
      return _ -> {};
    }
  }

  static class ByReference extends Plain {
    @Bean
    JCacheManagerCustomizer prices() {
      return caches ->
          caches.createCache("prices", new MutableConfiguration<>().setStoreByValue(false));
    }
  }

  static class Own extends Customized {
    @Bean
    CacheManager cacheManager() {
      return new NoOpCacheManager();
    }
  }

  /** Takes the URL of a node, and one at which no node answers. */
  public static void main(String[] urls) throws IOException {
    node = urls[0];
    Files.writeString(Path.of("memdi.properties"), "memdi.jcache.uri=" + node);
    run("customizer", Customized.class, Caffeine.ABSENT);
    run("customizer and library", Customized.class, Caffeine.LIBRARY);
    run("customizer and provider", Customized.class, Caffeine.PROVIDER);
    run("customizer and type", Customized.class, Caffeine.ABSENT, "--spring.cache.type=simple");
    run("own manager", Own.class, Caffeine.ABSENT);
    run("names", Plain.class, Caffeine.ABSENT, NAMES);
    run("list", Plain.class, Caffeine.ABSENT, "--spring.cache.cacheNames[0]=prices");
    run("names and library", Plain.class, Caffeine.LIBRARY, NAMES);
    run("nothing", Plain.class, Caffeine.ABSENT);
    run("idle customizer", Idle.class, Caffeine.ABSENT);
    run("unfit customizer", ByReference.class, Caffeine.LIBRARY);
    run("missing file", Customized.class, Caffeine.ABSENT, CONFIG + "classpath:gone.properties");
    Files.writeString(Path.of("ehcache.xml"), "<config/>");
    run("other file", Plain.class, Caffeine.ABSENT, NAMES, CONFIG + "file:ehcache.xml");
    node = urls[1];
    run("customizer and no node", Customized.class, Caffeine.ABSENT);
    run("no node", Plain.class, Caffeine.ABSENT, NAMES);
    String file = CONFIG + "file:" + Path.of("memdi.properties").toRealPath();
    run("file", Plain.class, Caffeine.LIBRARY, NAMES, file);
  }

  private static void run(String name, Class<?> beans, Caffeine caffeine, String... settings) {
    System.clearProperty("memdi.jcache.uri");
    ClassLoader loader = classPathWith(caffeine);
    Thread.currentThread().setContextClassLoader(loader);
    var application = new SpringApplication(new DefaultResourceLoader(loader), beans);
    try (var context = application.run(settings)) {
      var cache = context.getBean(CacheManager.class).getCache("prices");
      cache.put(name, "cached");
      System.out.println("[" + name + "] " + cache.getNativeCache().getClass().getName());
    }
  }

  private static ClassLoader classPathWith(Caffeine caffeine) {
    return new ClassLoader(Applications.class.getClassLoader()) {
      @Override
      protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (caffeine == Caffeine.ABSENT && name.startsWith("com.github.benmanes.")) {
          throw new ClassNotFoundException(name);
        }
        return super.loadClass(name, resolve);
      }

      @Override
      public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> all = Collections.list(super.getResources(name));
        all.removeIf(url -> caffeine != Caffeine.PROVIDER && url.getPath().contains("/caffeine/"));
        return Collections.enumeration(all);
      }
    };
  }
}
