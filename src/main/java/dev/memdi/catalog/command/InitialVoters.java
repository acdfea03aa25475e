package dev.memdi.catalog.command;

import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.NodeEntries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Chooses the nodes that found a keyspace. */
final class InitialVoters {
  private InitialVoters() {}

  /**
   * Nodes in different zones, if there are enough; of each zone those with the fewest replicas, and
   * of these the first by name. Nodes that an operator empties come last.
   */
  static List<CreatedKeyspace.InitialVoter> of(
      ClusterCatalog catalog, Status.Cluster cluster, int expect) {
    List<Status.Member> others =
        cluster.nodes().stream()
            .filter(node -> node.reachable() && node.state().equals("up"))
            .sorted(
                Comparator.<Status.Member>comparingLong(node -> replicas(cluster, node.id()))
                    .thenComparing(Status.Member::id))
            .collect(Collectors.toCollection(ArrayList::new));
    List<String> zones = new ArrayList<>();
    List<CreatedKeyspace.InitialVoter> initialVoters = new ArrayList<>();
    while (initialVoters.size() < expect && !others.isEmpty()) {
      Status.Member next =
          Collections.min(
              others,
              Comparator.<Status.Member, Boolean>comparing(node -> isDraining(catalog, node.id()))
                  .thenComparingInt(
                      node -> Collections.frequency(zones, zone(catalog, node.id()))));
      others.remove(next);
      zones.add(zone(catalog, next.id()));
      initialVoters.add(new CreatedKeyspace.InitialVoter(next.id(), next.address()));
    }
    return initialVoters;
  }

  private static String zone(ClusterCatalog catalog, NodeId node) {
    return catalog.entry(ClusterCatalog.keyOfNode(node.name())).field("zone");
  }

  private static boolean isDraining(ClusterCatalog catalog, NodeId node) {
    return NodeEntries.isDraining(catalog.entry(ClusterCatalog.keyOfNode(node.name())));
  }

  private static long replicas(Status.Cluster cluster, NodeId node) {
    return cluster.shards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .filter(replica -> replica.node().name().equals(node.name()))
        .count();
  }
}
