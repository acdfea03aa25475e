package dev.memdi.edge.http.admin;

import dev.memdi.access.Need;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Serves the web console: its page, style and scripts, as they are in the jar. They need a user, so
 * that the browser asks for the name and the secret before the scripts send their first request.
 */
public final class ConsoleRoutes {
  private static final String FOLDER = "/dev/memdi/console/";
  private static final String PAGE = "console.html";

  private static final Map<String, ContentType> TYPES =
      Map.of(
          "html", ContentTypes.TEXT_HTML_UTF8,
          "css", ContentTypes.parse("text/css; charset=utf-8"),
          "js", ContentTypes.parse("text/javascript; charset=utf-8"),
          "svg", ContentTypes.parse("image/svg+xml"));

  /** Even if a key got into the page as markup, it could neither run nor load anything. */
  private static final String POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private ConsoleRoutes() {}

  public static List<Route> routes() {
    Set<String> none = Set.of();
    return List.of(
        new Route(HttpMethods.GET, "/", Need.USER, none, _ -> moved(307, "console")),
        new Route(HttpMethods.GET, "/console", Need.USER, none, context -> answer(context, PAGE)),
        new Route(HttpMethods.GET, "/console/{file}", Need.USER, none, ConsoleRoutes::file));
  }

  private static CompletionStage<HttpResponse> file(RequestContext context) {
    String name = context.path().text();
    return name.isEmpty() ? moved(308, "../console") : answer(context, name);
  }

  /** Relative, since a proxy may have put the node below a path. */
  private static CompletionStage<HttpResponse> moved(int status, String to) {
    return CompletableFuture.completedFuture(
        Responses.empty(status).addHeader(RawHeader.create("Location", to)));
  }

  private static CompletionStage<HttpResponse> answer(RequestContext context, String name) {
    return CompletableFuture.supplyAsync(() -> read(name), context.backend().executor());
  }

  private static Rejection noSuchFile(String name) {
    return new Rejection(ProblemType.NOT_FOUND, "the console has no file '%s'".formatted(name));
  }

  private static HttpResponse read(String name) {
    ContentType type = TYPES.get(name.substring(name.indexOf('.') + 1));
    if (type == null || !name.matches("[a-z]+\\.[a-z]+")) {
      throw noSuchFile(name);
    }
    try (InputStream file = ConsoleRoutes.class.getResourceAsStream(FOLDER + name)) {
      if (file == null) {
        throw noSuchFile(name);
      }
      return Responses.of(type, file.readAllBytes())
          .addHeader(RawHeader.create("Content-Security-Policy", POLICY));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
