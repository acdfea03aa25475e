package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;

/** An application that asks for JCache. It has no caches, so it connects to no node. */
@EnableCaching
@ImportAutoConfiguration(CacheAutoConfiguration.class)
class OnlyCache {
  static void printProviderWith(String setting) {
    try (var context = new SpringApplication(OnlyCache.class).run("--" + setting)) {
      var provider = context.getBean(javax.cache.CacheManager.class).getCachingProvider();
      System.out.println(setting + " gives " + provider.getClass().getSimpleName());
    }
  }
}
