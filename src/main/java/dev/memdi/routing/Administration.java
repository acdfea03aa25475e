package dev.memdi.routing;

import dev.memdi.api.CatalogState;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Quota;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** What an operator can see of the cluster and do to it. */
public interface Administration {
  /**
   * Returns an administration whose orders wait for the catalog up to {@code timeout} each. An
   * order that creates a keyspace also waits for the other nodes within this time.
   */
  default Administration within(Duration timeout) {
    return this;
  }

  CompletionStage<Status.Node> node();

  CompletionStage<Status.Cluster> cluster();

  /**
   * Whether the cluster is well. A node that does not report in time counts as missing.
   *
   * @param replicas how many copies each shard should have
   */
  default CompletionStage<ClusterHealth> health(int replicas) {
    return cluster().thenApply(cluster -> ClusterHealth.of(cluster, replicas));
  }

  /** Why this node fails the probe; empty if it passes. */
  default CompletionStage<Optional<String>> probe(Probe probe) {
    return node()
        .thenApply(node -> node.ready() ? Optional.empty() : Optional.of(node.readiness()));
  }

  /** Whether each shard of a keyspace has a leader, and all nodes that are there know it. */
  default CompletionStage<Boolean> isServing(Keyspace keyspace) {
    return cluster()
        .thenApply(cluster ->
            IntStream.range(keyspace.first(), keyspace.end())
                .allMatch(shard -> cluster.shard(shard).leader().isPresent()));
  }

  /**
   * Writes that replicas had to remove from their logs, as reported by the nodes that answer in
   * time.
   */
  CompletionStage<Status.Losses> losses();

  /** Asks the shard's leader to transfer its leadership to the node of that name. */
  CompletionStage<Verdict> transferLeadership(int shard, String node);

  /**
   * Removes the node of that name: first its leaderships and replicas from every shard, then the
   * node from the cluster. Replicas that can be on other nodes are copied there before. Runs in the
   * background; repeat the call to see the progress.
   */
  CompletionStage<Verdict> removeNode(String node);

  /**
   * Removes a node that does not answer and whose process has ended for good. Only the operator can
   * know that it has. The node is out of the cluster at once, so that others can join. Each shard
   * removes it as soon as it can do without it. If the process is alive after all, it ends when it
   * hears of its removal.
   */
  default CompletionStage<Verdict> removeGoneNode(String node) {
    return removeNode(node);
  }

  /**
   * Stops the process of a node. It hands its leaderships over first, and keeps its place: it is
   * expected back.
   */
  default CompletionStage<Verdict> stopNode(String node) {
    return CompletableFuture.completedFuture(
        new Verdict.Impossible("this node can't stop another one"));
  }

  /**
   * What was done to the cluster from the revision {@code from} on, as far as this node has heard
   * of it, the oldest first.
   */
  default CompletionStage<List<ClusterOperation>> operations(long from) {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /** Whether the catalog can be changed, and which copies of it there are. */
  default CompletionStage<CatalogState> catalogState() {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /**
   * Founds the catalog again from the newest copy that any node has, after a majority of the disks
   * or memories that held it was lost for good. Only the operator can know that. A catalog that
   * answers is left as it is.
   */
  default CompletionStage<Verdict> rebuildCatalog() {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /** What the data of each node takes, of all nodes that answer in time. */
  default CompletionStage<List<NodeUsage>> usage() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Where the replicas are and should be, and how full the nodes are. */
  default CompletionStage<ClusterPlacement> placement() {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /** The moves of replicas that have not ended yet. */
  default CompletionStage<List<ReplicaMove>> moves() {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /**
   * Moves a shard's replica from one node to another. Runs in the background; {@link #moves} shows
   * the progress.
   */
  default CompletionStage<Verdict> moveReplica(int shard, String from, String to) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /** Takes back the move of a shard's replica that has not ended yet. */
  default CompletionStage<Verdict> takeBackMove(int shard) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /** The settings that were changed for the whole cluster. */
  default CompletionStage<List<ClusterSetting>> settings() {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /**
   * Changes a setting on all nodes while they run, if it is one that can change.
   *
   * @param key its full name, as in {@code memdi.requests.timeout}
   * @param value empty to go back to what each node's own configuration says
   */
  default CompletionStage<Verdict> changeSetting(String key, Optional<String> value) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /**
   * Creates a keyspace while the cluster runs. It gets other numbers for its shards than {@code
   * wanted} has. The order waits until all reachable nodes know the keyspace.
   */
  default CompletionStage<Verdict> createKeyspace(Keyspace wanted) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /**
   * Creates a keyspace without leaders while the cluster runs. It gets another number than {@code
   * wanted} has.
   */
  default CompletionStage<Verdict> createKeyspace(LeaderlessKeyspace wanted) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /** Changes the quota of a keyspace. It replaces the earlier one as a whole. */
  default CompletionStage<Verdict> limitKeyspace(String name, Quota quota) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /** What each node that answers in time has on disk of configured keyspaces, by its name. */
  default CompletionStage<Map<String, StoredData>> storedData() {
    return CompletableFuture.completedFuture(Map.of());
  }

  /**
   * One step of {@link #dropKeyspace}: has the nodes that answer begin to delete their unused data
   * of a keyspace. Returns what they still have, as {@link #storedData} does.
   */
  default CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace) {
    return CompletableFuture.failedFuture(new IllegalStateException("use dropKeyspace"));
  }

  /**
   * Drops a keyspace that was created while the cluster ran, with all its data. If there is none,
   * deletes what the nodes have on disk of a keyspace that is not configured, or in memory now.
   */
  default CompletionStage<Verdict> dropKeyspace(String name) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /**
   * Moves all replicas away from a node, which stays in the cluster. Runs in the background; {@link
   * #placement} shows the progress.
   */
  default CompletionStage<Verdict> drainNode(String node) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /** Lets a node keep the replicas that it has, and get others. */
  default CompletionStage<Verdict> takeBackDrain(String node) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /**
   * Records for {@link #operations} what an operator did.
   *
   * @param user empty if the cluster has no users
   */
  default void record(String user, String action, String target) {}

  /** The answer to an operator's request. */
  sealed interface Verdict {
    /**
     * The request is in progress or done; {@code message} tells which.
     *
     * @param obstacles the parts that are impossible at the moment, a sentence each
     */
    record Accepted(String message, List<String> obstacles) implements Verdict {
      public Accepted {
        obstacles = List.copyOf(obstacles);
      }

      public Accepted(String message) {
        this(message, List.of());
      }
    }

    /** There is no such shard or node. */
    record NotFound(String message) implements Verdict {}

    /** The request is impossible at the moment; {@code message} gives the reason. */
    record Impossible(String message) implements Verdict {}
  }
}
