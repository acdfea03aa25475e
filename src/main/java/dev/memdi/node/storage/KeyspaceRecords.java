package dev.memdi.node.storage;

import dev.memdi.admin.StoredData;
import dev.memdi.api.Keyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import java.io.IOException;

/** Stores the created keyspaces and the generations of shards, and hears of their start and end. */
public interface KeyspaceRecords {
  /** Stores nothing. */
  KeyspaceRecords NONE =
      new KeyspaceRecords() {

        @Override
        public void dropped(Keyspace keyspace) {}

        @Override
        public void starting(Keyspace keyspace) {}

        @Override
        public void save(CreatedKeyspaces keyspaces) {}
      };

  /** The keyspaces that the node had before it was started. */
  default CreatedKeyspaces load() {
    return CreatedKeyspaces.NONE;
  }

  /** Stores the keyspaces for {@link #load}. */
  void save(CreatedKeyspaces keyspaces) throws IOException;

  /**
   * False while a database has not confirmed the last {@link #save}, which must then be retried.
   */
  default boolean isDurable() {
    return true;
  }

  /** Whether an earlier run of the node was in a cluster with that configured keyspace. */
  default boolean hadKeyspace(String name) {
    return false;
  }

  /** The data on disk of the keyspaces that are or were in the configuration. */
  default StoredData.Source configured() {
    return StoredData.Source.NONE;
  }

  /** The node is about to start the shards of that keyspace. */
  void starting(Keyspace keyspace);

  /** The node has no data of that keyspace any more. */
  void dropped(Keyspace keyspace);
}
