package dev.memdi.edge.http.admin;

import dev.memdi.access.Grants;
import dev.memdi.access.Need;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.admin.json.AccessJson;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.Bytes;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The route that lists a client's permissions, so that a program can hide what is not allowed. */
public final class AccessRoute {
  private AccessRoute() {}

  public static List<Route> routes() {
    return List.of(new Route(Endpoint.ACCESS, Need.USER, Set.of(), AccessRoute::permissions));
  }

  private static CompletionStage<HttpResponse> permissions(RequestContext context) {
    User user = context.node().caller().user();
    Grants grants = user.grants();
    List<String> cluster =
        Stream.of(Verb.STATUS, Verb.OPERATE, Verb.MANAGE)
            .filter(grants::allows)
            .map(Verb::word)
            .toList();
    List<AccessJson.Keys> keyspaces =
        context.node().routers().all().stream()
            .map(router -> keys(grants, router.keyspace().name()))
            .filter(keys -> !keys.read().isEmpty() || !keys.write().isEmpty())
            .toList();
    var channels =
        new AccessJson.Channels(
            texts(grants.channels(Verb.PUBLISH)), texts(grants.channels(Verb.SUBSCRIBE)));
    return CompletableFuture.completedFuture(
        Responses.json(
            200, new AccessJson(user.name(), user.roles(), cluster, keyspaces, channels)));
  }

  private static AccessJson.Keys keys(Grants grants, String keyspace) {
    return new AccessJson.Keys(
        keyspace,
        texts(grants.keys(Verb.READ, keyspace)),
        texts(grants.keys(Verb.WRITE, keyspace)));
  }

  /** Prefixes are always UTF-8. A pattern is shown as the prefix that its matches have. */
  private static List<String> texts(Prefixes prefixes) {
    return prefixes.ranges(Bytes.EMPTY).stream().map(prefix -> prefix.utf8()).toList();
  }
}
