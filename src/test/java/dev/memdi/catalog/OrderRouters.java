package dev.memdi.catalog;

import dev.memdi.MachineClock;
import dev.memdi.api.Key;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Routers for single orders in tests. */
final class OrderRouters {
  /** A copy that no write has to wait for. */
  static final ClusterCatalog AHEAD = ahead(Map.of());

  private OrderRouters() {}

  static ClusterCatalog ahead(Map<Key, ClusterCatalog.Stored> entries) {
    return new ClusterCatalog(Long.MAX_VALUE, new TreeMap<>(entries));
  }

  static OrderRouter of(Router router, ClusterCatalog copy, Duration timeout) {
    return new OrderRouter(
        router, new CatalogCopy(copy), Deadline.after(timeout, new MachineClock()));
  }
}
