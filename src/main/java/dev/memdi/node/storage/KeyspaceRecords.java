package dev.memdi.node.storage;

import dev.memdi.api.Keyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.routing.StoredData;
import java.io.IOException;

/** What a node keeps of the keyspaces that are created at run time, besides their shards. */
public interface KeyspaceRecords {
  /** Those of a node that keeps nothing. */
  KeyspaceRecords NONE = new KeyspaceRecords() {};

  /** The keyspaces that the node had before it was started. */
  default CreatedKeyspaces load() {
    return CreatedKeyspaces.NONE;
  }

  /** Stores the keyspaces for {@link #load}; they are durable when this returns. */
  default void save(CreatedKeyspaces keyspaces) throws IOException {}

  /** The data on disk of the keyspaces that are or were in the configuration. */
  default StoredData.Source configured() {
    return StoredData.Source.NONE;
  }

  /** The node is about to start the shards of that keyspace. */
  default void starting(Keyspace keyspace) {}

  /** The node has no data of that keyspace any more. */
  default void dropped(Keyspace keyspace) {}
}
