package dev.memdi.cli.client;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.ReshardingsJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives a keyspace the shards that its nodes need before it is filled, while a copy is cheap. */
public final class KeyspaceGrowth {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** The caller goes on if the resharding has been waiting for this many polls. */
  private static final int MAX_WAITING_POLLS = 40;

  private KeyspaceGrowth() {}

  /** Leaves a keyspace alone if its growth is off or postponed. */
  public static void await(NodeClient node, String keyspace, Consumer<String> progress)
      throws IOException, InterruptedException {
    try {
      Optional<ReshardingsJson.Entry> before = status(node, keyspace);
      if (before.isEmpty() || !before.get().auto()) {
        return;
      } else if (before.get().isIdle() && before.get().obstacle().isEmpty()) {
        node.send(
            Endpoint.RESHARD.at(ClusterCommand.escape(keyspace)).with("?timeout=15s&shards=auto"));
      }
      follow(node, keyspace, progress);
    } catch (NodeClient.RefusedException _) {
      // the user may lack the permission: the keyspace grows afterwards
    }
  }

  private static void follow(NodeClient node, String keyspace, Consumer<String> progress)
      throws IOException, InterruptedException {
    String printed = "";
    int waiting = 0;
    for (var now = status(node, keyspace);
        now.isPresent() && !now.get().isIdle();
        now = status(node, keyspace)) {
      ReshardingsJson.Entry entry = now.get();
      waiting += entry.phase().equals("waiting") ? 1 : 0;
      if (waiting > MAX_WAITING_POLLS) {
        progress.accept(
            "memdi: warning: the keys may not spread over all nodes: " + entry.summary());
        return;
      } else if (!entry.summary().equals(printed)) {
        printed = entry.summary();
        progress.accept(printed);
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static Optional<ReshardingsJson.Entry> status(NodeClient node, String keyspace)
      throws IOException {
    return node.get(Endpoint.RESHARDINGS).named(keyspace);
  }
}
