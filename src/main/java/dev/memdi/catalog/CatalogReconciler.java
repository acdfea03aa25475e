package dev.memdi.catalog;

import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.catalog.entry.AssignmentEntries;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.Departures.Departure;
import dev.memdi.catalog.entry.NodeEntries;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses the next write that brings the catalog in line with the cluster: joins, crashes,
 * departures, old operations, recovered keyspaces. A write fails if another node has made it first.
 */
final class CatalogReconciler {
  /** The number of operations that the catalog keeps. */
  static final int MAX_OPERATIONS = 10_000;

  /** The number of old operations that one write deletes. */
  static final int DELETED_TOGETHER = 100;

  private CatalogReconciler() {}

  /**
   * @param departures how each node left, by name
   * @param recorder the name of this node
   */
  static Optional<Operation.Write> next(
      ClusterCatalog catalog,
      ClusterView view,
      Function<String, Departure> departures,
      String recorder,
      long epochMillis) {
    return joined(catalog, view, recorder, epochMillis)
        .or(() -> assignmentsOfGone(catalog))
        .or(() -> left(catalog, view, departures, recorder, epochMillis))
        .or(() -> outdated(catalog));
  }

  /**
   * Records a crash, once for each process. The node keeps its state, so its replicas stay.
   *
   * @param crashes the time of each crash
   */
  static Optional<Operation.Write> crashed(
      ClusterCatalog catalog, SortedMap<NodeId, Long> crashes, String recorder) {
    for (Map.Entry<NodeId, Long> crash : crashes.entrySet()) {
      String name = crash.getKey().name();
      CatalogEntry before = catalog.node(name);
      if (catalog.has(crash.getKey()) && !NodeEntries.hasCrashed(before)) {
        Key key = ClusterCatalog.keyOfNode(name);
        var operation = ClusterCatalog.recording(crash.getValue(), recorder, "crash", name);
        return Optional.of(
            catalog.setIfUnchanged(key, NodeEntries.crashed(before), List.of(operation)));
      }
    }
    return Optional.empty();
  }

  /** Records a node that has joined or restarted. It is not ready before that. */
  static Optional<Operation.Write> joined(
      ClusterCatalog catalog, ClusterView view, String recorder, long epochMillis) {
    for (ClusterView.Node node : view.nodes()) {
      NodeId id = node.id();
      Key key = ClusterCatalog.keyOfNode(id.name());
      CatalogEntry before = catalog.entry(key);
      boolean wasIn = NodeEntries.isIn(before);
      boolean isLatest = view.named(id.name()).filter(node::equals).isPresent();
      // Such a node stops. Its entry stays, so that it is awaited or replaced like a dead node.
      boolean isUnfit = !node.holdsData() && NodeEntries.mayHaveReplicas(before);
      if (isLatest
          && !isUnfit
          && !node.leaving()
          && !(wasIn && NodeEntries.isSameIncarnation(before, id))) {
        String action = wasIn ? "restart" : "join";
        CatalogEntry after =
            node.holdsData()
                ? NodeEntries.joined(before, id, epochMillis)
                : NodeEntries.joinedWithoutData(id, epochMillis);
        var operation = ClusterCatalog.recording(epochMillis, recorder, action, id.name());
        return Optional.of(catalog.setIfUnchanged(key, after, List.of(operation)));
      }
    }
    return Optional.empty();
  }

  /** A node that has left may come back, until an operator removes it. */
  private static Optional<Operation.Write> left(
      ClusterCatalog catalog,
      ClusterView view,
      Function<String, Departure> departures,
      String recorder,
      long epochMillis) {
    for (Map.Entry<String, CatalogEntry> node : catalog.nodes().entrySet()) {
      String name = node.getKey();
      CatalogEntry before = node.getValue();
      Departure departure = departures.apply(name);
      boolean isNews =
          departure == Departure.REMOVED ? !NodeEntries.isGone(before) : NodeEntries.isIn(before);
      if (isNews && view.named(name).isEmpty()) {
        Key key = ClusterCatalog.keyOfNode(name);
        CatalogEntry after = NodeEntries.left(before, departure, epochMillis);
        if (departure != Departure.REMOVED && NodeEntries.hasCrashed(before)) {
          return Optional.of(catalog.setIfUnchanged(key, after)); // the crash is its departure
        }
        // DOWN without a crash: this node has not seen how the process ended
        String action = departure == Departure.DOWN ? "down" : "leave";
        var operation = ClusterCatalog.recording(epochMillis, recorder, action, name);
        return Optional.of(catalog.setIfUnchanged(key, after, List.of(operation)));
      }
    }
    return Optional.empty();
  }

  /** A shard whose node has left may be on any node, or a later node of that name would get it. */
  private static Optional<Operation.Write> assignmentsOfGone(ClusterCatalog catalog) {
    for (var shard : catalog.startingWith(ClusterCatalog.SHARD).entrySet()) {
      if (AssignmentEntries.assignment(shard.getValue().entry()).nodes().stream()
          .anyMatch(catalog::isGone)) {
        Revision revision = shard.getValue().revision();
        return Optional.of(
            new Operation.Delete(shard.getKey(), new Condition.AtRevision(revision)));
      }
    }
    return Optional.empty();
  }

  private static Optional<Operation.Write> outdated(ClusterCatalog catalog) {
    SortedMap<Key, ClusterCatalog.Stored> operations =
        catalog.startingWith(ClusterCatalog.OPERATION);
    if (operations.size() < MAX_OPERATIONS + DELETED_TOGETHER) {
      return Optional.empty();
    }
    List<Operation.Change> deletions =
        operations.entrySet().stream()
            .sorted(Comparator.comparing(entry -> entry.getValue().revision()))
            .limit(DELETED_TOGETHER)
            .<Operation.Change>map(entry -> Operation.Delete.of(entry.getKey()))
            .toList();
    return Optional.of(new Operation.Batch(List.of(), deletions));
  }

  /** Records an operation. A retry is refused, so it is recorded once. */
  static Operation.Write record(ClusterOperation operation) {
    return ClusterCatalog.setIfAbsent(
        ClusterCatalog.key(operation), ClusterCatalog.entry(operation));
  }

  /**
   * Lists a keyspace again that this node has and a rebuilt catalog lacks. If its name is taken by
   * now, it gets one that ends with the number of its first shard. A name is never cut short, since
   * replicas find their logs by it: if it gets too long, the keyspace waits until its own is free.
   *
   * @param held the keyspaces that this node has
   * @param recorder the name of this node
   */
  static Optional<Operation.Write> recoveredKeyspace(
      ClusterCatalog catalog, List<CreatedKeyspace> held, String recorder, long epochMillis) {
    CreatedKeyspaces listed = catalog.keyspaces();
    return held.stream()
        .filter(found -> listed.mayLack(found.number()) && Keyspace.isName(freeName(listed, found)))
        .findFirst()
        .map(found -> {
          String name = freeName(listed, found);
          return catalog.setIfUnchanged(
              ClusterCatalog.KEYSPACES,
              listed.withFound(found).toCounter(),
              List.of(
                  Operation.Set.of(ClusterCatalog.keyOfKeyspace(name), found.toEntry().toBytes()),
                  ClusterCatalog.recording(epochMillis, recorder, "recover-keyspace", name)));
        });
  }

  private static String freeName(CreatedKeyspaces listed, CreatedKeyspace found) {
    return Stream.concat(
            Stream.of(found.name()),
            Stream.iterate(found.number(), number -> number + 1)
                .map(number -> found.name() + "-" + number))
        .filter(name -> listed.named(name).isEmpty())
        .findFirst()
        .orElseThrow();
  }
}
