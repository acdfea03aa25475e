package dev.memdi.cli.migration;

import static dev.memdi.config.NodeSettings.Resp.CLUSTER_COMMANDS;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.SettingsJson;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Turns {@code CLUSTER} off after the import of a single server. A program that finds a cluster may
 * look for its keys under other names. For the same reason, a cluster in use is never changed.
 */
record ClusterProbes(NodeClient node, boolean mayChange) {
  private static final String SET = "memdi set " + CLUSTER_COMMANDS;

  /**
   * Looks for a key before the import writes. A keyspace that can't be read counts as used.
   *
   * @param isEmpty whether the import itself ensures that the keyspace has no keys of others
   */
  static ClusterProbes before(NodeClient node, String keyspace, boolean isEmpty) {
    try {
      for (var entry : node.get(Endpoint.KEYSPACES.with("?timeout=15s")).keyspaces()) {
        if (!(isEmpty && entry.keyspace().equals(keyspace))) {
          RemoteKeyspace.find(node, entry.keyspace())
              .read((_, _, found, _) -> {
                if (KeyScope.ALL.has(found.key())) {
                  throw new ImportException("the cluster has a key"); // ends the copy
                }
              });
        }
      }
      return new ClusterProbes(node, true);
    } catch (IOException | ImportException _) {
      return new ClusterProbes(node, false);
    }
  }

  void afterImport(Consumer<String> out) {
    try {
      Optional<String> chosen =
          node.get(Endpoint.SETTINGS).settings().stream()
              .filter(it -> it.key().equals(CLUSTER_COMMANDS))
              .map(SettingsJson.Setting::value)
              .findFirst();
      if (chosen.isPresent()) {
        return; // an operator or an earlier import has decided
      } else if (mayChange) {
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
