package dev.memdi.cli.migration;

import static dev.memdi.config.NodeSettings.Resp.CLUSTER_COMMANDS;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Turns {@code CLUSTER} off after the import of a single server. A program that finds a cluster may
 * look for its keys under other names. For the same reason, a cluster in use is never changed.
 */
record ClusterProbes(NodeClient node, String keyspace, boolean mayChange) {
  private static final String SET = "memdi set " + CLUSTER_COMMANDS;

  /**
   * Looks for a key before the import writes.
   *
   * @param isEmpty whether the import itself ensures that the keyspace has no keys of others
   */
  static ClusterProbes before(NodeClient node, String keyspace, boolean isEmpty) {
    return new ClusterProbes(node, keyspace, isUnused(node, it -> isEmpty && it.equals(keyspace)));
  }

  /** A keyspace that can't be read counts as used. */
  private static boolean isUnused(NodeClient node, Predicate<String> isSkipped) {
    try {
      for (var entry : node.get(Endpoint.KEYSPACES.with("?timeout=15s")).keyspaces()) {
        if (!isSkipped.test(entry.keyspace())) {
          RemoteKeyspace.find(node, entry.keyspace())
              .read((_, _, found, _) -> {
                if (KeyScope.ALL.has(found.key())) {
                  throw new ImportException("the cluster has a key"); // ends the copy
                }
              });
        }
      }
      return true;
    } catch (IOException | ImportException _) {
      return false;
    }
  }

  void afterImport(Consumer<String> out) {
    try {
      var settings = node.get(Endpoint.SETTINGS).settings();
      if (settings.stream().anyMatch(it -> it.key().equals(CLUSTER_COMMANDS))) {
        return; // an operator or an earlier import has decided
      } else if (mayChange && isUnused(node, keyspace::equals)) { // an import may last hours
        var change = Endpoint.CHANGE_SETTING.at(CLUSTER_COMMANDS);
        var _ = node.send(change.with(ClusterCommand.query(Map.of())), "off");
        out.accept(
            "memdi: note: turned CLUSTER off, as in the source. For cluster clients, run %s on"
                .formatted(SET));
        return;
      }
    } catch (IOException _) {
      // The keys are imported, and the operator can change the setting.
    }
    out.accept(
        "memdi: note: programs that probe for a cluster, such as JuiceFS, may miss the keys of a single Redis. Unless a client uses memdi as a cluster, run %s off before the clients switch"
            .formatted(SET));
  }
}
