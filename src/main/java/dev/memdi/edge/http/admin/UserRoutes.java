package dev.memdi.edge.http.admin;

import dev.memdi.access.Access;
import dev.memdi.access.Need;
import dev.memdi.access.RuleWords;
import dev.memdi.access.User;
import dev.memdi.access.UserRules;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.UsersJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes that list and change the users of the cluster. */
public final class UserRoutes {
  private static final Set<String> TIMEOUT = Set.of("timeout");
  private static final int MAX_RULES = 1024;

  private UserRoutes() {}

  public static List<Route> routes() {
    return List.of(
        new Route(Endpoint.USERS, Need.MANAGE, Set.of(), UserRoutes::list),
        new Route(
            Endpoint.CHANGE_USER, Need.MANAGE, Set.of("timeout", "expect"), UserRoutes::change),
        new Route(Endpoint.REMOVE_USER, Need.MANAGE, TIMEOUT, UserRoutes::remove));
  }

  private static CompletionStage<HttpResponse> list(RequestContext context) {
    Access access = context.backend().access();
    User anybody = access.anonymous(context.node().caller().origin()).user();
    List<UsersJson.Entry> users = new ArrayList<>();
    access.users().forEach(user -> users.add(entry(user, access)));
    if (users.stream().noneMatch(user -> user.name().equals(UserRules.DEFAULT))
        && access.rules(UserRules.DEFAULT).isPresent()) {
      users.addFirst(entry(anybody, access));
    }
    return CompletableFuture.completedFuture(
        Responses.json(200, new UsersJson(Need.USER.isMetBy(anybody), users)));
  }

  private static UsersJson.Entry entry(User user, Access access) {
    String name = user.redisName();
    return access
        .rules(name)
        .map(rules -> new UsersJson.Entry(name, "cluster", rules.flags(), rules.permissions()))
        .orElseGet(() ->
            new UsersJson.Entry(
                name, "file", List.of("on"), user.roles().stream().map("role="::concat).toList()));
  }

  private static CompletionStage<HttpResponse> change(RequestContext context) {
    ChangeUser.Expected expected = context.choice("expect", ChangeUser.Expected.ANY);
    return context
        .json()
        .thenApply(fields -> new ChangeUser(context.path().text(), rules(fields), expected))
        .thenCompose(command -> {
          check(context, command.name(), command.rules());
          return AdminRoute.respond(context, _ -> command);
        });
  }

  private static List<String> rules(JsonFields fields) {
    List<Bytes> rules =
        fields.list("rules", MAX_RULES, (node, where) -> JsonFields.bytesOf(node, where, "value"));
    fields.end();
    return RuleWords.withoutPasswords(rules);
  }

  private static CompletionStage<HttpResponse> remove(RequestContext context) {
    String name = context.path().text();
    check(context, name, List.of());
    return AdminRoute.respond(context, _ -> new AdminCommand.RemoveUser(name));
  }

  private static void check(RequestContext context, String name, List<String> rules) {
    try {
      var _ = context.backend().access().check(name, rules);
    } catch (IllegalArgumentException e) {
      throw Rejection.invalid(String.valueOf(e.getMessage()));
    }
  }
}
