package dev.memdi.jcache;

import java.lang.management.ManagementFactory;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.management.CacheMXBean;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** Shows caches in JMX, under the names that JCache prescribes. */
final class ManagementBeans {
  private ManagementBeans() {}

  static void show(MemdiCache<?, ?> cache, String type, boolean on, Object bean) {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    try {
      ObjectName name =
          new ObjectName(
              "javax.cache:type=%s,CacheManager=%s,Cache=%s"
                  .formatted(
                      type, safe(cache.getCacheManager().shownUri()), safe(cache.getName())));
      if (server.isRegistered(name)) {
        server.unregisterMBean(name);
      }
      if (on) {
        server.registerMBean(bean, name);
      }
    } catch (JMException e) {
      throw new CacheException("cannot show cache '" + cache.getName() + "' in JMX", e);
    }
  }

  static void hide(MemdiCache<?, ?> cache) {
    show(cache, "CacheStatistics", false, cache);
    show(cache, "CacheConfiguration", false, cache);
  }

  private static String safe(String text) {
    return text.replaceAll("[:=\n,]", ".");
  }

  /** The configuration of a cache, for JMX. */
  record ShownConfiguration(CompleteConfiguration<?, ?> configuration) implements CacheMXBean {
    @Override
    public String getKeyType() {
      return configuration.getKeyType().getName();
    }

    @Override
    public String getValueType() {
      return configuration.getValueType().getName();
    }

    @Override
    public boolean isReadThrough() {
      return configuration.isReadThrough();
    }

    @Override
    public boolean isWriteThrough() {
      return configuration.isWriteThrough();
    }

    @Override
    public boolean isStoreByValue() {
      return configuration.isStoreByValue();
    }

    @Override
    public boolean isStatisticsEnabled() {
      return configuration.isStatisticsEnabled();
    }

    @Override
    public boolean isManagementEnabled() {
      return configuration.isManagementEnabled();
    }
  }
}
