package dev.memdi.admin;

import dev.memdi.api.CatalogState;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.Keyspace;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.routing.Primary;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The operator's whole interface to a cluster. It adds what needs the catalog. */
public interface ClusterAdministration extends NodeAdministration {
  /**
   * Returns an administration whose commands wait up to {@code timeout} each for the catalog. A
   * command that creates a keyspace also waits for the other nodes within this time.
   */
  ClusterAdministration within(Duration timeout);

  /** The name of the {@link Primary}, if this node knows one. */
  Optional<String> primary();

  /**
   * The recorded operations from revision {@code from} on, oldest first, as this node knows them.
   */
  CompletionStage<List<ClusterOperation>> operations(long from);

  /** Whether the catalog can be changed, and which nodes have cached it. */
  CompletionStage<CatalogState> catalogState();

  /** Where the replicas are and should be, and how full the nodes are. */
  CompletionStage<ClusterPlacement> placement();

  /** The moves of replicas that have not ended yet. */
  CompletionStage<List<ReplicaMove>> moves();

  /** The shards of each keyspace with leaders, and their change, by this node's cached catalog. */
  CompletionStage<List<ReshardingStatus>> reshardings();

  /**
   * Checks {@link AdminCommand.ReshardKeyspace} and reports the space it needs. Changes nothing.
   */
  CompletionStage<Verdict> planResharding(String keyspace, int shards);

  /** The settings that were changed for the whole cluster. */
  CompletionStage<List<ClusterSetting>> settings();

  /** The storage engine that this node has chosen for a keyspace. */
  String engineOf(Keyspace keyspace);

  /**
   * Adds an operator's command to {@link #operations}.
   *
   * @param user empty if the cluster has no users
   */
  void record(String user, String action, String target);
}
