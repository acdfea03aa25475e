package dev.memdi.node.storage;

import dev.memdi.api.Keyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.durable.DataDirectory;
import dev.memdi.routing.StoredData;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The keyspaces that were created at run time, as a node's data directory has them.
 *
 * @param place empty if they are not stored
 * @param claimed the data directory. All who write to it share this instance, and so its lock
 */
public record StoredKeyspaces(
    Optional<Place> place, CreatedKeyspaces found, Optional<DataDirectory> claimed) {
  /** For a node without data on disk. */
  static final StoredKeyspaces NONE = notIn(Optional.empty());

  public record Place(DataDirectory directory, String node) {}

  static StoredKeyspaces notIn(Optional<DataDirectory> claimed) {
    return new StoredKeyspaces(Optional.empty(), CreatedKeyspaces.NONE, claimed);
  }

  /** Reads them from a directory that the node has claimed. */
  static StoredKeyspaces read(DataDirectory directory, String node) throws IOException {
    Optional<String> text = directory.created();
    try {
      return new StoredKeyspaces(
          Optional.of(new Place(directory, node)),
          text.map(CreatedKeyspaces::parse).orElse(CreatedKeyspaces.NONE),
          Optional.of(directory));
    } catch (IllegalArgumentException e) {
      throw new IOException("unreadable list of created keyspaces: " + e.getMessage(), e);
    }
  }

  /** The conflict with a configured keyspace of the same name, if there is one. */
  Optional<String> conflict(Predicate<String> isConfigured) {
    return KeyspaceConflict.name(found, isConfigured)
        .map(name ->
            "keyspace %s was created at run time: remove it from memdi.keyspaces".formatted(name));
  }

  /**
   * @param configured the data of the keyspaces that are or were in the configuration
   * @param starting called before the node starts the shards of a keyspace
   * @param dropped called when it has no data of a keyspace any more
   */
  public KeyspaceRecords records(
      StoredData.Source configured, Consumer<Keyspace> starting, Consumer<Keyspace> dropped) {
    return new KeyspaceRecords() {
      @Override
      public CreatedKeyspaces load() {
        return found;
      }

      @Override
      public void save(CreatedKeyspaces keyspaces) throws IOException {
        if (place.isPresent()) {
          place.get().directory().noteCreated(place.get().node(), keyspaces.toString());
        }
      }

      @Override
      public StoredData.Source configured() {
        return configured;
      }

      @Override
      public void starting(Keyspace keyspace) {
        starting.accept(keyspace);
      }

      @Override
      public void dropped(Keyspace keyspace) {
        dropped.accept(keyspace);
      }
    };
  }
}
