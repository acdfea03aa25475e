package dev.memdi.cluster;

import dev.memdi.api.KeyspaceLayout;
import java.util.Optional;

/**
 * Rejects a node that wants to join a cluster with other keyspaces, because the same number would
 * mean different shards. A list that only continues the other one is accepted, so that a keyspace
 * can be added by a rolling restart.
 */
public final class KeyspacesCheck extends JoinCheck {
  /** The configuration key of a node's {@link KeyspaceLayout} as text. */
  public static final String KEY = "memdi-keyspaces";

  public KeyspacesCheck() {
    super(KEY);
  }

  @Override
  Optional<String> difference(String there, String here) {
    return KeyspaceLayout.parse(there)
        .flatMap(other ->
            KeyspaceLayout.parse(here).flatMap(own -> own.conflict(other, "there", "here")))
        .map(why -> "memdi.keyspaces: " + why);
  }

  @Override
  String advice(String cluster, String own) {
    String data =
        KeyspaceLayout.parse(cluster)
            .flatMap(other -> KeyspaceLayout.parse(own).flatMap(it -> it.durabilityToMatch(other)))
            .map(setting -> setting + ".\n  ")
            .orElse("");
    return ("its keyspaces are different (name:shards:durability).\n"
            + "  the cluster: %s\n"
            + "  this node:   %s\n"
            + "  %sGive this node the --config of the other nodes, with the same memdi.keyspaces,"
            + " memdi.cluster.shards and memdi.cluster.durability%s")
        .formatted(
            cluster,
            own,
            data,
            cluster.contains(":8:") && own.contains(":1:")
                ? ". If a keyspace began with shards = auto, a new node needs that too. To end its growth, run memdi keyspace reshard NAME --shards 1"
                : "");
  }
}
