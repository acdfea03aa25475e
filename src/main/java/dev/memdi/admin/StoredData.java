package dev.memdi.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leaderless keyspaces from {@code memdi.keyspaces} of which one node has data on disk.
 *
 * @param used those that the node serves from its disk
 * @param unused those that its configuration lacks or has in memory
 */
public record StoredData(List<String> used, List<String> unused) {
  public static final StoredData NONE = new StoredData(List.of(), List.of());

  public StoredData {
    used = List.copyOf(used);
    unused = List.copyOf(unused);
  }

  /** The data of this node. Neither method blocks. */
  public interface Source {
    /** The source of a node without data on disk. */
    Source NONE =
        new Source() {
          @Override
          public StoredData stored() {
            return StoredData.NONE;
          }

          @Override
          public void dropUnused(String keyspace) {}
        };

    StoredData stored();

    /** Begins to delete the data of a keyspace, if it is unused. */
    void dropUnused(String keyspace);
  }

  /** For each keyspace with unused data, the names of the nodes that have some. */
  public static SortedMap<String, List<String>> unusedAt(Map<String, StoredData> byNode) {
    SortedMap<String, List<String>> nodes = new TreeMap<>();
    new TreeMap<>(byNode)
        .forEach((node, data) ->
            data.unused.forEach(
                keyspace -> nodes.computeIfAbsent(keyspace, _ -> new ArrayList<>()).add(node)));
    return nodes;
  }
}
