package dev.memdi.admin;

import dev.memdi.api.EngineUsage;
import dev.memdi.api.Findings;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Shortage;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.raft.environment.UnreadyIndexes;
import dev.memdi.routing.Latencies;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Reports this node's replicas without asking any other node. */
@FunctionalInterface
public interface NodeReport {
  Status.Node node();

  /** The problems and warnings of this node. Any part of the node may add some. */
  default Findings findings() {
    return new Findings();
  }

  /** The keyspace of a shard that this node knows. */
  default Optional<Keyspace> keyspaceOf(int shard) {
    return Optional.empty();
  }

  default ShardStates shardStates() {
    return new ShardStates();
  }

  /** The names of all keyspaces that clients can use. */
  default List<String> keyspaces() {
    Stream<String> led =
        node().replicas().stream()
            .flatMap(replica -> keyspaceOf(replica.shard()).stream())
            .map(Keyspace::name)
            .filter(name -> !name.equals(Keyspace.REFEREE));
    return Stream.concat(led, leaderless().stream().map(LeaderlessReport::keyspace))
        .distinct()
        .toList();
  }

  /** The leaderless keyspaces that have {@link #started} and were not {@link #dropped}. */
  default List<LeaderlessReport> leaderless() {
    return List.of();
  }

  default void started(LeaderlessReport keyspace) {}

  default void dropped(LeaderlessReport keyspace) {}

  /** Whether this node's heap or disk is full, and which shards that limits. */
  default Shortage shortage() {
    return Shortage.NONE;
  }

  /** Runs {@code changed} on any thread when the {@link #shortage} may need a report. */
  default void onShortage(Runnable changed) {}

  /** Receives the recent reports of other full nodes: see {@link #shortage}. */
  default void fullNodes(Map<String, Shortage> byNode) {}

  /** The disk space that this node's replica of a shard takes. */
  default long diskBytes(int shard) {
    return 0;
  }

  /** The memory and disk use of this node's data. */
  default NodeUsage usage() {
    return new NodeUsage(node().id(), node().memory(), 0, List.of());
  }

  /** The space that this node's storage engines take; empty if no keyspace has one. */
  default Optional<EngineUsage> engine() {
    return Optional.empty();
  }

  /** Counts how long this node's clients wait for shards' leaders. */
  default Latencies latencies() {
    return new Latencies();
  }

  /** Counts the blocking commands that wait at this node. */
  default LongAdder blockedClients() {
    return new LongAdder();
  }

  /** Counts the popped elements that this node has pushed back. */
  default LongAdder returnedElements() {
    return new LongAdder();
  }

  /**
   * Whether this node knows all keyspaces from the start. Otherwise some may have been created
   * while it was away.
   */
  default boolean knowsAllKeyspaces() {
    return true;
  }

  /** Called when the node has cached a catalog that lists its current incarnation. */
  default void catalogCached() {}

  /** Whether {@link #catalogCached} has happened, or the node takes no part in a catalog. */
  default boolean hasCatalog() {
    return true;
  }

  /** Called when the node has found a cached catalog on its disk. */
  default void catalogRestored() {}

  /** False for a new node that waits for its first cluster. */
  default boolean hasBeenInCluster() {
    return true;
  }

  /** Whether the node is a voter of the catalog's shard, or takes no part in a catalog. */
  default boolean votesInCatalog() {
    return true;
  }

  /** A partition of a leaderless keyspace begins to get data that it lacks, or has all. */
  default void catchesUp(String keyspace, boolean catchesUp) {}

  /** Counts an expired key of a leaderless keyspace. */
  default void keyExpired() {}

  /** A write of this node was replaced by another one of the same time. */
  default void replaced(Status.Loss write) {}

  /** A leaderless keyspace of which this node still lacks data that others have. */
  default Optional<String> catchingUp() {
    return Optional.empty();
  }

  /** Whether the replica of that shard has still to apply the long log that it started with. */
  default boolean isReplaying(int shard) {
    return false;
  }

  /** Whether a replica that {@link #node} lacks has failed. Otherwise it is starting. */
  default boolean hasFailed(int shard) {
    return true;
  }

  default UnreadyIndexes unreadyIndexes() {
    return new UnreadyIndexes();
  }

  default ReplicaIndexes indexes(int shard) {
    return ReplicaIndexes.NONE;
  }

  default boolean isBuildingIndex(int shard) {
    return false;
  }

  /** Why a replica's log is unusable, such as a full disk, as a text. */
  default Optional<String> logFailure() {
    return Optional.empty();
  }

  /** Why a shard has had no leader for long, as its replica here knows it, as a text. */
  default Optional<String> leaderMissing(int shard) {
    return Optional.empty();
  }
}
