package dev.memdi.edge.http;

import dev.memdi.access.HeaderAuthentication;
import dev.memdi.access.Origin;
import dev.memdi.edge.http.route.GuardedServices;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.server.HttpDispatcher;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/** A node's routes for a Pekko HTTP server that is not its own. */
public final class MountedRoutes {
  /** The escaped character that Pekko's parser puts in place of bytes that are not UTF-8. */
  private static final String REPLACED = "%EF%BF%BD";

  private final HttpDispatcher dispatcher;
  private final Function<Origin, HeaderAuthentication<GuardedServices>> callers;

  MountedRoutes(
      HttpDispatcher dispatcher, Function<Origin, HeaderAuthentication<GuardedServices>> callers) {
    this.dispatcher = dispatcher;
    this.callers = callers;
  }

  /** Answers each request by the part of its path that is not matched yet. */
  public Route route() {
    return Directives.extractUnmatchedPath(path ->
        path.startsWith("/") // a prefix also matches a part of a segment
            ? Directives.extractRequest(
                request -> Directives.completeWithFuture(answer(request, path)))
            : Directives.reject());
  }

  private CompletionStage<HttpResponse> answer(HttpRequest request, String path) {
    if (path.contains(REPLACED)) { // it would name another key
      String advice = "the path is not UTF-8: use /mget and /mset, or the node's own HTTP port";
      return CompletableFuture.completedStage(Rejection.invalid(advice).problem().response());
    }
    String query = request.getUri().rawQueryString().map(raw -> "?" + raw).orElse("");
    RawRequestURI target = RawRequestURI.create(path + query);
    Origin origin =
        request
            .getAttribute(AttributeKeys.remoteAddress)
            .flatMap(RemoteAddress::getAddress)
            .map(address -> new Origin("http", address.getHostAddress()))
            .orElse(Origin.of("http", null));
    return dispatcher.answer(
        request.removeHeader(target.name()).addHeader(target), callers.apply(origin));
  }
}
