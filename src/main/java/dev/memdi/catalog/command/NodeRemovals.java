package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.answer;
import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.admin.NodeAdministration;
import dev.memdi.api.Clock;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.Departures;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Executes the command to remove a node. The command is stored in the catalog, so it survives the
 * restart of every node. The balancer moves the replicas away and marks the node as drained. Then
 * the {@code RemovalStarter} removes it.
 *
 * <p>A node is removed at once if it does not answer, or if its replicas have no other place, as in
 * a cluster with as many nodes as replicas.
 *
 * @param administration removes nodes at once
 * @param configured the leaderless keyspaces in memdi.keyspaces
 */
record NodeRemovals(
    NodeAdministration administration,
    CatalogClient client,
    Clock clock,
    RepeatedCommands repeats,
    List<LeaderlessKeyspace> configured) {

  private static final Duration CATALOG_ANSWERS_IN = Duration.ofSeconds(3);

  CompletionStage<Verdict> remove(String node) {
    return client
        .upTo(CATALOG_ANSWERS_IN)
        .read("") // the nodes and the partitions
        .handle((catalog, failure) ->
            administration
                .cluster() // not before: a node that has just started sees the others late
                .thenCompose(state ->
                    failure == null ? remove(node, catalog, state) : withoutAnswer(node, state)))
        .thenCompose(verdict -> verdict);
  }

  /**
   * The catalog does not answer. If there is one, only a node that does not answer either goes at
   * once: the replicas of others would not be copied before.
   */
  private CompletionStage<Verdict> withoutAnswer(String node, Status.Cluster state) {
    boolean canMove = client.cache().get().isKnown() && NodeHoldings.isReachable(node, state);
    if (canMove && !client.deadline().isNear()) {
      return Deadline.again(() -> remove(node));
    }
    return canMove
        ? impossible(
            "the cluster's catalog does not answer, so the replicas of %s can't move to other nodes"
                    .formatted(node)
                + " first: try again")
        : withoutCatalog(node);
  }

  private CompletionStage<Verdict> withoutCatalog(String node) {
    return administration
        .removeNode(node)
        .thenApply(verdict -> {
          if (verdict instanceof Verdict.Accepted) {
            repeats.add(new AdminCommand.RemoveNode(node));
          }
          return verdict;
        });
  }

  private CompletionStage<Verdict> remove(
      String node, ClusterCatalog catalog, Status.Cluster state) {
    CatalogEntry before = catalog.node(node);
    NodeHoldings holdings = new NodeHoldings(node, catalog, state, configured);
    if (before.fields().isEmpty() || NodeEntries.isGone(before)) {
      return withoutCatalog(node);
    }
    if (!NodeEntries.isLeaving(before)) {
      return holdings.isReachable() && holdings.canMove()
          ? drain(node, catalog, before, holdings)
          : removeNow(node, catalog, before, holdings);
    }
    boolean isOver = NodeEntries.isDrained(before) && !holdings.partitions().canMove();
    return isOver || !holdings.isReachable()
        ? administration.removeNode(node).thenCompose(verdict -> forget(node, catalog, verdict))
        : answer(holdings.accepted(holdings.progress(), obstacles(node)));
  }

  private CompletionStage<Verdict> drain(
      String node, ClusterCatalog catalog, CatalogEntry before, NodeHoldings holdings) {
    return client.writeNode(
        node,
        catalog,
        NodeEntries.leaving(before, clock.epochMillis()),
        _ -> {
          repeats.add(new AdminCommand.RemoveNode(node));
          return answer(holdings.accepted(holdings.progress(), holdings.obstacles()));
        },
        () -> remove(node));
  }

  /** The removal has begun when the catalog gets it, so it continues if that fails. */
  private CompletionStage<Verdict> removeNow(
      String node, ClusterCatalog catalog, CatalogEntry before, NodeHoldings holdings) {
    return administration
        .removeNode(node)
        .thenCompose(verdict -> {
          if (!(verdict instanceof Verdict.Accepted accepted)) {
            return forget(node, catalog, verdict);
          }
          repeats.add(new AdminCommand.RemoveNode(node));
          Verdict begun = new Verdict.Accepted(accepted.message(), holdings.obstacles());
          CatalogEntry leaving =
              NodeEntries.drained(NodeEntries.leaving(before, clock.epochMillis()));
          return client
              .writeNode(node, catalog, leaving, _ -> answer(begun), () -> remove(node))
              .handle((_, _) -> begun);
        });
  }

  /**
   * Removes a node that has left, and is in no shard. Only the catalog still has it, and leaderless
   * keyspaces on disk count it.
   */
  private CompletionStage<Verdict> forget(String node, ClusterCatalog catalog, Verdict verdict) {
    CatalogEntry before = catalog.node(node);
    if (!(verdict instanceof Verdict.NotFound) || NodeEntries.isIn(before)) {
      return answer(verdict);
    }
    return client.writeNode(
        node,
        catalog,
        NodeEntries.left(before, Departures.Departure.REMOVED, clock.epochMillis()),
        _ -> answer(new Verdict.Accepted(node + " is removed", List.of())),
        () -> remove(node));
  }

  /** The balancer's obstacles on that node. Each contains " on NAME:". */
  private List<String> obstacles(String node) {
    return PlacementView.obstacles(client.cache().get()).stream()
        .filter(obstacle -> obstacle.contains(" on " + node + ":"))
        .toList();
  }
}
