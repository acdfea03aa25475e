package dev.memdi.node.storage;

import dev.memdi.api.KeyspaceLayout;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.durable.DataDirectory;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The keyspaces that were created at run time and the generations of shards, as a node has noted
 * them.
 *
 * @param place empty if they are not stored
 * @param claimed the data directory. All who write to it share this instance, and so its lock
 * @param layout the configured keyspaces with which the node has been in a cluster
 */
public record StoredKeyspaces(
    Optional<Place> place,
    CreatedKeyspaces found,
    Optional<DataDirectory> claimed,
    Optional<KeyspaceLayout> layout) {
  /** For a node without data on disk. */
  static final StoredKeyspaces NONE = notIn(Optional.empty());

  /** Implements {@link KeyspaceRecords#save} and {@link KeyspaceRecords#isDurable}. */
  public interface Place {
    void save(CreatedKeyspaces keyspaces) throws IOException;

    default boolean isDurable() {
      return true;
    }
  }

  /** Those of a node that has a database in place of a data directory. */
  static StoredKeyspaces in(LayoutNote note) {
    return new StoredKeyspaces(
        Optional.of(note),
        note.found().shards(),
        Optional.empty(),
        KeyspaceLayout.parse(note.found().layout()));
  }

  static StoredKeyspaces notIn(Optional<DataDirectory> claimed) {
    return new StoredKeyspaces(Optional.empty(), CreatedKeyspaces.NONE, claimed, Optional.empty());
  }

  /** Reads them from a directory that the node has claimed. */
  static StoredKeyspaces read(DataDirectory directory, String node) throws IOException {
    Optional<String> text = directory.created();
    try {
      return new StoredKeyspaces(
          Optional.of(keyspaces ->
              directory.noteCreated(node, keyspaces.toString(), keyspaces.isResharded())),
          text.map(CreatedKeyspaces::parse).orElse(CreatedKeyspaces.NONE),
          Optional.of(directory),
          directory.owner().flatMap(DataDirectory.Owner::keyspaces));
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
}
