package dev.memdi.multijvm;

import dev.memdi.testing.Await;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An operator's orders that change the catalog. A ready node says nothing of the catalog's leader,
 * so an order may time out. Each is repeated until the cluster has taken it.
 */
final class Orders {
  private Orders() {}

  /** Gives an order that may be given twice. */
  static void give(Node node, String method, String target, String body) {
    Await.until(
        "%s %s at %s".formatted(method, target, node),
        () -> {
          HttpResponse<String> answer = node.send(method, target, BodyPublishers.ofString(body));
          return Await.unless(answer.statusCode() == 202, answer.body());
        });
  }

  /** Deletes something. If it is not found, only an attempt that timed out may have done that. */
  static void delete(Node node, String target) {
    AtomicBoolean timedOut = new AtomicBoolean();
    Await.until(
        "DELETE %s at %s".formatted(target, node),
        () -> {
          HttpResponse<String> answer = node.send("DELETE", target);
          int status = answer.statusCode();
          if (status >= 500) {
            timedOut.set(true);
          }
          return Await.unless(status == 202 || (status == 404 && timedOut.get()), answer.body());
        });
  }

  static void drain(Node node, Node drained) {
    give(node, "POST", "/cluster/nodes/" + drained + "/drain", "");
  }

  /**
   * Creates a keyspace, and returns when it answers at each living node. The order itself waits
   * only some seconds for that.
   *
   * @param settings as a query
   */
  static void create(Node node, String keyspace, String settings, List<Node> nodes) {
    String target = "/cluster/keyspaces/%s?timeout=10s&%s".formatted(keyspace, settings);
    String created = "\\{\"message\":\"keyspace %s (is created.*|exists already)\"}\n";
    Await.until(
        "keyspace %s at %s".formatted(keyspace, node),
        () -> {
          String answer = node.send("PUT", target).body();
          return Await.unless(answer.matches(created.formatted(keyspace)), answer);
        });
    nodes.stream().filter(Node::isAlive).forEach(each -> awaitKeyspace(each, keyspace));
  }

  private static void awaitKeyspace(Node node, String keyspace) {
    Await.until(
        "a read of %s at %s".formatted(keyspace, node),
        () -> {
          HttpResponse<String> answer = node.send("GET", "/kv/missing?keyspace=" + keyspace);
          return Await.unless(answer.statusCode() == 404, answer.body());
        });
  }
}
