package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the members of a set. A key that does not exist is an empty set. */
public final class MemberRoutes {
  private MemberRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.read(
            HttpMethods.GET, "/kv/{key}/members", MemberRoutes::list, "limit", "after", "count"),
        Route.write(HttpMethods.POST, "/kv/{key}/members", MemberRoutes::change, "ttl"),
        Route.read(
            HttpMethods.GET,
            "/kv/{key}/members/{member}",
            context -> set(context).one(_ -> Responses.empty(204))));
  }

  private static CollectionRequest set(RequestContext context) {
    return CollectionRequest.of(context, CollectionType.SET);
  }

  private static CompletionStage<HttpResponse> list(RequestContext context) {
    return set(context)
        .list(members ->
            json ->
                Json.writeStrings(json, "members", members.stream().map(Element::name).toList()));
  }

  private static CompletionStage<HttpResponse> change(RequestContext context) {
    CollectionRequest set = set(context);
    return context
        .json()
        .thenCompose(fields -> {
          int most = context.limits().batchOperations();
          List<Bytes> added = fields.optionalStrings("add", most);
          List<Bytes> removed = fields.optionalStrings("remove", most);
          fields.end();
          if (added.isEmpty() && removed.isEmpty() && !set.hasTtl()) {
            throw Rejection.invalid("the body: name members in 'add' or 'remove'");
          }
          return set.change(
              new ElementEdit.Put(added.stream().map(Element::named).toList(), false), removed);
        });
  }
}
