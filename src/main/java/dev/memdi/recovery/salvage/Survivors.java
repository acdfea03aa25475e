package dev.memdi.recovery.salvage;

import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.durable.DataDirectory;
import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.table.layered.ReplicaStores;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What is left of a cluster.
 *
 * @param catalog the newest that a node has cached
 * @param warnings about the directories, for an operator
 * @param locks keep nodes away from the directories
 */
public record Survivors(
    List<Node> nodes,
    List<StoredKeyspace> keyspaces,
    ClusterCatalog catalog,
    List<String> warnings,
    Closeable locks)
    implements Closeable {

  /** Opens data directories. */
  public interface Opener {
    /**
     * @param scratch gets the copies of stores
     * @throws IOException if one is in use or is no data directory, or if their clusters differ
     */
    Survivors open(List<Path> directories, Path scratch) throws IOException;
  }

  /**
   * The data directory of a stopped node.
   *
   * @param place its path, for messages
   */
  public record Node(String name, String place, ReadOnlyLogs logs, StoreCopies stores) {}

  /** Copies a node's stores, since an engine changes each store that it opens. */
  public interface StoreCopies {
    /** The stores for one replica of that keyspace, of which the caller may change all. */
    Copies of(StoredKeyspace keyspace);
  }

  /**
   * @param stores empty if the node has the keyspace in its heap
   * @param deletion frees their space
   */
  public record Copies(Optional<ReplicaStores> stores, Runnable deletion) implements AutoCloseable {
    public static final Copies NONE = new Copies(Optional.empty(), () -> {});

    ShardReplay replay(int shard, ShardReplay.Spill spill) {
      return stores
          .map(own -> ShardReplay.inStores(shard, own))
          .orElseGet(() -> ShardReplay.inHeap(shard, spill));
    }

    @Override
    public void close() {
      deletion.run();
    }
  }

  /**
   * A keyspace, as far as data directories know it.
   *
   * @param name in the backup, where no two keyspaces may have the same
   * @param id under which the directories note its engine
   * @param notes its generations, as each node and each cached catalog has them
   */
  public record StoredKeyspace(
      String name,
      String id,
      Keyspace keyspace,
      Optional<LeaderlessKeyspace> leaderless,
      String engine,
      List<KeyspaceShards> notes) {
    StoredKeyspace in(ShardGeneration generation) {
      return new StoredKeyspace(name, id, generation.applyTo(keyspace), leaderless, engine, notes);
    }
  }

  /** The value that an operator has given to a setting of a keyspace, such as {@code eviction}. */
  public Optional<String> setting(StoredKeyspace keyspace, String name) {
    String key = "memdi.keyspaces.%s.%s".formatted(keyspace.keyspace().name(), name);
    return Optional.ofNullable(settings().get(key));
  }

  /** The cluster's settings, as operators have changed them. */
  public SortedMap<String, String> settings() {
    return SettingEntries.values(catalog);
  }

  public Quota quota(StoredKeyspace stored) {
    Keyspace keyspace = stored.keyspace();
    return catalog
        .keyspaces()
        .named(keyspace.name())
        .map(created -> created.keyspace().quota())
        .orElseGet(() -> catalog.quotas().getOrDefault(keyspace.name(), keyspace.quota()));
  }

  /** The rules of the cluster's users, by name. */
  public SortedMap<String, List<String>> users() {
    SortedMap<String, List<String>> users = new TreeMap<>();
    UserEntries.all(catalog).forEach((name, user) -> users.put(name, user.rules()));
    return users;
  }

  /** Whether a node had a user file. */
  public boolean hadUserFile() {
    return nodes.stream()
        .anyMatch(node -> Files.exists(Path.of(node.place, DataDirectory.HAD_USERS)));
  }

  /** Whether a keyspace grew by itself. Of a configured one, only its first shards show that. */
  public boolean grows(StoredKeyspace keyspace) {
    return ReshardingEntries.isAuto(
        catalog,
        keyspace.keyspace().name(),
        keyspace.notes().stream().anyMatch(KeyspaceShards::skipsInitial));
  }

  @Override
  public void close() throws IOException {
    locks.close();
  }
}
