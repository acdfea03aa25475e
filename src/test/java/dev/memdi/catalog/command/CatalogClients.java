package dev.memdi.catalog.command;

import dev.memdi.MachineClock;
import dev.memdi.api.Key;
import dev.memdi.catalog.entry.CachedCatalog;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Clients of the catalog for single commands in tests. */
final class CatalogClients {
  /** A cached catalog that no write has to wait for. */
  static final ClusterCatalog AHEAD = ahead(Map.of());

  private CatalogClients() {}

  static ClusterCatalog ahead(Map<Key, ClusterCatalog.Stored> entries) {
    return new ClusterCatalog(Long.MAX_VALUE, new TreeMap<>(entries));
  }

  static CatalogClient of(Router router, ClusterCatalog copy, Duration timeout) {
    return new CatalogClient(
        router, new CachedCatalog(copy), Deadline.after(timeout, new MachineClock()));
  }
}
