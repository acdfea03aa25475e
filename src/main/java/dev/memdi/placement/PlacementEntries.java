package dev.memdi.placement;

import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Seats;
import dev.memdi.api.jdk.Words;
import dev.memdi.catalog.entry.AssignmentEntries;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.placement.core.CatalogNode;
import dev.memdi.placement.core.CatalogShard;
import dev.memdi.placement.core.Decision;
import dev.memdi.placement.core.PlacementCatalog;
import dev.memdi.placement.core.PlacementReports;
import dev.memdi.placement.core.PlacementSettings;
import dev.memdi.placement.core.ShardAssignment;
import dev.memdi.placement.core.ShardAssignment.Reason;
import dev.memdi.placement.core.Space;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The catalog as the balancer reads it, and what the balancer writes. Each write is on condition
 * that the entry is as the balancer knows it, so a deposed one changes nothing.
 */
final class PlacementEntries {
  static final String SINCE = "since";
  private static final String ZONE = "zone";
  private static final String MEMORY = "memory";
  private static final String DISK = "disk";

  /** A capacity is written again when it has changed by more than a sixteenth. */
  private static final int NOTABLE = 16;

  private PlacementEntries() {}

  /**
   * @param replicas how many replicas each shard should have
   */
  static PlacementCatalog read(
      ClusterCatalog catalog,
      List<Keyspace> keyspaces,
      int replicas,
      PlacementSettings settings,
      ChangeTimes times,
      long now) {
    Map<Integer, CatalogEntry> entries = catalog.shards();
    List<CatalogShard> shards = new ArrayList<>();
    List<CatalogNode> nodes = nodes(catalog, times, now);
    boolean gathers = PrimaryEntry.read(catalog).gathers();
    for (Keyspace keyspace : keyspaces) {
      // The primary keeps the shard that coordinates transactions, if that is within its share.
      String first = gathers && keyspace.shards() >= nodes.size() ? catalog.primary() : "";
      for (int shard = keyspace.first(); shard < keyspace.end(); shard++) {
        CatalogEntry entry = entries.get(shard);
        Key key = ClusterCatalog.keyOfShard(shard);
        ShardAssignment assignment =
            entry == null
                ? ShardAssignment.undecided(now)
                : assignment(entry, times.of(key, entry.number(SINCE), now));
        shards.add(
            new CatalogShard(
                shard,
                replicas,
                keyspace.isOnDisk(),
                assignment,
                shard == keyspace.first() ? first : ""));
      }
    }
    Collection<KeyspaceShards> records = catalog.keyspaces().generations().values();
    return new PlacementCatalog(
        settings,
        nodes,
        shards,
        records.stream()
            .flatMap(record -> record.retired().stream())
            .flatMap(old -> IntStream.range(old.first(), old.end()).boxed())
            .toList(),
        records.stream().anyMatch(record -> record.loading().isPresent()));
  }

  /**
   * Writes a shard's new assignment.
   *
   * @param operation the record of the move; empty if nothing moves
   */
  static Operation.Write reassign(
      ClusterCatalog catalog, Decision.Reassign decision, Optional<Operation.Change> operation) {
    Key key = ClusterCatalog.keyOfShard(decision.shard());
    return catalog.setIfUnchanged(
        key, entry(catalog.entry(key), decision.after()), operation.stream().toList());
  }

  /** The latest time in the entries of nodes and shards. */
  static long lastChange(ClusterCatalog catalog) {
    return Stream.concat(catalog.nodes().values().stream(), catalog.shards().values().stream())
        .mapToLong(entry -> Math.max(entry.number(SINCE), NodeEntries.silentSince(entry)))
        .max()
        .orElse(0);
  }

  /** Stores a node's zone and capacity, unless the catalog has them. */
  static Optional<Operation.Write> node(
      ClusterCatalog catalog, String node, String zone, Space capacity) {
    Key key = ClusterCatalog.keyOfNode(node);
    CatalogEntry before = catalog.entry(key);
    boolean isKnown =
        before.field(ZONE).equals(zone)
            && isNear(before.number(MEMORY), capacity.memory())
            && isNear(before.number(DISK), capacity.disk());
    return isKnown || !NodeEntries.isIn(before)
        ? Optional.empty()
        : Optional.of(
            catalog.setIfUnchanged(
                key,
                before
                    .with(ZONE, zone)
                    .with(MEMORY, Long.toString(capacity.memory()))
                    .with(DISK, Long.toString(capacity.disk()))));
  }

  /**
   * Stores which nodes are silent, and since when, unless the catalog has it. The next balancer
   * needs that to distinguish one sudden failure from several.
   */
  static Optional<Operation.Write> silence(
      ClusterCatalog catalog, PlacementCatalog placement, PlacementReports reports, long now) {
    List<Operation.Check> checks = new ArrayList<>();
    List<Operation.Change> changes = new ArrayList<>();
    for (CatalogNode node : placement.nodes()) {
      long since = reports.silentSince(node, placement.settings(), now);
      if (since != node.silentSince()) {
        Key key = ClusterCatalog.keyOfNode(node.name());
        CatalogEntry after = NodeEntries.silentSince(catalog.entry(key), since);
        checks.add(new Operation.Check(key, catalog.unchanged(key)));
        changes.add(Operation.Set.of(key, after.toBytes()));
      }
    }
    return changes.isEmpty() ? Optional.empty() : Optional.of(new Operation.Batch(checks, changes));
  }

  /** Marks a node from which nothing more can move away. */
  static Operation.Write drained(ClusterCatalog catalog, String node) {
    Key key = ClusterCatalog.keyOfNode(node);
    return catalog.setIfUnchanged(key, NodeEntries.drained(catalog.entry(key)));
  }

  private static boolean isNear(long one, long other) {
    return Math.abs(one - other) <= Math.max(one, other) / NOTABLE;
  }

  /** Stores for operators why the balancer moves nothing, unless the catalog has it. */
  static Optional<Operation.Write> hold(ClusterCatalog catalog, String node, Decision.Hold hold) {
    CatalogEntry before = catalog.entry(ClusterCatalog.BALANCER);
    CatalogEntry after =
        before
            .with("node", node)
            .with("cause", Words.of(hold.cause()))
            .with("detail", hold.detail())
            .with(
                "obstacles",
                hold.obstacles().stream().map(Object::toString).collect(Collectors.joining(";")));
    return after.equals(before)
        ? Optional.empty()
        : Optional.of(catalog.setIfUnchanged(ClusterCatalog.BALANCER, after));
  }

  /** The nodes that are assigned to shards or may be. */
  static List<CatalogNode> nodes(ClusterCatalog catalog, ChangeTimes times, long now) {
    List<CatalogNode> nodes = new ArrayList<>();
    catalog
        .nodes()
        .forEach((name, entry) -> {
          if (NodeEntries.isHolder(entry)) {
            nodes.add(
                new CatalogNode(
                    name,
                    entry.field(ZONE),
                    new Space(entry.number(MEMORY), entry.number(DISK)),
                    state(entry),
                    times.of(ClusterCatalog.keyOfNode(name), entry.number(SINCE), now),
                    NodeEntries.silentSince(entry)));
          }
        });
    return nodes;
  }

  /** A later version may have further states. A node in one of these gets no replicas. */
  private static CatalogNode.State state(CatalogEntry node) {
    return switch (node.field("state")) {
      case "in" -> CatalogNode.State.IN;
      case "draining" -> {
        if (NodeEntries.isDrained(node)) {
          yield CatalogNode.State.DRAINED;
        }
        yield NodeEntries.isLeaving(node) ? CatalogNode.State.LEAVING : CatalogNode.State.DRAINING;
      }
      case "down" -> CatalogNode.State.DOWN;
      default -> CatalogNode.State.RESTARTING;
    };
  }

  private static ShardAssignment assignment(CatalogEntry shard, long since) {
    Seats assignment = AssignmentEntries.assignment(shard);
    return new ShardAssignment(
        List.copyOf(assignment.nodes()),
        assignment.lead(),
        List.copyOf(AssignmentEntries.before(shard)),
        why(AssignmentEntries.why(shard)),
        since);
  }

  /** A later version may have further reasons. */
  private static Reason why(String text) {
    return Words.parseAnyCase(Reason.class, text).orElse(Reason.OPERATOR);
  }

  private static CatalogEntry entry(CatalogEntry before, ShardAssignment assignment) {
    return AssignmentEntries.with(
        before,
        new Seats(new TreeSet<>(assignment.nodes()), assignment.lead()),
        new TreeSet<>(assignment.was()),
        Words.of(assignment.why()),
        assignment.since());
  }
}
