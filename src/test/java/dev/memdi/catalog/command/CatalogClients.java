package dev.memdi.catalog.command;

import dev.memdi.MachineClock;
import dev.memdi.api.CatalogState;
import dev.memdi.api.Key;
import dev.memdi.catalog.entry.CachedCatalog;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Clients of the catalog for single commands in tests. */
final class CatalogClients {
  /** A cached catalog that no write has to wait for. */
  static final ClusterCatalog AHEAD = ahead(Map.of());

  private CatalogClients() {}

  static ClusterCatalog ahead(Map<Key, ClusterCatalog.Stored> entries) {
    return new ClusterCatalog(Long.MAX_VALUE, new TreeMap<>(entries));
  }

  /** A client of a cluster without other nodes. */
  static CatalogClient of(Router router, ClusterCatalog copy, Duration timeout) {
    var noOtherNodes = new CatalogState(true, 0, List.of(), List.of());
    return of(router, copy, () -> CompletableFuture.completedFuture(noOtherNodes), timeout);
  }

  static CatalogClient of(
      Router router,
      ClusterCatalog copy,
      Supplier<CompletionStage<CatalogState>> catalogState,
      Duration timeout) {
    return new CatalogClient(
        router, new CachedCatalog(copy), catalogState, Deadline.after(timeout, new MachineClock()));
  }
}
