package dev.memdi.catalog.entry;

import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The entries of the partitions of keyspaces without leaders.
 *
 * <pre>
 *   seats   the nodes whose replicas count
 *   former  those that still give away what they have
 *   after   how old the entry was when a node was assigned, as in n4:17; not for the first ones
 * </pre>
 */
public final class PartitionEntries {
  private static final String ASSIGNED = "seats";
  private static final String FORMER = "former";
  private static final String AFTER = "after";

  private PartitionEntries() {}

  public static Key keyOf(String keyspace, int partition) {
    return Key.utf8("partition/%s/%d".formatted(keyspace, partition));
  }

  /** Those of all partitions of a keyspace. */
  public static List<Key> keysOf(String keyspace) {
    return IntStream.range(0, LeaderlessKeyspace.PARTITIONS)
        .mapToObj(partition -> keyOf(keyspace, partition))
        .toList();
  }

  public static CatalogEntry with(
      CatalogEntry before, List<String> assigned, List<String> former, Map<String, Long> after) {
    return before
        .with(ASSIGNED, String.join(",", assigned))
        .with(FORMER, String.join(",", former))
        .with(AFTER, after, ":");
  }

  public static List<String> assigned(CatalogEntry partition) {
    return partition.list(ASSIGNED);
  }

  public static List<String> former(CatalogEntry partition) {
    return partition.list(FORMER);
  }

  public static Map<String, Long> after(CatalogEntry partition) {
    Map<String, Long> after = new TreeMap<>();
    for (String each : partition.list(AFTER)) {
      int end = each.lastIndexOf(':');
      after.put(each.substring(0, end), Long.parseLong(each.substring(end + 1)));
    }
    return after;
  }
}
