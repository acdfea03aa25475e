package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.answer;
import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.api.Clock;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Executes a drain by marking the node as {@code draining} in the catalog. The {@code Balancer}
 * then reassigns its replicas.
 *
 * @param cluster asks for the state of the cluster
 * @param configured the leaderless keyspaces in memdi.keyspaces
 */
record NodeDrains(
    Supplier<CompletionStage<Status.Cluster>> cluster,
    CatalogClient client,
    Clock clock,
    RepeatedCommands repeats,
    List<LeaderlessKeyspace> configured) {

  /** How long a drain waits for the balancer's obstacles: less than a usual request timeout. */
  private static final Duration BALANCER_ANSWERS_IN = Duration.ofSeconds(3);

  /** Starts a drain. The answer lists the obstacles, if the balancer reports them in time. */
  CompletionStage<Verdict> drain(String node) {
    return change(node, (catalog, state) -> drain(node, catalog, state));
  }

  /** The node keeps the replicas that it still has, and stays if an operator was removing it. */
  CompletionStage<Verdict> cancel(String node) {
    return change(node, (catalog, state) -> cancel(node, catalog, state));
  }

  private CompletionStage<Verdict> change(
      String node, BiFunction<ClusterCatalog, Status.Cluster, CompletionStage<Verdict>> decision) {
    return client
        .read(ClusterCatalog.NODE)
        .thenCompose(catalog ->
            cluster
                .get()
                .thenCompose(state -> {
                  CatalogEntry entry = catalog.node(node);
                  return entry.fields().isEmpty() || NodeEntries.isGone(entry)
                      ? answer(new Verdict.NotFound("there is no node " + node))
                      : decision.apply(catalog, state);
                }));
  }

  private CompletionStage<Verdict> drain(
      String node, ClusterCatalog catalog, Status.Cluster state) {
    if (!NodeEntries.holdsData(catalog.node(node))) {
      return impossible(node + " has nothing to drain, because its memdi.node.holds-data is off");
    }
    NodeHoldings holdings = new NodeHoldings(node, catalog, state, configured);
    long replicas = holdings.replicas();
    int partitions = holdings.partitions().count();
    String message =
        replicas == 0
            ? partitions == 0
                ? node + " has no replicas, and gets none"
                : "%d leaderless partitions still have %s".formatted(partitions, node)
            : "%d of %d shards still have %s".formatted(replicas, state.shards().size(), node);
    CatalogEntry before = catalog.node(node);
    if (NodeEntries.isDraining(before)) {
      return answer(holdings.accepted(message, PlacementView.obstacles(client.cache().get())));
    }
    return client.writeNode(
        node,
        catalog,
        NodeEntries.draining(before, clock.epochMillis()),
        revision -> {
          repeats.add(new AdminCommand.DrainNode(node));
          return replicas == 0
              ? answer(holdings.accepted(message, List.of()))
              : obstacles(revision).thenApply(obstacles -> holdings.accepted(message, obstacles));
        },
        () -> drain(node));
  }

  private CompletionStage<Verdict> cancel(
      String node, ClusterCatalog catalog, Status.Cluster state) {
    CatalogEntry before = catalog.node(node);
    if (!NodeEntries.isDraining(before)) {
      return answer(new Verdict.NotFound(node + " is not draining"));
    }
    boolean stays =
        state.nodes().stream()
            .noneMatch(member -> member.id().name().equals(node) && !member.state().equals("up"));
    if (!stays) {
      return impossible(node + " is leaving the cluster already");
    }
    return client.writeNode(
        node,
        catalog,
        NodeEntries.kept(before, clock.epochMillis()),
        _ -> answer(new Verdict.Accepted(node + " keeps its replicas, and may get others")),
        () -> cancel(node));
  }

  /** The obstacles that the balancer writes after that revision; empty if it is late. */
  private CompletionStage<List<String>> obstacles(long revision) {
    CompletableFuture<List<String>> obstacles = new CompletableFuture<>();
    client
        .router()
        .changes(
            0,
            ClusterCatalog.BALANCER.bytes(),
            revision + 1,
            changes ->
                obstacles.complete(PlacementView.obstacles(ClusterCatalog.NONE.after(changes))));
    return obstacles.completeOnTimeout(
        List.of(),
        client.deadline().leftUpTo(BALANCER_ANSWERS_IN).toMillis(),
        TimeUnit.MILLISECONDS);
  }
}
