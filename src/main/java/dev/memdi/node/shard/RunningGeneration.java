package dev.memdi.node.shard;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Quota;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.environment.BootstrapGate;
import dev.memdi.store.capacity.KeyspaceUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The actors of one generation of a keyspace's shards on this node. */
final class RunningGeneration implements BootstrapGate {
  final Keyspace keyspace;
  final KeyspaceUse use;
  final List<ShardSpawner.ShardActors> shards = new ArrayList<>();
  private final Set<Integer> ended = new HashSet<>();
  private final Map<Integer, Boolean> traces = new ConcurrentHashMap<>();
  private final boolean isInitial;
  private volatile boolean mayBootstrap;
  private boolean deleting;

  /**
   * @param keyspace with the shards of this generation
   */
  RunningGeneration(Keyspace keyspace, Quota quota, boolean isInitial) {
    this.isInitial = isInitial;
    this.keyspace = keyspace;
    this.use = new KeyspaceUse(keyspace.first(), keyspace.shards(), quota);
  }

  void allowBootstrap(boolean allowed) {
    mayBootstrap = allowed;
  }

  @Override
  public boolean isOpen() {
    return mayBootstrap;
  }

  @Override
  public boolean mayBeginWithLoads() {
    return !isInitial;
  }

  @Override
  public void found(int shard, boolean exists) {
    traces.merge(shard, exists, Boolean::logicalOr);
  }

  /** Whether this node has a trace of any shard; empty while it reads its logs. Thread-safe. */
  Optional<Boolean> exists() {
    boolean isComplete = traces.size() == keyspace.shards();
    return Optional.of(traces.containsValue(true)).filter(any -> any || isComplete);
  }

  /** The shards whose replicas have not been deleted. */
  Stream<ShardSpawner.ShardActors> present() {
    return shards.stream().filter(shard -> !deleting || !ended.contains(shard.number()));
  }

  /** Stops the replicas, and deletes their data. */
  void delete() {
    if (!deleting) {
      deleting = true;
      for (ShardSpawner.ShardActors shard : shards) {
        shard.coordinator().tell(new CoordinatorActor.Stop());
        shard.replica().tell(new ShardReplica.Drop());
      }
    }
  }

  /** A replica that has failed leaves its log: the next run of the node deletes it. */
  void ended(int shard) {
    if (keyspace.holds(shard) && (deleting || !keyspace.isOnDisk())) {
      ended.add(shard);
    }
  }

  boolean isDeleted() {
    return deleting && ended.size() == shards.size();
  }
}
