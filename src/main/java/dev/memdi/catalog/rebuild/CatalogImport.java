package dev.memdi.catalog.rebuild;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The writes that fill a rebuilt catalog from a cached one. The entry {@code cluster} comes last.
 * No node uses the catalog before it has that entry, so a rebuild that stops halfway changes
 * nothing.
 */
public final class CatalogImport {
  /** The maximum number of bytes of keys and values that are written at once. */
  static final int PAGE_BYTES = 64 * 1024;

  private CatalogImport() {}

  /**
   * @param id identifies the new catalog
   */
  public static List<Operation.Write> writes(
      ClusterCatalog cached, int generation, String id, long epochMillis) {
    List<Operation.Write> writes = new ArrayList<>();
    List<Operation.Change> page = new ArrayList<>();
    int bytes = 0;
    for (Map.Entry<Key, ClusterCatalog.Stored> stored : cached.entries().entrySet()) {
      Key key = stored.getKey();
      if (key.equals(ClusterCatalog.CLUSTER) || key.equals(ClusterCatalog.KEYSPACES)) {
        continue;
      }
      CatalogEntry entry = stored.getValue().entry();
      if (key.bytes().startsWith(Bytes.utf8(ClusterCatalog.NODE))) {
        entry = NodeEntries.ofRebuiltCatalog(entry, epochMillis);
      }
      Operation.Set set = Operation.Set.of(key, entry.toBytes());
      int size = key.bytes().length() + set.value().length();
      if (!page.isEmpty() && bytes + size > PAGE_BYTES) {
        writes.add(new Operation.Batch(List.of(), page));
        page.clear();
        bytes = 0;
      }
      page.add(set);
      bytes += size;
    }
    page.add(
        Operation.Set.of(
            ClusterCatalog.KEYSPACES,
            cached.keyspaces().ofRebuiltCatalog(id).toCounter().toBytes()));
    writes.add(new Operation.Batch(List.of(), page));
    CatalogEntry cluster =
        cached
            .entry(ClusterCatalog.CLUSTER)
            .with("id", id)
            .with(ClusterCatalog.GENERATION, Integer.toString(generation));
    writes.add(ClusterCatalog.setIfAbsent(ClusterCatalog.CLUSTER, cluster));
    return writes;
  }
}
