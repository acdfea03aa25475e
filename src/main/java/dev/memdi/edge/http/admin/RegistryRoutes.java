package dev.memdi.edge.http.admin;

import dev.memdi.access.Need;
import dev.memdi.admin.json.RegistryJson;
import dev.memdi.cluster.discovery.NodeRegistry;
import dev.memdi.config.Address;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes through which nodes report themselves and find each other. */
public final class RegistryRoutes {
  private static final int MAX_NAME = 255;
  private static final int MAX_BODY = 4096;

  private RegistryRoutes() {}

  /** The routes that every node serves. */
  public static List<Route> routes() {
    return at("/registry");
  }

  /** The routes of a registry without a node. */
  public static List<Route> standaloneRoutes() {
    return at("/");
  }

  private static List<Route> at(String path) {
    return List.of(
        new Route(HttpMethods.POST, path, Need.OPERATE, Set.of(), RegistryRoutes::report),
        new Route(HttpMethods.GET, path, Need.STATUS, Set.of(), RegistryRoutes::list));
  }

  private static CompletionStage<HttpResponse> report(RequestContext context) {
    return context
        .body()
        .read("the report", MAX_BODY)
        .thenApply(body -> {
          NodeRegistry.Entry entry =
              entry(
                  Json.read(body, context.body().decodeBudget(), context.limits()),
                  context.node().caller().origin().address());
          if (!context.backend().registry().report(entry, now())) {
            throw new Rejection(ProblemType.BUSY, "too many nodes have reported");
          }
          return nodes(context.backend().registry().listFor(entry, now()));
        });
  }

  private static NodeRegistry.Entry entry(JsonFields fields, String client) {
    String name = fields.text("name");
    String host = fields.optionalText("host").orElse(client);
    long port = fields.integer("port");
    Optional<String> cluster = fields.optionalText("cluster");
    String clusterName = fields.optionalText("clusterName").orElse("");
    fields.end();
    if (name.isEmpty() || name.length() > MAX_NAME) {
      throw fields.wrong("name", "must have 1 to " + MAX_NAME + " characters");
    }
    if (cluster.filter(given -> given.length() > MAX_NAME).isPresent()) {
      throw fields.wrong("cluster", "has more than " + MAX_NAME + " characters");
    }
    if (clusterName.length() > MAX_NAME) {
      throw fields.wrong("clusterName", "has more than " + MAX_NAME + " characters");
    }
    String written = host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    Address address =
        Address.parse(written + ":" + port)
            .filter(given -> host.length() <= MAX_NAME)
            .orElseThrow(() ->
                Rejection.invalid(
                    "'%s:%d' is not the address of a node: give its host and its port"
                        .formatted(host, port)));
    return new NodeRegistry.Entry(name, address, cluster, clusterName);
  }

  private static CompletionStage<HttpResponse> list(RequestContext context) {
    return CompletableFuture.completedFuture(nodes(context.backend().registry().list(now())));
  }

  private static HttpResponse nodes(List<NodeRegistry.Entry> nodes) {
    return Responses.json(200, new RegistryJson(nodes.stream().map(RegistryRoutes::json).toList()));
  }

  private static RegistryJson.Node json(NodeRegistry.Entry node) {
    Address address = node.address();
    return new RegistryJson.Node(
        node.name(), address.host(), address.port(), node.cluster(), node.clusterName());
  }

  private static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }
}
