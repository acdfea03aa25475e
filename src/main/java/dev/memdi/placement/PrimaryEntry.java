package dev.memdi.placement;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Seats;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.placement.core.PrimaryRecord;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The catalog's entry for the primary.
 *
 * <pre>
 *   primary   node=n2 leaders=primary why=crash
 * </pre>
 */
final class PrimaryEntry {
  private static final Key KEY = ClusterCatalog.PRIMARY;
  private static final String GATHERED = "primary";

  private PrimaryEntry() {}

  static PrimaryRecord read(ClusterCatalog catalog) {
    return read(catalog.entry(KEY), catalog.ageOf(KEY));
  }

  static PrimaryRecord read(PeerNote note) {
    return read(CatalogEntry.parse(note.body()), note.number());
  }

  private static PrimaryRecord read(CatalogEntry entry, long age) {
    return new PrimaryRecord(
        entry.field("node"),
        entry.field("leaders").equals(GATHERED),
        PrimaryRecord.Reason.named(entry.field("why")),
        age);
  }

  /**
   * A write that fails if the entry has changed since that catalog. It adds a change of the primary
   * to the cluster's operations.
   *
   * @param recorder the name of this node
   */
  static Operation.Write write(
      ClusterCatalog catalog, PrimaryRecord record, String recorder, long epochMillis) {
    String before = read(catalog).node();
    CatalogEntry entry = with(catalog.entry(KEY), record);
    if (before.isEmpty() || before.equals(record.node())) {
      return catalog.setIfUnchanged(KEY, entry);
    }
    String target = "%s replaces %s: %s".formatted(record.node(), before, entry.field("why"));
    var change = ClusterCatalog.recording(epochMillis, recorder, "new-primary", target);
    return catalog.setIfUnchanged(KEY, entry, List.of(change));
  }

  /** Passes a record on to another node. */
  static PeerNote note(PrimaryRecord record) {
    Bytes entry = with(CatalogEntry.EMPTY, record).toBytes();
    return new PeerNote(PeerNote.Topic.PRIMARY, 0, record.age(), Bytes.EMPTY, entry);
  }

  private static CatalogEntry with(CatalogEntry entry, PrimaryRecord record) {
    return entry
        .with("node", record.node())
        .with("leaders", record.gathers() ? GATHERED : "spread")
        .with("why", record.why().name().toLowerCase(Locale.ROOT));
  }

  /**
   * The number of nodes that share the replicas. A node that is away counts while it has any, so a
   * rolling restart does not change the number. A single shard has no leaders to share.
   */
  static long sharingNodes(ClusterCatalog catalog, Keyspaces configured) {
    if (catalog.keyspaces().shards(configured) == 1) {
      return 1;
    }
    Collection<Seats> assignments = catalog.assignments().values();
    return catalog.holders().stream()
        .filter(name -> !NodeEntries.isDraining(catalog.node(name)))
        .filter(name ->
            NodeEntries.isIn(catalog.node(name))
                || assignments.stream().anyMatch(seats -> seats.nodes().contains(name)))
        .count();
  }
}
