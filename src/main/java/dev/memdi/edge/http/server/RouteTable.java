package dev.memdi.edge.http.server;

import dev.memdi.edge.http.route.PathVariables;
import dev.memdi.edge.http.route.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;

/**
 * Finds routes by their path. Every {@code GET} route serves {@code HEAD} too, and Pekko leaves out
 * the body.
 */
public final class RouteTable {
  private final List<Route> routes;
  private final Map<String, List<Path>> byFirstSegment = new HashMap<>();

  /** A path template, with a route for each method. */
  record Path(List<String> segments, Map<HttpMethod, Route> methods) {

    /** Whether {@code asked} has these segments; a variable matches any segment. */
    boolean matches(List<String> asked) {
      if (asked.size() != segments.size()) {
        return false;
      }
      for (int i = 0; i < segments.size(); i++) {
        if (!isVariable(segments.get(i)) && !segments.get(i).equals(asked.get(i))) {
          return false;
        }
      }
      return true;
    }

    /** The segments of {@code asked} that the variables match. */
    PathVariables variables(List<String> asked) {
      List<String> matched = new ArrayList<>();
      for (int i = 0; i < segments.size(); i++) {
        if (isVariable(segments.get(i))) {
          matched.add(asked.get(i));
        }
      }
      return new PathVariables(matched);
    }

    /** The value of the {@code Allow} header. */
    String allow() {
      TreeSet<String> names = new TreeSet<>();
      names.add(HttpMethods.OPTIONS.value());
      methods.keySet().forEach(method -> names.add(method.value()));
      return String.join(", ", names);
    }

    private static boolean isVariable(String segment) {
      return segment.startsWith("{");
    }
  }

  public RouteTable(List<Route> routes) {
    this.routes = List.copyOf(routes);
    Map<String, Path> paths = new LinkedHashMap<>();
    for (Route route : routes) {
      Path path =
          paths.computeIfAbsent(
              route.template(), template -> new Path(route.segments(), new HashMap<>()));
      if (path.methods.put(route.method(), route) != null) {
        throw new IllegalStateException("duplicate route: " + route);
      }
    }
    for (Path path : paths.values()) {
      Route get = path.methods.get(HttpMethods.GET);
      if (get != null) {
        path.methods.putIfAbsent(HttpMethods.HEAD, get.by(HttpMethods.HEAD));
      }
      byFirstSegment
          .computeIfAbsent(path.segments.getFirst(), first -> new ArrayList<>())
          .add(path);
    }
  }

  public List<Route> routes() {
    return routes;
  }

  Optional<Path> find(List<String> segments) {
    for (Path path : byFirstSegment.getOrDefault(segments.getFirst(), List.of())) {
      if (path.matches(segments)) {
        return Optional.of(path);
      }
    }
    return Optional.empty();
  }
}
