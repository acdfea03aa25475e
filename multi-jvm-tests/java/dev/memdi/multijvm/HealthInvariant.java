package dev.memdi.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a write and a read succeed wherever a node's health reports that keys are served.
 *
 * <p>Health describes one moment, and a leader may change right after it. So only a lasting
 * contradiction is a violation: the requests must succeed, or the health must report that they
 * fail.
 */
final class HealthInvariant {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Hash tags. With up to four shards, each shard has one of them. */
  private static final List<String> TAGS = List.of("a", "b", "c", "d");

  private HealthInvariant() {}

  /** Checks all keyspaces, if the node reports that all is well. Leaves no key behind. */
  static void checkIfWell(Node node) {
    check(node, false);
  }

  /** Checks all keyspaces that the node does not report as affected by a problem. */
  static void checkWhatIsServed(Node node) {
    check(node, true);
  }

  private static void check(Node node, boolean alsoIfUnwell) {
    Await.until(
        "requests to succeed as the health of " + node + " promises",
        () -> {
          HttpResponse<String> answer;
          try {
            answer = node.send("GET", "/cluster/health");
          } catch (IOException e) {
            return Await.unless(!alsoIfUnwell, e.toString()); // a silent node promises nothing
          }
          if (answer.statusCode() != 200) { // it needs a user, or is of the first release
            return Await.unless(!alsoIfUnwell, answer.body());
          }
          JsonNode health = JSON.readTree(answer.body());
          return alsoIfUnwell || health.path("well").asBoolean()
              ? failure(node, health).map(why -> why + ", but: " + answer.body())
              : Optional.empty();
        });
  }

  private static Optional<String> failure(Node node, JsonNode health)
      throws IOException, InterruptedException {
    List<String> affected =
        health.path("affectedKeyspaces").valueStream().map(JsonNode::asText).toList();
    JsonNode all = JSON.readTree(node.send("GET", "/cluster/keyspaces").body());
    for (String keyspace : all.findValuesAsText("keyspace")) {
      Optional<String> failure =
          affected.contains(keyspace) ? Optional.empty() : failure(node, keyspace);
      if (failure.isPresent()) {
        return failure;
      }
    }
    return Optional.empty();
  }

  /** A keyspace may reject such a request by its settings. That is no failure of the cluster. */
  private static Optional<String> failure(Node node, String keyspace)
      throws IOException, InterruptedException {
    for (String tag : TAGS) {
      String target = "/kv/well%7B" + tag + "%7D?keyspace=" + keyspace;
      for (String method : List.of("PUT", "GET", "DELETE")) {
        HttpResponse<String> answer =
            node.send(
                method,
                target,
                method.equals("PUT") ? BodyPublishers.ofString("v") : BodyPublishers.noBody());
        if (answer.statusCode() >= 500) {
          return Optional.of("%s %s: %s".formatted(method, target, answer.body()));
        }
      }
    }
    return Optional.empty();
  }
}
