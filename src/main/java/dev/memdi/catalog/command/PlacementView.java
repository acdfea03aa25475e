package dev.memdi.catalog.command;

import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.AssignmentEntries;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.PartitionHoldings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Combines the catalog's nodes and assignments with the members of the shards and the reports of
 * the nodes. A missing or unreadable field counts as unknown.
 */
final class PlacementView {
  private final ClusterCatalog catalog;
  private final Status.Cluster cluster;
  private final Map<String, NodeUsage> usage = new TreeMap<>();

  /** The leaderless partitions of each draining node. */
  private final Map<String, PartitionHoldings> partitions = new TreeMap<>();

  PlacementView(
      ClusterCatalog catalog,
      Status.Cluster cluster,
      List<NodeUsage> reports,
      List<LeaderlessKeyspace> configured) {
    this.catalog = catalog;
    this.cluster = cluster;
    reports.forEach(report -> usage.put(report.node().name(), report));
    catalog
        .draining()
        .forEach(name -> partitions.put(name, new PartitionHoldings(name, catalog, configured)));
  }

  ClusterPlacement placement() {
    return new ClusterPlacement(
        catalog.epoch(),
        names().stream().map(this::node).toList(),
        cluster.shards().stream().map(this::shard).toList(),
        balancer());
  }

  /** All nodes but those that are gone and in no shard. */
  private SortedSet<String> names() {
    TreeSet<String> names = new TreeSet<>();
    cluster.nodes().forEach(node -> names.add(node.id().name()));
    cluster.shards().forEach(shard -> names.addAll(members(shard)));
    catalog.nodes().keySet().stream().filter(name -> !catalog.isGone(name)).forEach(names::add);
    return names;
  }

  private ClusterPlacement.Node node(String name) {
    CatalogEntry entry = catalog.node(name);
    Optional<NodeUsage> report = Optional.ofNullable(usage.get(name));
    return new ClusterPlacement.Node(
        name,
        entry.field("zone"),
        entry.field("state"),
        number(entry, "since"),
        report.isPresent() // the membership notices a crash only after many seconds
            && NodeHoldings.isReachable(name, cluster),
        new ClusterPlacement.Space(
            report.map(NodeUsage::memory).map(Status.Memory::used),
            report
                .map(NodeUsage::memory)
                .map(Status.Memory::limit)
                .or(() -> number(entry, "memory"))),
        new ClusterPlacement.Space(report.map(NodeUsage::disk), number(entry, "disk")),
        (int) cluster.shards().stream().filter(shard -> members(shard).contains(name)).count(),
        (int)
            cluster.shards().stream()
                .filter(shard -> leader(shard).equals(Optional.of(name)))
                .count(),
        NodeEntries.isDrained(entry) && Objects.requireNonNull(partitions.get(name)).count() == 0,
        NodeEntries.holdsData(entry));
  }

  private ClusterPlacement.Shard shard(Status.Shard shard) {
    CatalogEntry entry = catalog.entry(ClusterCatalog.keyOfShard(shard.shard()));
    return new ClusterPlacement.Shard(
        shard.shard(),
        texts(entry, "seats", ","),
        members(shard),
        leader(shard),
        AssignmentEntries.why(entry),
        number(entry, "since"),
        leader(shard)
            .flatMap(leader -> Optional.ofNullable(usage.get(leader)))
            .flatMap(report ->
                report.leads().stream().filter(size -> size.shard() == shard.shard()).findFirst()));
  }

  private Optional<ClusterPlacement.Balancer> balancer() {
    CatalogEntry entry = catalog.entry(ClusterCatalog.BALANCER);
    List<String> obstacles = new ArrayList<>(obstacles(catalog));
    partitions.values().forEach(held -> obstacles.addAll(held.obstacles()));
    return entry.fields().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ClusterPlacement.Balancer(
                entry.field("node"), entry.field("cause"), entry.field("detail"), obstacles));
  }

  /** The moves that the balancer can't make, a sentence each. */
  static List<String> obstacles(ClusterCatalog catalog) {
    return texts(catalog.entry(ClusterCatalog.BALANCER), "obstacles", ";");
  }

  private static List<String> members(Status.Shard shard) {
    return shard.replicas().stream().map(replica -> replica.node().name()).sorted().toList();
  }

  private static Optional<String> leader(Status.Shard shard) {
    return shard.leader().map(leader -> leader.name());
  }

  private static List<String> texts(CatalogEntry entry, String field, String separator) {
    return Arrays.stream(entry.field(field).split(separator))
        .map(String::strip)
        .filter(text -> !text.isEmpty())
        .toList();
  }

  private static Optional<Long> number(CatalogEntry entry, String field) {
    String text = entry.field(field);
    return text.matches("\\d{1,18}") ? Optional.of(Long.parseLong(text)) : Optional.empty();
  }
}
