package dev.memdi.edge.http.admin;

import dev.memdi.access.Need;
import dev.memdi.api.Key;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import dev.memdi.routing.StoredData;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for operators: status of the node and the cluster, leadership transfer, node removal. */
public final class ClusterRoutes {
  private ClusterRoutes() {}

  public static List<Route> routes() {
    Set<String> timeout = Set.of("timeout");
    return List.of(
        new Route(HttpMethods.GET, "/status", Need.STATUS, timeout, ClusterRoutes::node),
        new Route(HttpMethods.GET, "/cluster", Need.STATUS, timeout, ClusterRoutes::cluster),
        new Route(HttpMethods.GET, "/cluster/health", Need.STATUS, timeout, ClusterRoutes::health),
        new Route(HttpMethods.GET, "/cluster/losses", Need.STATUS, timeout, ClusterRoutes::losses),
        new Route(
            HttpMethods.GET,
            "/cluster/operations",
            Need.OPERATE,
            Set.of("from", "timeout"),
            ClusterRoutes::operations),
        new Route(
            HttpMethods.GET, "/cluster/placement", Need.STATUS, timeout, ClusterRoutes::placement),
        new Route(
            HttpMethods.GET, "/cluster/keyspaces", Need.STATUS, timeout, ClusterRoutes::keyspaces),
        new Route(
            HttpMethods.GET,
            "/cluster/shards",
            Need.STATUS,
            Set.of("keyspace", "key", "timeout"),
            ClusterRoutes::shardOf),
        new Route(
            HttpMethods.POST,
            "/cluster/shards/{n}/leader",
            Need.OPERATE,
            Set.of("node", "timeout"),
            ClusterRoutes::transfer),
        new Route(HttpMethods.GET, "/cluster/moves", Need.STATUS, timeout, ClusterRoutes::moves),
        new Route(
            HttpMethods.POST,
            "/cluster/moves",
            Need.OPERATE,
            Set.of("shard", "from", "to", "timeout"),
            ClusterRoutes::move),
        new Route(
            HttpMethods.DELETE,
            "/cluster/moves/{n}",
            Need.OPERATE,
            timeout,
            ClusterRoutes::takeBackMove),
        new Route(
            HttpMethods.DELETE,
            "/cluster/nodes/{name}",
            Need.OPERATE,
            Set.of("gone", "timeout"),
            ClusterRoutes::remove),
        new Route(
            HttpMethods.POST,
            "/cluster/nodes/{name}/stop",
            Need.OPERATE,
            timeout,
            context -> order(context, Administration::stopNode)),
        new Route(
            HttpMethods.POST,
            "/cluster/nodes/{name}/drain",
            Need.OPERATE,
            timeout,
            context -> order(context, Administration::drainNode)),
        new Route(
            HttpMethods.DELETE,
            "/cluster/nodes/{name}/drain",
            Need.OPERATE,
            timeout,
            context -> order(context, Administration::takeBackDrain)));
  }

  private static CompletionStage<HttpResponse> node(RequestContext context) {
    return context
        .sending()
        .await(context.node().administration().node(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            node -> Responses.json(200, json -> json(context).node(json, node)),
            context.backend().executor());
  }

  private static CompletionStage<HttpResponse> cluster(RequestContext context) {
    return context
        .sending()
        .await(context.node().administration().cluster(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            cluster ->
                Responses.json(
                    200,
                    json ->
                        json(context).cluster(json, cluster, context.backend().warnings().get())),
            context.backend().executor());
  }

  private static CompletionStage<HttpResponse> health(RequestContext context) {
    int replicas = context.backend().settings().get().cluster().replicas();
    return context
        .sending()
        .await(context.node().administration().health(replicas), ProblemType.UNAVAILABLE)
        .thenApply(health -> Responses.json(200, json -> StatusJson.health(json, health)));
  }

  private static CompletionStage<HttpResponse> keyspaces(RequestContext context) {
    List<Router> routers = context.node().routers().all();
    return context
        .sending()
        .await(context.node().administration().storedData(), ProblemType.UNAVAILABLE)
        .thenApply(StoredData::unusedAt)
        .thenApplyAsync(
            unused ->
                Responses.json(
                    200,
                    json ->
                        KeyspacesJson.write(json, routers, unused, context.backend().settings())),
            context.backend().executor());
  }

  private static StatusJson json(RequestContext context) {
    return new StatusJson(context.node().routers()::keyspaceOf);
  }

  private static CompletionStage<HttpResponse> losses(RequestContext context) {
    return context
        .sending()
        .await(context.node().administration().losses(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            losses -> Responses.json(200, json -> json(context).losses(json, losses)),
            context.backend().executor());
  }

  private static CompletionStage<HttpResponse> operations(RequestContext context) {
    long from = context.integer("from").orElse(0L);
    return context
        .sending()
        .await(context.orders().operations(from), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            operations -> Responses.json(200, json -> OperationsJson.write(json, operations, from)),
            context.backend().executor());
  }

  private static CompletionStage<HttpResponse> placement(RequestContext context) {
    return context
        .sending()
        .await(context.node().administration().placement(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            placement ->
                Responses.json(
                    200,
                    json ->
                        PlacementJson.write(json, placement, context.node().routers()::keyspaceOf)),
            context.backend().executor());
  }

  private static CompletionStage<HttpResponse> shardOf(RequestContext context) {
    Key key =
        context.key(
            context
                .bytes("key")
                .orElseThrow(() ->
                    Rejection.invalid(
                        "parameter 'key' is missing: name the key whose shard you look for")));
    Router router = context.router();
    router
        .keyspace()
        .refuseLeadersWork("a shard")
        .ifPresent(refusal -> {
          throw new Rejection(Problem.of(refusal));
        });
    int shard = router.keyspace().first() + router.shardOf(key);
    return context
        .sending()
        .await(context.node().administration().cluster(), ProblemType.UNAVAILABLE)
        .thenApply(cluster ->
            Responses.json(200, json -> json(context).shard(json, cluster.shard(shard))));
  }

  private static CompletionStage<HttpResponse> transfer(RequestContext context) {
    int shard = context.path().shard();
    String node =
        context
            .text("node")
            .filter(name -> !name.isEmpty())
            .orElseThrow(() ->
                Rejection.invalid(
                    "parameter 'node' is missing: name the node that shall become leader"));
    Sending sending = context.sending();
    return sending
        .await(context.node().administration().transferLeadership(shard, node), ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }

  private static CompletionStage<HttpResponse> moves(RequestContext context) {
    return context
        .sending()
        .await(context.orders().moves(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            moves -> Responses.json(200, json -> json(context).moves(json, moves)),
            context.backend().executor());
  }

  private static CompletionStage<HttpResponse> move(RequestContext context) {
    int shard =
        context
            .integer("shard")
            .filter(number -> number >= 0 && number <= Integer.MAX_VALUE)
            .map(Long::intValue)
            .orElseThrow(() -> Rejection.invalid("parameter 'shard' is missing or no shard"));
    String from = node(context, "from", "whose replica moves");
    String to = node(context, "to", "that gets it");
    return context
        .sending()
        .await(context.orders().moveReplica(shard, from, to), ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }

  private static String node(RequestContext context, String parameter, String which) {
    return context
        .text(parameter)
        .filter(name -> !name.isEmpty())
        .orElseThrow(() ->
            Rejection.invalid(
                "parameter '%s' is missing: name the node %s".formatted(parameter, which)));
  }

  private static CompletionStage<HttpResponse> takeBackMove(RequestContext context) {
    int shard = context.path().shard();
    return context
        .sending()
        .await(context.orders().takeBackMove(shard), ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }

  private static CompletionStage<HttpResponse> remove(RequestContext context) {
    String name = context.path().text();
    boolean gone = context.flag("gone");
    Sending sending = context.sending();
    return sending
        .await(
            gone
                ? context.node().administration().removeGoneNode(name)
                : context.orders().removeNode(name),
            ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }

  private static CompletionStage<HttpResponse> order(
      RequestContext context, BiFunction<Administration, String, CompletionStage<Verdict>> order) {
    String name = context.path().text();
    return context
        .sending()
        .await(order.apply(context.orders(), name), ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }

  static HttpResponse answer(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Accepted accepted ->
          Responses.json(
              202,
              json -> {
                json.writeStartObject();
                json.writeStringField("message", accepted.message());
                if (!accepted.obstacles().isEmpty()) {
                  json.writeArrayFieldStart("obstacles");
                  for (String obstacle : accepted.obstacles()) {
                    json.writeString(obstacle);
                  }
                  json.writeEndArray();
                }
                json.writeEndObject();
              });
      case Verdict.NotFound none ->
          throw new Rejection(Problem.of(ProblemType.NOT_FOUND, none.message()));
      case Verdict.Impossible impossible ->
          throw new Rejection(Problem.of(ProblemType.IMPOSSIBLE, impossible.message()));
    };
  }
}
