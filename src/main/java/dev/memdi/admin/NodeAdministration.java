package dev.memdi.admin;

import dev.memdi.api.EngineUsage;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The queries and commands of an operator that the nodes answer without the catalog. */
public interface NodeAdministration extends Administration {
  CompletionStage<Status.Node> node();

  CompletionStage<Status.Cluster> cluster();

  /** The status of each node that answers in time. */
  CompletionStage<List<Status.Node>> nodes();

  /**
   * Whether the cluster is healthy. A node that does not report in time counts as missing.
   *
   * @param replicas how many replicas each shard should have
   */
  CompletionStage<ClusterHealth> health(int replicas);

  /** The space that this node's storage engines take; empty if no keyspace has one. */
  CompletionStage<Optional<EngineUsage>> engine();

  /** Why this node fails the probe; empty if it passes. */
  CompletionStage<Optional<String>> probe(Probe probe);

  /** Whether each shard of a keyspace has a leader, and all nodes that are there know it. */
  CompletionStage<Boolean> isServing(Keyspace keyspace);

  /**
   * Writes that replicas had to remove from their logs, as reported by the nodes that answer in
   * time.
   */
  CompletionStage<Status.Losses> losses();

  /** The memory and disk use of each node that answers in time. */
  CompletionStage<List<NodeUsage>> usage();

  /** The configured keyspaces on the disk of each node that answers in time, by node name. */
  CompletionStage<Map<String, StoredData>> storedData();

  /**
   * One step of a drop: makes the nodes start to delete their unused data of a keyspace. Returns
   * the data that is left, as {@link #storedData} does.
   */
  CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace);

  /**
   * Executes an operator's command. The stage fails if it is unknown whether the command took
   * effect.
   */
  CompletionStage<Verdict> execute(AdminCommand command);

  @Override
  default CompletionStage<Optional<String>> stopObstacle() {
    return probe(new Probe.Stoppable());
  }

  @Override
  default CompletionStage<Verdict> removeNode(String node) {
    return execute(new AdminCommand.RemoveNode(node));
  }
}
