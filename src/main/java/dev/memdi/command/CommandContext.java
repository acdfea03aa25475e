package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import java.util.List;

/**
 * Where and when a command is planned. The defaults are those within a shard, where all keys are
 * together and all steps are known.
 */
public interface CommandContext {
  /** See {@link Database}. */
  int database();

  /** The Unix time at which the command arrived. */
  long epochMillis();

  /** The seed of random choices. */
  long seed();

  /** The feature level whose behaviour the command has. A log entry keeps it. */
  int level();

  /** The stored key for a name. Throws if it would be one of another database. */
  default Key keyOf(int database, Bytes name) {
    Key key = Database.key(database, name);
    if (database == 0 && Database.of(key) != 0) {
      throw new CommandException(Database.RESERVED);
    }
    return key;
  }

  /** Whether clients are redirected as in Redis Cluster, which has only database 0. */
  default boolean redirects() {
    return false;
  }

  default int shardOf(Key key) {
    return 0;
  }

  /** Whether the keyspace has leaders, and is not leaderless. */
  default boolean hasLeaders() {
    return true;
  }

  /** Throws the command's error in a leaderless keyspace. */
  default void requireLeaders() {
    if (!hasLeaders()) {
      throw new CommandException(Refusal.Invalid.needsLeader("this command"));
    }
  }

  /** Whether the client wants linearizable reads. */
  default boolean readsAtLeaders() {
    return true;
  }

  /** Throws if the command may add data, and a shard of its keys is known to be full. */
  void requireCapacity();

  /** Whether a command can use keys of any shards atomically. */
  default boolean allowsAnyKeys() {
    return true;
  }

  /** Throws unless the keys can be used together atomically. */
  default void requireTogether(List<Key> keys) {
    if (allowsAnyKeys()) {
      return;
    }
    int shard = shardOf(keys.getFirst());
    if (keys.stream().anyMatch(key -> shardOf(key) != shard)) {
      throw new CommandException(new Refusal.CrossShard());
    }
  }

  /** The context within a shard. */
  record InShard(int database, long epochMillis, long seed, int level) implements CommandContext {
    @Override
    public void requireCapacity() {}

    public InShard(int database, long epochMillis, long seed) {
      this(database, epochMillis, seed, ClusterView.Node.LATEST);
    }
  }
}
