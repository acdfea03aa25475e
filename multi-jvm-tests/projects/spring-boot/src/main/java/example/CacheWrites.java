package example;

import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** Makes each put and eviction wait for its reply, so that no read overtakes it. */
@Configuration
class CacheWrites {
  @Bean
  RedisCacheManagerBuilderCustomizer immediateWrites(RedisConnectionFactory factory) {
    return caches -> caches.cacheWriter(RedisCacheWriter.create(factory, c -> c.immediateWrites()));
  }
}
