package dev.memdi.edge.http.admin;

import static dev.memdi.edge.http.admin.AdminRoute.command;
import static dev.memdi.edge.http.admin.AdminRoute.query;

import dev.memdi.access.Access;
import dev.memdi.access.Caller;
import dev.memdi.access.Need;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.access.UserRules;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.SettingsJson;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.Keyspace;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.Utf8;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the settings that are changed for the whole cluster while it runs. */
public final class SettingRoutes {
  private static final int MAX_VALUE = 1024;

  private SettingRoutes() {}

  public static List<Route> routes() {
    return List.of(
        query(
            Endpoint.SETTINGS,
            context -> context.commands().settings(),
            (_, settings) -> SettingsJson.of(settings)),
        query(Endpoint.SETUP, context -> context.commands().settings(), SettingRoutes::setup),
        new Route(Endpoint.CHANGE_SETTING, Need.OPERATE, Set.of("timeout"), SettingRoutes::put),
        command(Endpoint.RESET_SETTING, context -> change(context, Optional.empty())));
  }

  private static SetupJson setup(RequestContext context, List<ClusterSetting> all) {
    SortedMap<String, String> settings = new TreeMap<>();
    all.forEach(setting -> settings.put(setting.key(), setting.value()));
    SortedMap<String, KeyspacesJson.Limits> quotas = new TreeMap<>();
    for (Router router : context.node().routers().all()) {
      Keyspace keyspace = context.backend().settings().keyspace(router.keyspace());
      quotas.put(keyspace.name(), KeyspacesJson.Limits.of(keyspace.quota()));
    }
    Access access = context.backend().access();
    Caller caller = context.node().caller();
    return new SetupJson(
        AdmissionStatus.of(context.backend().system()).seals().cluster().orElse(""),
        // protected mode keeps other machines out of a cluster that has no password
        !Need.READ.isMetBy(access.anonymous(new Origin("", "127.0.0.1")).user()),
        settings,
        quotas,
        Need.MANAGE.isMetBy(caller.user()) ? Optional.of(rulesOfUsers(access)) : Optional.empty());
  }

  private static SortedMap<String, List<String>> rulesOfUsers(Access access) {
    SortedMap<String, List<String>> users = new TreeMap<>();
    Stream.concat(Stream.of(UserRules.DEFAULT), access.users().stream().map(User::redisName))
        .forEach(name -> access.rules(name).ifPresent(rules -> users.put(name, rules.rules())));
    users.remove(UserRules.DEFAULT, UserRules.initial(UserRules.DEFAULT).rules());
    return users;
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
    Optional<String> problem = context.backend().settings().problem(key, value);
    if (problem.isPresent()) {
      throw Rejection.invalid(problem.get());
    }
    return value;
  }

  private static AdminCommand change(RequestContext context, Optional<String> value) {
    return new AdminCommand.ChangeSetting(context.path().text(), value);
  }
}
