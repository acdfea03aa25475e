package dev.memdi.edge.http.admin;

import static dev.memdi.edge.http.admin.AdminRoute.command;
import static dev.memdi.edge.http.admin.AdminRoute.query;

import dev.memdi.access.Need;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.ClusterHealth;
import dev.memdi.admin.json.CatalogJson;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.ErasureJson;
import dev.memdi.admin.json.HealthJson;
import dev.memdi.admin.json.LoadJson;
import dev.memdi.admin.json.MovesJson;
import dev.memdi.admin.json.OperationsJson;
import dev.memdi.admin.json.PlacementJson;
import dev.memdi.admin.json.StatusJson;
import dev.memdi.api.CatalogState;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Router;
import dev.memdi.statistics.ErasureStatus;
import dev.memdi.statistics.NodeStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Routes that report on the cluster, and that manage its nodes, its replicas and its catalog. */
public final class ClusterRoutes {
  private static final String CATALOG_LOST =
      "The catalog has no leader: settings, moves and keyspaces can't change. Start the nodes that"
          + " are down. If a majority of the disks with the catalog is lost for good: memdi catalog"
          + " rebuild";

  private ClusterRoutes() {}

  public static List<Route> routes() {
    return List.of(
        query(Endpoint.STATUS, ClusterRoutes::status, (_, status) -> status),
        query(Endpoint.CLUSTER, context -> admin(context).cluster(), ClusterRoutes::cluster),
        query(Endpoint.HEALTH, ClusterRoutes::health, (_, health) -> health),
        query(
            Endpoint.LOSSES,
            context -> admin(context).losses(),
            (context, losses) -> StatusJson.Losses.of(losses, keyspaceOf(context))),
        query(
                Endpoint.OPERATIONS,
                context -> context.commands().operations(fromRevision(context)),
                (context, operations) -> OperationsJson.of(operations, fromRevision(context)),
                "from")
            .needing(Need.OPERATE),
        query(
            Endpoint.PLACEMENT,
            context -> admin(context).placement(),
            (context, placement) -> PlacementJson.of(placement, keyspaceOf(context))),
        query(
            Endpoint.SHARD_OF_KEY,
            ClusterRoutes::shardOfKey,
            (context, shard) -> StatusJson.Shard.of(shard, keyspaceOf(context)),
            "keyspace",
            "key"),
        query(
            Endpoint.MOVES,
            context -> context.commands().moves(),
            (context, moves) -> MovesJson.of(moves, keyspaceOf(context))),
        query(Endpoint.LOAD, context -> admin(context).usage(), (_, nodes) -> LoadJson.of(nodes)),
        query(Endpoint.ERASURE, it -> admin(it).node(), (it, _) -> erasure(it)),
        query(Endpoint.MEMORY, NodeAccounts::ask, (_, accounts) -> accounts),
        query(
            Endpoint.CATALOG,
            context -> admin(context).catalogState(),
            (_, state) -> catalog(state)),
        command(Endpoint.TRANSFER_LEADERSHIP, ClusterRoutes::transferLeadership, "node"),
        command(
            Endpoint.CHANGE_PRIMARY,
            context -> new AdminCommand.ChangePrimary(node(context, "node", "that takes over")),
            "node"),
        command(Endpoint.MOVE_REPLICA, ClusterRoutes::move, "shard", "from", "to"),
        command(
            Endpoint.CANCEL_MOVE, context -> new AdminCommand.CancelMove(context.path().shard())),
        command(Endpoint.REMOVE_NODE, ClusterRoutes::remove, "gone"),
        command(Endpoint.STOP_NODE, context -> new AdminCommand.StopNode(name(context))),
        command(Endpoint.DRAIN_NODE, context -> new AdminCommand.DrainNode(name(context))),
        command(Endpoint.CANCEL_DRAIN, context -> new AdminCommand.CancelDrain(name(context))),
        command(Endpoint.ERASE, _ -> new AdminCommand.EraseDeletedData()),
        command(Endpoint.REBUILD_CATALOG, _ -> new AdminCommand.RebuildCatalog()));
  }

  private static ClusterAdministration admin(RequestContext context) {
    return context.node().administration();
  }

  private static IntFunction<String> keyspaceOf(RequestContext context) {
    return shard -> context.node().routers().keyspaceOf(shard).map(Keyspace::name).orElse("");
  }

  private static String name(RequestContext context) {
    return context.path().text();
  }

  private static long fromRevision(RequestContext context) {
    return context.integer("from").orElse(0L);
  }

  /** The second query comes only after the first, so that a denial is audited once. */
  private static CompletionStage<StatusJson.Node> status(RequestContext context) {
    ClusterAdministration admin = admin(context);
    return admin
        .node()
        .thenCompose(node ->
            admin
                .engine()
                .thenApply(engine -> StatusJson.Node.of(node, engine, keyspaceOf(context))));
  }

  private static StatusJson.Cluster cluster(RequestContext context, Status.Cluster cluster) {
    return StatusJson.Cluster.of(
        cluster, keyspaceOf(context), admin(context).primary(), context.backend().warnings().get());
  }

  private static CompletionStage<HealthJson> health(RequestContext context) {
    return admin(context)
        .health(context.backend().settings().get().cluster().replicas())
        .thenCompose(
            health -> admin(context).reshardings().thenApply(all -> health(context, health, all)));
  }

  private static HealthJson health(
      RequestContext context, ClusterHealth health, List<ReshardingStatus> reshardings) {
    return new HealthJson(
        health.isWell(),
        health.summary(),
        health.problems(),
        health.affected(),
        health.silent(),
        admin(context).primary(),
        health.warnings(),
        health.zoneAtRisk() ? Optional.of(true) : Optional.empty(),
        health.engines(),
        reshardings.stream()
            .filter(each -> each.phase() != ReshardingStatus.Phase.IDLE)
            .map(ReshardingStatus::summary)
            .toList());
  }

  private static ErasureJson erasure(RequestContext context) {
    ErasureStatus status = NodeStatistics.of(context.backend().system()).erasure();
    return new ErasureJson(status.state().name().toLowerCase(Locale.ROOT), status.nodes());
  }

  private static CatalogJson catalog(CatalogState state) {
    String message = state.answers() ? "The catalog has a leader." : CATALOG_LOST;
    return new CatalogJson(
        state.answers(), message, state.generation(), state.copies(), state.silent());
  }

  private static CompletionStage<Status.Shard> shardOfKey(RequestContext context) {
    String missing = "parameter 'key' is missing: name the key whose shard you look for";
    Key key = context.key(context.bytes("key").orElseThrow(() -> Rejection.invalid(missing)));
    Router router = context.router().pinned();
    context.rejectIf(router.keyspace().refuseLeadersWork("a shard"));
    int shard = router.keyspace().first() + router.shardOf(key);
    return admin(context).cluster().thenApply(cluster -> cluster.exactShard(shard));
  }

  private static AdminCommand transferLeadership(RequestContext context) {
    int shard = context.path().shard();
    String node = node(context, "node", "that shall become leader");
    return new AdminCommand.TransferLeadership(shard, node);
  }

  private static AdminCommand move(RequestContext context) {
    int shard =
        context
            .integer("shard")
            .filter(number -> number >= 0 && number <= Integer.MAX_VALUE)
            .map(Long::intValue)
            .orElseThrow(() -> Rejection.invalid("parameter 'shard' is missing or no shard"));
    String from = node(context, "from", "whose replica moves");
    String to = node(context, "to", "that gets it");
    return new AdminCommand.MoveReplica(shard, from, to);
  }

  private static AdminCommand remove(RequestContext context) {
    String name = name(context);
    return context.flag("gone")
        ? new AdminCommand.RemoveGoneNode(name)
        : new AdminCommand.RemoveNode(name);
  }

  private static String node(RequestContext context, String parameter, String which) {
    return context
        .text(parameter)
        .filter(name -> !name.isEmpty())
        .orElseThrow(() ->
            Rejection.invalid(
                "parameter '%s' is missing: name the node %s".formatted(parameter, which)));
  }
}
