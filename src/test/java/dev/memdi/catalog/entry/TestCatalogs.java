package dev.memdi.catalog.entry;

import dev.memdi.api.Ack;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.Siblings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Catalogs for the tests of other packages. */
public final class TestCatalogs {
  private TestCatalogs() {}

  /** The configured leaderless keyspace {@code carts}. */
  public static List<LeaderlessKeyspace> carts(int copies) {
    return List.of(
        new LeaderlessKeyspace(
            "carts", 0, Durability.MEMORY, Ack.QUORUM, Consistency.ONE, Siblings.HIDDEN, copies));
  }

  /** A catalog whose entries were all written at its last revision. */
  public static ClusterCatalog of(long epoch, Map<Key, CatalogEntry> entries) {
    TreeMap<Key, ClusterCatalog.Stored> stored = new TreeMap<>();
    entries.forEach(
        (key, entry) -> stored.put(key, new ClusterCatalog.Stored(entry, new Revision(epoch - 1))));
    return new ClusterCatalog(epoch, stored);
  }

  /** The catalog after a write, unless a condition of the write does not hold. */
  public static Optional<ClusterCatalog> after(ClusterCatalog before, Operation.Write write) {
    List<Operation.Check> checks = new ArrayList<>();
    List<Operation.Change> changes = new ArrayList<>();
    if (write instanceof Operation.Batch batch) {
      checks.addAll(batch.checks());
      changes.addAll(batch.changes());
    } else {
      changes.add((Operation.Set) write);
    }
    List<Changes.Event> events = new ArrayList<>();
    for (Operation.Change change : changes) {
      Operation.Set set = (Operation.Set) change;
      checks.add(new Operation.Check(set.key(), set.condition()));
      events.add(
          new Changes.Event(
              set.key(), new Revision(before.epoch()), Optional.of(set.value()), List.of()));
    }
    boolean holds =
        checks.stream()
            .allMatch(check ->
                check.condition().equals(Condition.ALWAYS)
                    || check.condition().equals(before.unchanged(check.key())));
    return holds
        ? Optional.of(
            before.after(new Changes(0, before.epoch(), before.epoch() + 1, false, events)))
        : Optional.empty();
  }

  /** The entry of a node that is in the cluster. */
  public static CatalogEntry joined(CatalogEntry before, NodeId node, long epochMillis) {
    return NodeEntries.joined(before, node, epochMillis);
  }
}
