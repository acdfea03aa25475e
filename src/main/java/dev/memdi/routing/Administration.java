package dev.memdi.routing;

import dev.memdi.api.CatalogState;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.EngineNames;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Quota;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** The operator's interface to a cluster: status queries, and commands through {@link #execute}. */
public interface Administration {
  /**
   * Returns an administration whose commands wait up to {@code timeout} each for the catalog. A
   * command that creates a keyspace also waits for the other nodes within this time.
   */
  default Administration within(Duration timeout) {
    return this;
  }

  CompletionStage<Status.Node> node();

  CompletionStage<Status.Cluster> cluster();

  /** The name of the {@link Primary}, if this node knows one. */
  default Optional<String> primary() {
    return Optional.empty();
  }

  /** The status of each node that answers in time. */
  default CompletionStage<List<Status.Node>> nodes() {
    return node().thenApply(List::of);
  }

  /**
   * Whether the cluster is healthy. A node that does not report in time counts as missing.
   *
   * @param replicas how many replicas each shard should have
   */
  default CompletionStage<ClusterHealth> health(int replicas) {
    return cluster().thenApply(cluster -> ClusterHealth.of(cluster, replicas));
  }

  /** The space that this node's storage engines take; empty if no keyspace has one. */
  default CompletionStage<Optional<EngineUsage>> engine() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Why this node fails the probe; empty if it passes. */
  default CompletionStage<Optional<String>> probe(Probe probe) {
    return node()
        .thenApply(node -> node.ready() ? Optional.empty() : Optional.of(node.readiness()));
  }

  /** Why a stop of this node would cost a shard its majority now; empty if it would not. */
  default CompletionStage<Optional<String>> stopObstacle() {
    return node().thenCombine(nodes(), StopSafety::obstacle);
  }

  /** Whether each shard of a keyspace has a leader, and all nodes that are there know it. */
  default CompletionStage<Boolean> isServing(Keyspace keyspace) {
    return cluster()
        .thenApply(cluster ->
            IntStream.range(keyspace.first(), keyspace.end())
                .allMatch(shard -> cluster.exactShard(shard).leader().isPresent()));
  }

  /**
   * Writes that replicas had to remove from their logs, as reported by the nodes that answer in
   * time.
   */
  CompletionStage<Status.Losses> losses();

  /**
   * The recorded operations from revision {@code from} on, oldest first, as this node knows them.
   */
  default CompletionStage<List<ClusterOperation>> operations(long from) {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /** Whether the catalog can be changed, and which nodes have cached it. */
  default CompletionStage<CatalogState> catalogState() {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /** The memory and disk use of each node that answers in time. */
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

  /** The shards of each keyspace with leaders, and their change, by this node's cached catalog. */
  default CompletionStage<List<ReshardingStatus>> reshardings() {
    return CompletableFuture.completedFuture(List.of());
  }

  /**
   * Checks {@link AdminCommand.ReshardKeyspace} and reports the space it needs. Changes nothing.
   */
  default CompletionStage<Verdict> planResharding(String keyspace, int shards) {
    return CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
  }

  /** The settings that were changed for the whole cluster. */
  default CompletionStage<List<ClusterSetting>> settings() {
    return CompletableFuture.failedFuture(new IllegalStateException("there is no catalog"));
  }

  /** The storage engine that this node has chosen for a keyspace. */
  default String engineOf(Keyspace keyspace) {
    return EngineNames.MEMORY;
  }

  /** The configured keyspaces on the disk of each node that answers in time, by node name. */
  default CompletionStage<Map<String, StoredData>> storedData() {
    return CompletableFuture.completedFuture(Map.of());
  }

  /**
   * One step of {@link #dropKeyspace}: makes the nodes start to delete their unused data of a
   * keyspace. Returns the data that is left, as {@link #storedData} does.
   */
  default CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace) {
    return CompletableFuture.failedFuture(new IllegalStateException("use dropKeyspace"));
  }

  /**
   * Adds an operator's command to {@link #operations}.
   *
   * @param user empty if the cluster has no users
   */
  default void record(String user, String action, String target) {}

  /**
   * Executes an operator's command. The stage fails if it is unknown whether the command took
   * effect.
   *
   * <p>A node implements this method, and the methods below only build their commands. This default
   * serves implementations that are older than {@link AdminCommand}.
   */
  default CompletionStage<Verdict> execute(AdminCommand command) {
    return switch (command) {
      case AdminCommand.TransferLeadership(int shard, String node) ->
          transferLeadership(shard, node);
      case AdminCommand.RemoveNode _, AdminCommand.RemoveGoneNode _ -> removeNode(command.target());
      case AdminCommand.StopNode _ ->
          CompletableFuture.completedFuture(
              new Verdict.Impossible("this node can't stop another one"));
      default -> CompletableFuture.completedFuture(new Verdict.Impossible("there is no catalog"));
    };
  }

  /** Executes {@link AdminCommand.TransferLeadership}. */
  CompletionStage<Verdict> transferLeadership(int shard, String node);

  /** Executes {@link AdminCommand.RemoveNode}. */
  CompletionStage<Verdict> removeNode(String node);

  /** Executes {@link AdminCommand.RemoveGoneNode}. */
  default CompletionStage<Verdict> removeGoneNode(String node) {
    return execute(new AdminCommand.RemoveGoneNode(node));
  }

  /** Executes {@link AdminCommand.StopNode}. */
  default CompletionStage<Verdict> stopNode(String node) {
    return execute(new AdminCommand.StopNode(node));
  }

  /** Executes {@link AdminCommand.RebuildCatalog}. */
  default CompletionStage<Verdict> rebuildCatalog() {
    return execute(new AdminCommand.RebuildCatalog());
  }

  /** Executes {@link AdminCommand.MoveReplica}. */
  default CompletionStage<Verdict> moveReplica(int shard, String from, String to) {
    return execute(new AdminCommand.MoveReplica(shard, from, to));
  }

  /** Executes {@link AdminCommand.CancelMove}. */
  default CompletionStage<Verdict> takeBackMove(int shard) {
    return execute(new AdminCommand.CancelMove(shard));
  }

  /** Executes {@link AdminCommand.ChangeSetting}. */
  default CompletionStage<Verdict> changeSetting(String key, Optional<String> value) {
    return execute(new AdminCommand.ChangeSetting(key, value));
  }

  /** Executes {@link AdminCommand.CreateKeyspace}. */
  default CompletionStage<Verdict> createKeyspace(Keyspace wanted) {
    return execute(new AdminCommand.CreateKeyspace(wanted));
  }

  /** Executes {@link AdminCommand.CreateLeaderlessKeyspace}. */
  default CompletionStage<Verdict> createKeyspace(LeaderlessKeyspace wanted) {
    return execute(new AdminCommand.CreateLeaderlessKeyspace(wanted));
  }

  /** Executes {@link AdminCommand.LimitKeyspace}. */
  default CompletionStage<Verdict> limitKeyspace(String name, Quota quota) {
    return execute(new AdminCommand.LimitKeyspace(name, quota));
  }

  /** Executes {@link AdminCommand.DropKeyspace}. */
  default CompletionStage<Verdict> dropKeyspace(String name) {
    return execute(new AdminCommand.DropKeyspace(name));
  }

  /** Executes {@link AdminCommand.DrainNode}. */
  default CompletionStage<Verdict> drainNode(String node) {
    return execute(new AdminCommand.DrainNode(node));
  }

  /** Executes {@link AdminCommand.CancelDrain}. */
  default CompletionStage<Verdict> takeBackDrain(String node) {
    return execute(new AdminCommand.CancelDrain(node));
  }

  /** The answer to an operator's command. */
  sealed interface Verdict {
    /**
     * The command is in progress or done, as {@code message} explains.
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

    /** The command is impossible at the moment; {@code message} gives the reason. */
    record Impossible(String message) implements Verdict {}
  }
}
