package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.access.Need;
import dev.memdi.api.CatalogState;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the cluster's catalog itself: whether it can be changed, and its rebuilding. */
public final class CatalogRoutes {
  private static final String LOST =
      "The catalog has no leader: settings, moves and keyspaces can't change. Start the nodes that"
          + " are down. If a majority of the disks with the catalog is lost for good: memdi catalog"
          + " rebuild";

  private CatalogRoutes() {}

  public static List<Route> routes() {
    Set<String> timeout = Set.of("timeout");
    return List.of(
        new Route(HttpMethods.GET, "/cluster/catalog", Need.STATUS, timeout, CatalogRoutes::state),
        new Route(
            HttpMethods.POST,
            "/cluster/catalog/rebuild",
            Need.OPERATE,
            timeout,
            CatalogRoutes::rebuild));
  }

  private static CompletionStage<HttpResponse> state(RequestContext context) {
    return context
        .sending()
        .await(context.node().administration().catalogState(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            state -> Responses.json(200, json -> write(json, state)), context.backend().executor());
  }

  private static void write(JsonGenerator json, CatalogState state) throws IOException {
    json.writeStartObject();
    json.writeBooleanField("answers", state.answers());
    json.writeStringField("message", state.answers() ? "The catalog has a leader." : LOST);
    json.writeNumberField("generation", state.generation());
    json.writeArrayFieldStart("copies");
    for (CatalogState.Copy copy : state.copies()) {
      json.writeStartObject();
      json.writeStringField("node", copy.node());
      json.writeNumberField("generation", copy.generation());
      json.writeNumberField("revision", copy.revision());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("silent");
    for (String node : state.silent()) {
      json.writeString(node);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static CompletionStage<HttpResponse> rebuild(RequestContext context) {
    return context
        .sending()
        .await(context.node().administration().rebuildCatalog(), ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }
}
