package dev.memdi.edge.http.route;

import dev.memdi.access.Need;
import dev.memdi.admin.json.Endpoint;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * A row of the {@code RouteTable}: method, path template, what its caller needs, query parameters
 * and handler. The template's variables are in braces, as in {@code /kv/{key}/incr}. Unknown
 * parameters are rejected, so that a typo never goes unnoticed.
 */
public record Route(
    HttpMethod method, String template, Need needs, Set<String> parameters, Answer answer) {
  public Route {
    parameters = Set.copyOf(parameters);
  }

  public Route(Endpoint<?> endpoint, Need needs, Set<String> parameters, Answer answer) {
    this(
        HttpMethods.lookup(endpoint.method()).orElseThrow(),
        endpoint.path(),
        needs,
        parameters,
        answer);
  }

  /** Answers a request. Problems are thrown as a {@link Rejection}, or fail the result with one. */
  public interface Answer {
    CompletionStage<HttpResponse> to(RequestContext context);
  }

  /** A route that reads keys. It takes {@code keyspace}, {@code read} and {@code timeout} too. */
  public static Route read(
      HttpMethod method, String template, Answer answer, String... parameters) {
    return new Route(method, template, Need.READ, forKeys(template, "read", parameters), answer);
  }

  /** A route that writes keys. It takes {@code keyspace}, {@code ack} and {@code timeout} too. */
  public static Route write(
      HttpMethod method, String template, Answer answer, String... parameters) {
    return new Route(method, template, Need.WRITE, forKeys(template, "ack", parameters), answer);
  }

  private static Set<String> forKeys(String template, String mode, String[] others) {
    Stream<String> name = template.startsWith("/kv/{key}") ? Stream.of("name") : Stream.empty();
    return Stream.of(Stream.of("keyspace", mode, "timeout"), name, Stream.of(others))
        .flatMap(some -> some)
        .collect(Collectors.toSet());
  }

  /**
   * The permission that it needs while the node waits for the cluster's users. Nodes may find each
   * other through its registry, and only then can they read the users.
   */
  public Need needsAtStart() {
    return template.equals("/registry") ? Need.STATUS : needs;
  }

  /** A copy of this route that takes {@code database} too. Its answer must honor that. */
  public Route inAnyDatabase() {
    Set<String> all = new HashSet<>(parameters);
    all.add("database");
    return new Route(method, template, needs, all, answer);
  }

  /** A copy of this route that needs another permission. */
  public Route needing(Need other) {
    return new Route(method, template, other, parameters, answer);
  }

  /** A copy of this route for another method. */
  public Route by(HttpMethod other) {
    return new Route(other, template, needs, parameters, answer);
  }

  /** The template's segments; a variable is in braces. */
  public List<String> segments() {
    return List.of(template.substring(1).split("/", -1));
  }
}
