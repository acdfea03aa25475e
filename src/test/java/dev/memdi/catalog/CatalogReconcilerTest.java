package dev.memdi.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.ViewNodes;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.Departures;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CatalogReconcilerTest {
  private static final ClusterView ONE_NODE =
      new ClusterView(List.of(ViewNodes.of(new NodeId("a", 1), "a:1", true, false)));

  private static ClusterCatalog withOperations(int count) {
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
    entries.put(
        ClusterCatalog.keyOfNode("a"),
        new ClusterCatalog.Stored(
            NodeEntries.joined(CatalogEntry.EMPTY, new NodeId("a", 1), 0), new Revision(1)));
    for (int i = 0; i < count; i++) {
      Revision revision = new Revision(2 + i);
      ClusterOperation operation =
          new ClusterOperation(revision, 1_000_000 - i, "a", "", "action", ""); // a clock goes back
      entries.put(
          ClusterCatalog.key(operation),
          new ClusterCatalog.Stored(ClusterCatalog.entry(operation), revision));
    }
    return new ClusterCatalog(2 + count, entries);
  }

  private static Optional<Operation.Write> next(ClusterCatalog catalog) {
    return CatalogReconciler.next(catalog, ONE_NODE, new Departures()::of, "a", 0);
  }

  @Test
  void nothingIsWrittenWhileTheCatalogIsRight() {
    assertThat(next(withOperations(CatalogReconciler.MAX_OPERATIONS))).isEmpty();
  }

  /** As after a restart of all nodes, which one of them misses. */
  @Test
  void nodeWhoseEndNobodyHasSeenIsRecordedAsDown() {
    CatalogEntry entry = NodeEntries.joined(CatalogEntry.EMPTY, new NodeId("b", 2), 0);
    ClusterCatalog catalog = TestCatalogs.of(9, Map.of(ClusterCatalog.keyOfNode("b"), entry));
    for (int i = 0; i < 2; i++) {
      catalog = TestCatalogs.after(catalog, next(catalog).orElseThrow()).orElseThrow();
    }
    assertThat(catalog.operations(0))
        .extracting(ClusterOperation::action)
        .containsExactly("join", "down");
  }

  /** memdi 0.3 records a restart with a new incarnation, and keeps fields that it does not know. */
  @Test
  void crashIsRecordedAfterAnEarlierReleaseHasRecordedARestart() {
    CatalogEntry entry = NodeEntries.crashed(withOperations(0).node("a")).with("incarnation", "2");
    ClusterCatalog catalog = TestCatalogs.of(9, Map.of(ClusterCatalog.keyOfNode("a"), entry));
    var crashes = new TreeMap<>(Map.of(new NodeId("a", 2), 5L));

    Operation.Write write = CatalogReconciler.crashed(catalog, crashes, "b").orElseThrow();

    ClusterCatalog after = TestCatalogs.after(catalog, write).orElseThrow();
    assertThat(CatalogReconciler.crashed(after, crashes, "b")).isEmpty();
  }

  @Test
  void nodeWithReplicasIsRecordedAsWithoutDataOnlyAfterItsDrain() {
    ClusterView view =
        new ClusterView(
            List.of(
                new ClusterView.Node(
                    new NodeId("a", 2),
                    "a:1",
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    false,
                    Long.MAX_VALUE,
                    false,
                    ClusterView.Node.LATEST,
                    false,
                    Long.MAX_VALUE)));
    ClusterCatalog holds = withOperations(0);
    assertThat(CatalogReconciler.joined(holds, view, "b", 0)).isEmpty();

    CatalogEntry entry = NodeEntries.drained(NodeEntries.draining(holds.node("a"), 0));
    ClusterCatalog drained = TestCatalogs.of(9, Map.of(ClusterCatalog.keyOfNode("a"), entry));
    Operation.Write join = CatalogReconciler.joined(drained, view, "b", 0).orElseThrow();
    ClusterCatalog after = TestCatalogs.after(drained, join).orElseThrow();
    assertThat(NodeEntries.holdsData(after.node("a"))).isFalse();
    assertThat(after.draining()).isEmpty();
    assertThat(after.size()).isZero();
  }

  /** Or a later node of that name would get its replicas. */
  @Test
  void aShardMayBeOnAnyNodeOnceOneOfItsNodesHasLeft() {
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>(withOperations(0).entries());
    entries.put(
        ClusterCatalog.keyOfNode("b"),
        new ClusterCatalog.Stored(
            NodeEntries.left(CatalogEntry.EMPTY, Departures.Departure.REMOVED, 0),
            new Revision(2)));
    for (String assigned : List.of("a,b", "a")) {
      entries.put(
          ClusterCatalog.keyOfShard(assigned.length()),
          new ClusterCatalog.Stored(
              CatalogEntry.EMPTY.with("seats", assigned), new Revision(assigned.length())));
    }

    assertThat(next(new ClusterCatalog(9, entries)))
        .contains(
            new Operation.Delete(
                ClusterCatalog.keyOfShard(3), new Condition.AtRevision(new Revision(3))));
  }

  @Test
  void theOldestOperationsAreDeletedTogether() {
    int count = CatalogReconciler.MAX_OPERATIONS + CatalogReconciler.DELETED_TOGETHER;
    ClusterCatalog full = withOperations(count);

    Operation.Batch deletions = (Operation.Batch) next(full).orElseThrow();

    assertThat(deletions.changes())
        .hasSize(CatalogReconciler.DELETED_TOGETHER)
        .allMatch(change -> change instanceof Operation.Delete)
        .allMatch(change ->
            full.entries().get(change.key()).revision().index()
                < 2 + CatalogReconciler.DELETED_TOGETHER);
  }
}
