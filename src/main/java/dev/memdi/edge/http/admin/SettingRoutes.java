package dev.memdi.edge.http.admin;

import static dev.memdi.edge.http.admin.AdminRoute.command;
import static dev.memdi.edge.http.admin.AdminRoute.query;

import dev.memdi.access.Need;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.SettingsJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.Utf8;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the settings that are changed for the whole cluster while it runs. */
public final class SettingRoutes {
  private static final int MAX_VALUE = 1024;

  private SettingRoutes() {}

  public static List<Route> routes() {
    return List.of(
        query(
            Endpoint.SETTINGS,
            Need.STATUS,
            context -> context.commands().settings(),
            (_, settings) -> SettingsJson.of(settings)),
        new Route(Endpoint.CHANGE_SETTING, Need.OPERATE, Set.of("timeout"), SettingRoutes::put),
        command(Endpoint.RESET_SETTING, context -> change(context, Optional.empty())));
  }

  private static CompletionStage<HttpResponse> put(RequestContext context) {
    return context
        .body()
        .readValue(MAX_VALUE)
        .thenApply(body -> Optional.of(value(context.path().text(), body, context)))
        .thenCompose(value -> AdminRoute.respond(context, _ -> change(context, value)));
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

  private static AdminCommand change(RequestContext context, Optional<String> value) {
    return new AdminCommand.ChangeSetting(context.path().text(), value);
  }
}
