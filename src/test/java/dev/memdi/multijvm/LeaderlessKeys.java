package dev.memdi.multijvm;

import static java.util.stream.Collectors.toCollection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes the keys of a leaderless keyspace with {@code ack=one}, and knows what each node has to
 * show: what it has taken itself, and what all nodes had when they were last {@linkplain #merge
 * merged}.
 */
final class LeaderlessKeys {
  /**
   * A value, or an increment of a counter.
   *
   * @param knownTo the nodes that have it, or have replaced it
   * @param replacedAt those that have replaced or deleted it
   */
  private record Written(
      String key,
      String value,
      boolean counts,
      long revision,
      Set<Node> knownTo,
      Set<Node> replacedAt) {
    boolean isShownAt(Node node) {
      return knownTo.contains(node) && !replacedAt.contains(node);
    }
  }

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final HttpClient http;
  private final String keyspace;
  private final boolean showsSiblings;
  private final Set<String> keys = new TreeSet<>();
  private final List<Written> written = new ArrayList<>();

  /**
   * @param showsSiblings whether values that were written at once are all kept
   */
  LeaderlessKeys(HttpClient http, String keyspace, boolean showsSiblings) {
    this.http = http;
    this.keyspace = keyspace;
    this.showsSiblings = showsSiblings;
  }

  /** Writes without having read, so siblings stay beside the new value. */
  void put(Node node, String key, String value) throws IOException, InterruptedException {
    if (!showsSiblings) {
      markReplaced(node, key);
    }
    put(node, key, value, to(node, key, "?ack=one"));
  }

  /** Writes with the context of what {@code node} shows. */
  void change(Node node, String key, String value) throws IOException, InterruptedException {
    HttpRequest.Builder put = to(node, key, "?ack=one");
    if (showsSiblings) {
      put.header("Memdi-Context", header(send(to(node, key, "?read=one")), "Memdi-Context"));
    }
    markReplaced(node, key);
    put(node, key, value, put);
  }

  private void put(Node node, String key, String value, HttpRequest.Builder put)
      throws IOException, InterruptedException {
    HttpResponse<String> answer = done(put.PUT(BodyPublishers.ofString(value)));
    add(node, key, value, false, Long.parseLong(header(answer, "ETag").replace("\"", "")));
  }

  void delete(Node node, String key) throws IOException, InterruptedException {
    done(to(node, key, "?ack=one").DELETE());
    markReplaced(node, key);
  }

  void increment(Node node, String key, long by) throws IOException, InterruptedException {
    done(to(node, key, "/incr?ack=one&by=" + by).POST(BodyPublishers.noBody()));
    add(node, key, Long.toString(by), true, 0);
  }

  private void markReplaced(Node node, String key) {
    written.stream()
        .filter(each -> each.key().equals(key) && each.isShownAt(node))
        .forEach(each -> each.replacedAt().add(node));
  }

  private void add(Node node, String key, String value, boolean counts, long revision) {
    keys.add(key);
    Set<Node> knownTo = new HashSet<>(Set.of(node));
    written.add(new Written(key, value, counts, revision, knownTo, new HashSet<>()));
  }

  /** From now on, all these nodes have to show what any of them has. */
  void merge(List<Node> nodes) {
    written.removeIf(each -> !each.replacedAt().isEmpty());
    written.forEach(each -> each.knownTo().addAll(nodes));
  }

  /** What a node does not show as it has to; {@code read} is how many nodes it asks. */
  Optional<String> differences(Node node, String read) throws IOException, InterruptedException {
    List<String> found = new ArrayList<>();
    for (String key : keys) {
      Set<String> expected = expected(node, key);
      Set<String> shown = shown(node, key, read);
      if (!shown.equals(expected)) {
        found.add("%s/%s is %s, expected %s".formatted(keyspace, key, shown, expected));
      }
    }
    return Await.unless(
        found.isEmpty(), "%s, read=%s: %s".formatted(node, read, String.join("; ", found)));
  }

  private Set<String> expected(Node node, String key) {
    List<Written> shown =
        written.stream().filter(each -> each.key().equals(key) && each.isShownAt(node)).toList();
    if (shown.stream().anyMatch(Written::counts)) {
      long sum = shown.stream().mapToLong(each -> Long.parseLong(each.value())).sum();
      return Set.of(Long.toString(sum));
    }
    return shown.stream()
        .sorted(Comparator.comparingLong(Written::revision).reversed())
        .limit(showsSiblings ? shown.size() : 1)
        .map(Written::value)
        .collect(toCollection(TreeSet::new));
  }

  private Set<String> shown(Node node, String key, String read)
      throws IOException, InterruptedException {
    HttpResponse<String> answer = send(to(node, key, "?read=" + read));
    return switch (answer.statusCode()) {
      case 200 -> Set.of(answer.body());
      case 300 -> {
        JsonNode versions = JSON.readTree(answer.body()).path("versions");
        yield new TreeSet<>(versions.findValuesAsText("value"));
      }
      case 404 -> Set.of();
      default -> throw failed(answer);
    };
  }

  private HttpRequest.Builder to(Node node, String key, String rest) {
    URI target = node.url("/kv/" + key + rest + "&keyspace=" + keyspace);
    return HttpRequest.newBuilder(target).timeout(PATIENCE);
  }

  private HttpResponse<String> done(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    HttpResponse<String> answer = send(request);
    if (answer.statusCode() >= 300) {
      throw failed(answer);
    }
    return answer;
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static String header(HttpResponse<String> answer, String name) throws IOException {
    return answer.headers().firstValue(name).orElseThrow(() -> failed(answer));
  }

  private static IOException failed(HttpResponse<String> answer) {
    return new IOException("%s: %s".formatted(answer, answer.body()));
  }
}
