package dev.memdi.node.storage;

import dev.memdi.admin.StoredData;
import dev.memdi.api.Keyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Stores the created keyspaces and the generations of shards, and hears of their start and end.
 *
 * @param configured the data on disk of the keyspaces that are or were in the configuration
 * @param starting called before the node starts the shards of a keyspace
 * @param dropped called when it has no data of a keyspace any more
 */
public record KeyspaceRecords(
    StoredKeyspaces stored,
    StoredData.Source configured,
    Consumer<Keyspace> starting,
    Consumer<Keyspace> dropped) {
  /** The keyspaces that the node had before it was started. */
  public CreatedKeyspaces load() {
    return stored.found();
  }

  /** Stores the keyspaces for the next start. */
  public void save(CreatedKeyspaces keyspaces) throws IOException {
    if (stored.place().isPresent()) {
      stored.place().get().save(keyspaces);
    }
  }

  /**
   * False while a database has not confirmed the last {@link #save}, which must then be retried.
   */
  public boolean isDurable() {
    return stored.place().map(StoredKeyspaces.Place::isDurable).orElse(true);
  }

  /** Whether an earlier run of the node was in a cluster with that configured keyspace. */
  public boolean hadKeyspace(String name) {
    return stored.layout().stream()
        .flatMap(had -> had.parts().stream())
        .anyMatch(part -> part.name().equals(name));
  }
}
