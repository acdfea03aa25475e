package dev.memdi.edge.http.admin;

import dev.memdi.access.Need;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.VerdictJson;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Administration.Verdict;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Builds the two kinds of admin routes: queries and commands. Both take a {@code timeout}. */
final class AdminRoute {
  private AdminRoute() {}

  /**
   * A GET route that needs {@code status}. It converts the result, which may be large, on the
   * backend's executor.
   */
  static <T, R extends Record> Route query(
      Endpoint<R> endpoint,
      Function<RequestContext, CompletionStage<T>> ask,
      BiFunction<RequestContext, T, R> toJson,
      String... parameters) {
    return new Route(
        endpoint,
        Need.STATUS,
        withTimeout(parameters),
        context ->
            context
                .sending()
                .await(ask.apply(context), ProblemType.UNAVAILABLE)
                .thenApplyAsync(
                    result -> Responses.json(200, toJson.apply(context, result)),
                    context.backend().executor()));
  }

  /** A route for an operator's command. An invalid timeout is rejected before the command runs. */
  static Route command(
      Endpoint<VerdictJson> endpoint,
      Function<RequestContext, AdminCommand> command,
      String... parameters) {
    return new Route(
        endpoint, Need.OPERATE, withTimeout(parameters), context -> respond(context, command));
  }

  static CompletionStage<HttpResponse> respond(
      RequestContext context, Function<RequestContext, AdminCommand> command) {
    return context
        .sending()
        .await(context.commands().execute(command.apply(context)), ProblemType.UNKNOWN)
        .thenApply(verdict -> Responses.json(202, accepted(verdict)));
  }

  /** Rejects the request unless the verdict is positive. */
  static VerdictJson accepted(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Accepted accepted -> new VerdictJson(accepted.message(), accepted.obstacles());
      case Verdict.NotFound none -> throw new Rejection(ProblemType.NOT_FOUND, none.message());
      case Verdict.Impossible impossible ->
          throw new Rejection(ProblemType.IMPOSSIBLE, impossible.message());
    };
  }

  static Set<String> withTimeout(String... parameters) {
    return Stream.concat(Stream.of(parameters), Stream.of("timeout")).collect(Collectors.toSet());
  }
}
