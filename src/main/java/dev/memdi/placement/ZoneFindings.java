package dev.memdi.placement;

import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.jdk.Words;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.ZoneLoss;
import dev.memdi.placement.core.ZoneLoss.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster's warnings about zones. The balancer's node raises them, since only it has the voters
 * of all shards and of the catalog without asking.
 *
 * @param living the nodes with data that are not known to be away or silent
 * @param descriptions the last one of each node
 */
record ZoneFindings(
    ClusterCatalog catalog, Set<String> living, Collection<NodeDescription> descriptions) {

  /**
   * @param keyspaces those with leaders, and the catalog's
   * @param replicas how many replicas each shard should have
   * @param configured the leaderless keyspaces of the configuration
   */
  List<Finding> of(List<Keyspace> keyspaces, int replicas, List<LeaderlessKeyspace> configured) {
    Map<String, String> zones = catalog.zones();
    if (zones.isEmpty()) {
      return List.of();
    }
    List<Quorum> quorums = shards(keyspaces, replicas);
    configured.forEach(keyspace -> addPartitions(keyspace, quorums));
    catalog
        .keyspaces()
        .inOrder()
        .forEach(created -> created.leaderless().ifPresent(it -> addPartitions(it, quorums)));
    SortedSet<String> usable = new TreeSet<>(living);
    usable.removeAll(catalog.draining());
    List<Finding> findings = new ArrayList<>();
    for (String warning : new ZoneLoss(zones, usable).warnings(quorums)) {
      findings.add(new Finding(Finding.Kind.ZONE_LOSS, warning));
    }
    List<String> without =
        reporting().stream()
            .filter(node -> node.zone().isEmpty())
            .map(node -> node.report().node())
            .toList();
    if (!without.isEmpty()) {
      findings.add(
          new Finding(
              Finding.Kind.NO_ZONE,
              "some nodes have a zone, but not %s: set memdi.node.zone on all nodes with data"
                  .formatted(Words.listed(without))));
    }
    return findings;
  }

  private List<NodeDescription> reporting() {
    return descriptions.stream().filter(node -> living.contains(node.report().node())).toList();
  }

  /** Uses the voters that leaders report. An assignment is only a plan. */
  private List<Quorum> shards(List<Keyspace> keyspaces, int replicas) {
    Map<Integer, ShardReport> latest = new TreeMap<>();
    for (NodeDescription node : reporting()) {
      for (ShardReport shard : node.report().leads()) {
        latest.merge(shard.shard(), shard, (one, other) -> other.term() > one.term() ? other : one);
      }
    }
    List<Quorum> quorums = new ArrayList<>();
    for (Keyspace keyspace : keyspaces) {
      String kind = keyspace.name().equals(Keyspace.SYSTEM) ? "" : "shard";
      for (int number = keyspace.first(); number < keyspace.end(); number++) {
        ShardReport shard = latest.get(number);
        if (shard != null) {
          quorums.add(
              new Quorum(
                  kind, keyspace.name(), replicas, shard.voters(), alive(shard.answering())));
        }
      }
    }
    return quorums;
  }

  /** The catalog's entry of a partition names the nodes that count now, not its target. */
  private void addPartitions(LeaderlessKeyspace keyspace, List<Quorum> quorums) {
    boolean isEverywhere = keyspace.copies() == LeaderlessKeyspace.EVERYWHERE;
    List<String> all = List.copyOf(catalog.holders());
    int wanted = isEverywhere ? 0 : keyspace.copies();
    for (var key : PartitionEntries.keysOf(keyspace.id())) {
      List<String> nodes = isEverywhere ? all : PartitionEntries.assigned(catalog.entry(key));
      quorums.add(new Quorum("partition", keyspace.name(), wanted, nodes, alive(nodes)));
    }
  }

  private List<String> alive(List<String> nodes) {
    return nodes.stream().filter(living::contains).toList();
  }
}
