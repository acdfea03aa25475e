package dev.memdi.catalog.entry;

import dev.memdi.api.Key;
import dev.memdi.api.Quota;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Quotas in the catalog. Those of created keyspaces are in the entries of these keyspaces, and
 * those of configured ones in entries of their own:
 *
 * <pre>
 *   quota/default   quota-bytes=1073741824
 * </pre>
 */
public final class QuotaEntries {
  private static final String QUOTA = "quota/";
  private static final String BYTES = "quota-bytes";
  private static final String KEYS = "quota-keys";
  private static final String WRITES = "quota-writes-per-second";

  private QuotaEntries() {}

  public static Key keyOf(String keyspace) {
    return Key.utf8(QUOTA + keyspace);
  }

  /** The limits that there are. */
  public static CatalogEntry entry(Quota quota) {
    SortedMap<String, String> limits = new TreeMap<>();
    limits.put(BYTES, Long.toString(quota.bytes()));
    limits.put(KEYS, Long.toString(quota.keys()));
    limits.put(WRITES, Long.toString(quota.writesPerSecond()));
    limits.values().removeIf("0"::equals);
    return new CatalogEntry(limits);
  }

  static Quota quota(CatalogEntry entry) {
    return new Quota(limit(entry, BYTES), limit(entry, KEYS), limit(entry, WRITES));
  }

  private static long limit(CatalogEntry entry, String name) {
    String text = entry.field(name);
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }

  /** The quotas of configured keyspaces, by their names. */
  static Map<String, Quota> ofConfigured(ClusterCatalog catalog) {
    Map<String, Quota> quotas = new TreeMap<>();
    catalog.named(QUOTA).forEach((name, entry) -> quotas.put(name, quota(entry)));
    return quotas;
  }
}
