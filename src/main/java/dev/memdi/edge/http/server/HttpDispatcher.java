package dev.memdi.edge.http.server;

import dev.memdi.access.HeaderAuthentication;
import dev.memdi.access.Need;
import dev.memdi.api.jdk.Failures;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.edge.http.route.HeaderLines;
import dev.memdi.edge.http.route.HttpBackend;
import dev.memdi.edge.http.route.PathVariables;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestBody;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestTarget;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each request to its route if its caller may use it, and turns every failure into a {@link
 * Problem}.
 */
public record HttpDispatcher(
    CrossOriginGuard guard, RouteTable routes, HttpBackend backend, RequestTimers timers) {
  private static final Logger LOG = LoggerFactory.getLogger(HttpDispatcher.class);
  private static final HttpHeader ASK_AGAIN = RawHeader.create("Cache-Control", "no-cache");

  /**
   * Browsers request images and scripts for other sites' pages, also with stored secrets, and
   * without TLS they don't mark such requests. These headers keep the answer from such a page.
   */
  private static final List<HttpHeader> FOR_OWN_PAGES =
      List.of(
          RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
          RawHeader.create("X-Content-Type-Options", "nosniff"));

  /** Answers a request; {@code callers} identifies the callers of its connection. */
  public CompletionStage<HttpResponse> answer(
      HttpRequest request, HeaderAuthentication<GuardedServices> callers) {
    Timer.Sample sample = timers.start();
    RequestBody body = new RequestBody(request, backend);
    Optional<Route> route = Optional.empty();
    CompletionStage<HttpResponse> answer;
    try {
      guard.check(request); // before anything else, so that no route can be without it
      RequestTarget target = target(request);
      if (request.method().equals(HttpMethods.OPTIONS)) {
        answer = CompletableFuture.completedFuture(options(target));
      } else {
        RouteTable.Path path = path(target);
        Route found = route(path, request, target);
        route = Optional.of(found);
        timers.count(found, request);
        PathVariables variables = path.variables(target.segments());
        answer =
            admitted(found, request, callers)
                .thenCompose(node ->
                    found
                        .answer()
                        .to(new RequestContext(request, target, variables, backend, node, body)));
      }
    } catch (RuntimeException e) {
      answer = CompletableFuture.failedFuture(e);
    }
    String template = route.map(Route::template).orElse(RequestTimers.NO_ROUTE);
    // without a route, the method may be any text, which must not become a metric's tag
    String method = route.map(r -> r.method().value()).orElse(RequestTimers.NO_ROUTE);
    CompletionStage<HttpResponse> whole =
        answer.handle((response, failure) -> {
          body.giveBack();
          if (failure == null) {
            timers.stop(sample, method, template, RequestTimers.DONE);
            return current(request, response.addHeaders(FOR_OWN_PAGES));
          }
          Problem problem = problem(failure);
          timers.stop(sample, method, template, problem.type().word());
          return current(request, problem.response().addHeaders(FOR_OWN_PAGES));
        });
    return body.isSettled()
        ? whole
        : whole.thenCompose(response -> body.close().thenApply(closed -> response));
  }

  /** The node for the request's caller, if it may use the route. Health checks need no user. */
  private static CompletionStage<GuardedServices> admitted(
      Route route, HttpRequest request, HeaderAuthentication<GuardedServices> callers) {
    return route.needs() == Need.NOTHING
        ? callers.anonymous()
        : callers
            .nodeFor(HeaderLines.joined(request, "Authorization"), route.needsAtStart())
            .thenApply(node -> {
              node.admitTo(route);
              return node;
            });
  }

  /**
   * Makes caches revalidate: without a {@code Cache-Control} header they may reuse old responses.
   */
  private static HttpResponse current(HttpRequest request, HttpResponse response) {
    return request.method().isSafe() && response.entity().isStrict()
        ? ZeroContentLength.addIfOmitted(request, response.addHeader(ASK_AGAIN))
        : response;
  }

  /** The raw target; Pekko's parsed URI has lost bytes that are not UTF-8. */
  private static RequestTarget target(HttpRequest request) {
    return RequestTarget.parse(
        request
            .getHeader(RawRequestURI.class)
            .map(RawRequestURI::uri)
            .orElseGet(() -> request.getUri().toString()));
  }

  /**
   * Answers {@code OPTIONS} with the methods of a path. The target {@code *}, which means the whole
   * server, gets an empty response. So does the root, which HAProxy's health checks use by default.
   */
  private HttpResponse options(RequestTarget target) {
    List<String> segments = target.segments();
    HttpResponse answer = Responses.empty(204);
    return segments.equals(List.of("*")) || segments.equals(List.of(""))
        ? answer
        : answer.addHeader(RawHeader.create("Allow", path(target).allow()));
  }

  private RouteTable.Path path(RequestTarget target) {
    return routes
        .find(target.segments())
        .orElseThrow(() -> new Rejection(noSuchRoute(target.segments())));
  }

  private static Route route(RouteTable.Path path, HttpRequest request, RequestTarget target) {
    Route route = path.methods().get(request.method());
    if (route == null) {
      throw new Rejection(
          Problem.of(
                  ProblemType.METHOD_NOT_ALLOWED,
                  "this route does not support %s; it supports %s%s"
                      .formatted(
                          request.method().value(), path.allow(), slashInKey(target.segments())))
              .with(RawHeader.create("Allow", path.allow())));
    }
    if (!route.parameters().containsAll(target.query().keySet())) {
      TreeSet<String> unknown = new TreeSet<>(target.query().keySet());
      unknown.removeAll(route.parameters());
      throw Rejection.invalid(
          "unknown query parameters %s; this route takes %s"
              .formatted(unknown, new TreeSet<>(route.parameters())));
    }
    return route;
  }

  private static Problem noSuchRoute(List<String> segments) {
    return Problem.of(
        ProblemType.NO_SUCH_ROUTE,
        "there is no route /" + String.join("/", segments) + slashInKey(segments));
  }

  /** Advice if the path may have a key with a slash; else empty. */
  private static String slashInKey(List<String> segments) {
    String first = segments.getFirst();
    return segments.size() > 2 && (first.equals("kv") || first.equals("get") || first.equals("set"))
        ? "; write a slash in a key as %2F"
        : "";
  }

  private static Problem problem(Throwable failure) {
    Throwable cause = Failures.causeOf(failure);
    if (cause instanceof Rejection rejection) {
      return rejection.problem();
    }
    LOG.error("a request failed with an internal error", cause);
    return Problem.of(
        ProblemType.INTERNAL, "an internal error; see the log of the node for details");
  }
}
