package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterSetting;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.Utf8;
import dev.memdi.routing.Administration.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the settings that are changed for the whole cluster while it runs. */
public final class SettingRoutes {
  private static final int LONGEST_VALUE = 1024;

  private SettingRoutes() {}

  public static List<Route> routes() {
    Set<String> timeout = Set.of("timeout");
    return List.of(
        new Route(HttpMethods.GET, "/cluster/settings", Need.STATUS, timeout, SettingRoutes::list),
        new Route(
            HttpMethods.PUT,
            "/cluster/settings/{key}",
            Need.OPERATE,
            timeout,
            SettingRoutes::change),
        new Route(
            HttpMethods.DELETE,
            "/cluster/settings/{key}",
            Need.OPERATE,
            timeout,
            context -> order(context, Optional.empty())));
  }

  private static CompletionStage<HttpResponse> list(RequestContext context) {
    return context
        .sending()
        .await(context.orders().settings(), ProblemType.UNAVAILABLE)
        .thenApplyAsync(
            settings -> Responses.json(200, json -> write(json, settings)),
            context.backend().executor());
  }

  private static void write(JsonGenerator json, List<ClusterSetting> settings) throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("settings");
    for (ClusterSetting setting : settings) {
      json.writeStartObject();
      json.writeStringField("key", setting.key());
      json.writeStringField("value", setting.value());
      json.writeArrayFieldStart("differing");
      for (Map.Entry<String, String> node : setting.differing().entrySet()) {
        json.writeStartObject();
        json.writeStringField("node", node.getKey());
        json.writeStringField("value", node.getValue());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static CompletionStage<HttpResponse> change(RequestContext context) {
    return context
        .body()
        .read("the value", LONGEST_VALUE)
        .thenCompose(
            body -> order(context, Optional.of(value(context.path().text(), body, context))));
  }

  private static String value(String key, Bytes body, RequestContext context) {
    String value =
        Utf8.text(body).orElseThrow(() -> Rejection.invalid("the value is not UTF-8")).strip();
    context
        .backend()
        .settings()
        .problem(key, value)
        .ifPresent(problem -> {
          throw Rejection.invalid(problem);
        });
    return value;
  }

  private static CompletionStage<HttpResponse> order(
      RequestContext context, Optional<String> value) {
    CompletionStage<Verdict> verdict = context.orders().changeSetting(context.path().text(), value);
    return context.sending().await(verdict, ProblemType.UNKNOWN).thenApply(ClusterRoutes::answer);
  }
}
