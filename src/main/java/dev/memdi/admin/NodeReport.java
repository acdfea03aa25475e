package dev.memdi.admin;

import dev.memdi.api.EngineUsage;
import dev.memdi.api.Findings;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.raft.environment.UnreadyIndexes;
import dev.memdi.routing.Latencies;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Reports this node's replicas without asking any other node. */
public interface NodeReport {
  Status.Node node();

  /** The problems and warnings of this node. Any part of the node may add some. */
  Findings findings();

  /** The keyspace of a shard that this node knows. */
  Optional<Keyspace> keyspaceOf(int shard);

  ShardStates shardStates();

  LeaderlessBoard leaderlessBoard();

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
  List<LeaderlessReport> leaderless();

  void started(LeaderlessReport keyspace);

  void dropped(LeaderlessReport keyspace);

  /** Whether this node's heap or disk is full, and which shards that limits. */
  SpaceReport shortage();

  /** Runs {@code changed} on any thread when the {@link #shortage} may need a report. */
  void onShortage(Runnable changed);

  /** Receives the recent reports of other full nodes: see {@link #shortage}. */
  void fullNodes(Map<String, SpaceReport> byNode);

  /** The disk space that this node's replica of a shard takes. */
  long diskBytes(int shard);

  /** The memory and disk use of this node's data. */
  NodeUsage usage();

  /** The space that this node's storage engines take; empty if no keyspace has one. */
  Optional<EngineUsage> engine();

  /** Counts how long this node's clients wait for shards' leaders. */
  Latencies latencies();

  /** Counts the blocking commands that wait at this node. */
  LongAdder blockedClients();

  /** Counts the popped elements that this node has pushed back. */
  LongAdder returnedElements();

  /**
   * Whether this node knows all keyspaces from the start. Otherwise some may have been created
   * while it was away.
   */
  boolean knowsAllKeyspaces();

  /**
   * Called when the node has cached a catalog that lists its current incarnation.
   *
   * @param assignment that of the catalog's own shard
   */
  void catalogCached(Seats assignment);

  /** The assignment of the latest {@link #catalogCached}; empty before the first one. */
  Optional<Seats> catalogAssignment();

  /** Called when the node has found a cached catalog on its disk. */
  void catalogRestored();

  /** False for a new node that waits for its first cluster. */
  boolean hasBeenInCluster();

  /** Whether the node is a voter of the catalog's shard, or takes no part in a catalog. */
  boolean votesInCatalog();

  /** Counts an expired key of a leaderless keyspace. */
  void keyExpired();

  /**
   * Whether the replica of that shard has still to apply the long log that it started with, or the
   * snapshot that it needs after its start.
   */
  boolean isBehind(int shard);

  /** Whether the replica has loaded its data, and has seen neither a leader nor an election. */
  boolean hasJustRecovered(int shard);

  /** The work that serving replicas are doing to get their data, unless a replica has failed. */
  Optional<String> progress();

  /** Whether a replica that {@link #node} lacks has failed. Otherwise it is starting. */
  boolean hasFailed(int shard);

  UnreadyIndexes unreadyIndexes();

  ReplicaIndexes indexes(int shard);

  boolean isBuildingIndex(int shard);

  /** Why a replica's log is unusable, such as a full disk, as a text. */
  Optional<String> logFailure();

  /** Why a shard has had no leader for long, as its replica here knows it, as a text. */
  Optional<String> leaderMissing(int shard);
}
