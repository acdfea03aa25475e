package dev.memdi.catalog;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.KeyspaceShards;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds the reshardings that a node has noted to a catalog that was rebuilt from a stale cache.
 *
 * <p>A node notes that a generation serves only after the switch has committed, so the latest such
 * note is the truth. Of a later generation, only the old shards know whether it serves. It is
 * listed as loading, and the driver then asks them.
 */
final class RecoveredGenerations {
  private RecoveredGenerations() {}

  /**
   * @param recorder the name of this node
   */
  static Optional<Operation.Write> next(
      ClusterCatalog catalog, List<KeyspaceShards> noted, String recorder, long epochMillis) {
    if (catalog.generation() == 0) {
      return Optional.empty();
    }
    CreatedKeyspaces listed = catalog.keyspaces();
    return noted.stream()
        .flatMap(note -> corrected(listed, note).stream())
        .findFirst()
        .map(record -> {
          String target = record.listed().getLast().toString();
          var operation = ClusterCatalog.recording(epochMillis, recorder, "recover-shards", target);
          // a rebuilt catalog has an origin already, so the writer's incarnation is not used
          return catalog.setShards(record, new NodeId(recorder, 0), List.of(operation));
        });
  }

  /** The catalog's next record of a keyspace; empty if the note adds nothing now. */
  static Optional<KeyspaceShards> corrected(CreatedKeyspaces catalog, KeyspaceShards note) {
    int id = note.id();
    if (id >= Keyspaces.FIRST_CREATED && !catalog.lists(id)) {
      return Optional.empty(); // it was dropped, or must be recovered first
    }
    Optional<KeyspaceShards> listed = Optional.ofNullable(catalog.generations().get(id));
    int serving = listed.map(it -> it.serving().first()).orElse(id);
    // The oldest comes first: the serving shards know nothing of their successor's successor.
    Optional<ShardGeneration> undecided =
        Stream.concat(note.loading().stream(), note.unlisted().stream())
            .filter(it -> it.isAfter(note.serving()) && catalog.mayLack(it.first()))
            .min(Comparator.comparingInt(ShardGeneration::first));
    if (note.serving().first() > serving) {
      return Optional.of(withLoading(note, undecided));
    }
    if (note.serving().first() < serving) {
      return Optional.empty();
    }
    if (undecided.isPresent() && listed.flatMap(KeyspaceShards::loading).isEmpty()) {
      return Optional.of(withLoading(listed.orElse(note), undecided));
    }
    // The lost catalog has dropped these shards, so the driver would wait for them forever.
    return listed.flatMap(record ->
        record.retired().stream()
            .filter(old -> !note.retired().contains(old))
            .findFirst()
            .map(record::dropped));
  }

  /** It names no initial voters, since shards that may have had data must not start empty. */
  private static KeyspaceShards withLoading(
      KeyspaceShards record, Optional<ShardGeneration> loading) {
    return record.withLoading(loading).holding(Stream.empty());
  }
}
