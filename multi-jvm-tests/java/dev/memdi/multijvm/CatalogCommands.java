package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;

/** Sends operators' commands that change the catalog. Each is sent once, and must be accepted. */
final class CatalogCommands {
  /** The timeout that the command line uses for its commands. */
  private static final String TIMEOUT = "timeout=15s";

  private CatalogCommands() {}

  static void give(Node node, String method, String target, String body) {
    expect(202, node, method, target, body);
  }

  static void delete(Node node, String target) {
    give(node, "DELETE", target, "");
  }

  static void drain(Node node, Node drained) {
    give(node, "POST", "/cluster/nodes/" + drained + "/drain", "");
  }

  /**
   * Creates a keyspace, and checks that each living node serves it at the first attempt.
   *
   * @param settings as a query
   */
  static void create(Node node, String keyspace, String settings, List<Node> nodes) {
    give(node, "PUT", "/cluster/keyspaces/" + keyspace + "?" + settings, "");
    nodes.stream()
        .filter(Node::isAlive)
        .forEach(each -> expect(404, each, "GET", "/kv/missing?keyspace=" + keyspace, ""));
  }

  private static void expect(int status, Node node, String method, String target, String body) {
    String timed =
        target.contains("timeout=")
            ? target
            : target + (target.contains("?") ? "&" : "?") + TIMEOUT;
    try {
      HttpResponse<String> answer = node.send(method, timed, BodyPublishers.ofString(body));
      assertThat(answer.statusCode())
          .as("%s %s at %s: %s", method, target, node, answer.body())
          .isEqualTo(status);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
