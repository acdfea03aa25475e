package dev.memdi.catalog.entry;

import dev.memdi.api.LeaderlessKeyspace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The leaderless partitions that a node has yet to hand over. Partitions move by themselves, so the
 * balancer's mark {@code drained} says nothing about them.
 */
public final class PartitionHoldings {
  private final String node;
  private final ClusterCatalog catalog;
  private final Map<LeaderlessKeyspace, List<CatalogEntry>> held = new LinkedHashMap<>();

  /** The other nodes that may get replicas, now or when they are back. */
  private final Set<String> receivers;

  /**
   * @param configured the keyspaces in memdi.keyspaces; the catalog also has the entries of earlier
   *     ones, which never change again
   */
  public PartitionHoldings(
      String node, ClusterCatalog catalog, List<LeaderlessKeyspace> configured) {
    this.node = node;
    this.catalog = catalog;
    receivers = catalog.holders();
    receivers.removeAll(catalog.draining());
    receivers.remove(node);
    List<LeaderlessKeyspace> keyspaces = new ArrayList<>(configured);
    catalog
        .keyspaces()
        .inOrder()
        .forEach(created -> created.leaderless().ifPresent(keyspaces::add));
    for (LeaderlessKeyspace keyspace : keyspaces) {
      List<CatalogEntry> partitions =
          PartitionEntries.keysOf(keyspace.id()).stream()
              .map(catalog::entry)
              .filter(this::isHeld)
              .toList();
      if (keyspace.copies() != LeaderlessKeyspace.EVERYWHERE && !partitions.isEmpty()) {
        held.put(keyspace, partitions);
      }
    }
  }

  /** A node that is away can't end its handoff, and no quorum needs a former replica. */
  private boolean isHeld(CatalogEntry partition) {
    return PartitionEntries.assigned(partition).contains(node)
        || (PartitionEntries.former(partition).contains(node) && !isAway(node));
  }

  private boolean isAway(String name) {
    return !NodeEntries.isIn(catalog.node(name));
  }

  public int count() {
    return held.values().stream().mapToInt(List::size).sum();
  }

  /** Whether a removal has to wait: enough nodes stay, or one of them lacks a partition. */
  public boolean canMove() {
    return held.entrySet().stream()
        .anyMatch(each ->
            receivers.size() >= each.getKey().copies()
                || each.getValue().stream()
                    .anyMatch(
                        partition -> !PartitionEntries.assigned(partition).containsAll(receivers)));
  }

  /** Why partitions don't move, a sentence for each keyspace. */
  public List<String> obstacles() {
    List<String> away = catalog.holders().stream().filter(this::isAway).toList();
    List<String> obstacles = new ArrayList<>();
    held.forEach((keyspace, partitions) -> {
      String kept =
          "keyspace %s keeps %d of %d partitions on %s: "
              .formatted(keyspace.name(), partitions.size(), LeaderlessKeyspace.PARTITIONS, node);
      if (receivers.size() < keyspace.copies()) {
        obstacles.add(
            kept
                + "too few nodes stay for copies = %d, so add a node".formatted(keyspace.copies()));
      } else if (!away.isEmpty()) {
        obstacles.add(
            kept
                + "moves may wait until %s is back or removed"
                    .formatted(String.join(" or ", away)));
      }
    });
    return obstacles;
  }
}
