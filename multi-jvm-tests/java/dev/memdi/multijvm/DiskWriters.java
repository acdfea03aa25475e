package dev.memdi.multijvm;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Clients of leaderless keyspaces, one for each node and keyspace. They write new keys and delete
 * some of them with {@code ack=disk}, until they or their nodes end.
 */
final class DiskWriters {
  private final class Writer implements Runnable {
    private final Node node;
    private final String keyspace;
    private final String prefix;

    /** What was acknowledged, and whether the key exists then. */
    private final Map<String, Boolean> acknowledged = new ConcurrentHashMap<>();

    private Writer(Node node, String keyspace, String prefix) {
      this.node = node;
      this.keyspace = keyspace;
      this.prefix = prefix;
    }

    @Override
    public void run() {
      try {
        for (int i = 0; !ended; i++) {
          pace.pause();
          String key = prefix + node + "-" + i;
          boolean deletes = i % 3 == 0;
          if (send("POST", key + "/incr?ack=disk&")
              && (!deletes || send("DELETE", key + "?ack=disk&"))) {
            acknowledged.put(key, !deletes);
          }
        }
      } catch (IOException e) {
        // the node has ended
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private boolean send(String method, String what) throws IOException, InterruptedException {
      return node.send(method, "/kv/" + what + "keyspace=" + keyspace).statusCode() < 300;
    }
  }

  private final ClientThrottle pace = new ClientThrottle();
  private final List<Writer> writers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean ended;

  private DiskWriters() {}

  /**
   * @param prefix that of all keys
   */
  static DiskWriters start(List<Node> nodes, List<String> keyspaces, String prefix) {
    DiskWriters all = new DiskWriters();
    for (Node node : nodes) {
      for (String keyspace : keyspaces) {
        Writer writer = all.new Writer(node, keyspace, prefix);
        all.writers.add(writer);
        all.threads.add(Thread.ofVirtual().start(writer));
      }
    }
    return all;
  }

  /** Returns when each client has so many writes more. */
  void await(int more) {
    List<Integer> before = writers.stream().map(writer -> writer.acknowledged.size()).toList();
    for (int i = 0; i < writers.size(); i++) {
      Writer writer = writers.get(i);
      int enough = before.get(i) + more;
      Await.until(
          "writes in " + writer.keyspace + " at " + writer.node,
          () -> {
            pace.hurry();
            int written = writer.acknowledged.size();
            return Await.unless(written >= enough, written + " writes");
          });
    }
  }

  /** Lets the clients finish their current writes, and stops them. */
  void end() throws InterruptedException {
    ended = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /** What these nodes show otherwise than it was acknowledged. Each key is read at one of them. */
  List<String> wrongAt(List<Node> nodes) throws IOException, InterruptedException {
    List<String> wrong = new ArrayList<>();
    int next = 0;
    for (Writer writer : writers) {
      for (Map.Entry<String, Boolean> each : writer.acknowledged.entrySet()) {
        Node at = nodes.get(next++ % nodes.size());
        String url = "/kv/%s?read=one&keyspace=%s".formatted(each.getKey(), writer.keyspace);
        int expected = each.getValue() ? 200 : 404;
        int found = at.send("GET", url).statusCode();
        if (found != expected) {
          wrong.add("%s in %s is %d at %s".formatted(each.getKey(), writer.keyspace, found, at));
        }
      }
    }
    return wrong;
  }
}
