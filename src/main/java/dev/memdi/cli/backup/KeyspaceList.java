package dev.memdi.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.Keyspace;
import dev.memdi.cli.admin.CreateKeyspaceCommand;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The keyspaces of a cluster, and how to create them again. */
public final class KeyspaceList {
  /** The fields of the list, with the parameters of the route that creates a keyspace. */
  private static final Map<String, String> OF_ALL =
      Map.of("mode", "mode", "durability", "durability", "ack", "ack", "read", "read");

  private static final Map<String, String> OF_LEADERLESS =
      Map.of("copies", "copies", "merge", "merge", "blind", "blind");

  private static final Map<String, String> OF_LEADERS =
      Map.of("shards", "shards", "onMajorityLoss", "on-majority-loss");

  private static final Map<String, String> OF_QUOTAS =
      Map.of("bytes", "bytes", "keys", "keys", "writesPerSecond", "writes-per-second");

  private KeyspaceList() {}

  /** Reads the answer of a node: the keyspaces by their first shards. */
  public static SortedMap<Integer, Part.Keyspace> read(String answer) throws IOException {
    SortedMap<Integer, Part.Keyspace> keyspaces = new TreeMap<>();
    for (JsonNode keyspace : ClusterCommand.parse(answer).path("keyspaces")) {
      String name = keyspace.path("keyspace").asText();
      keyspaces.put(
          keyspace.path("firstShard").asInt(),
          new Part.Keyspace(
              name,
              keyspace.path("shards").asInt(),
              name.equals(Keyspace.DEFAULT) ? new TreeMap<>() : settings(keyspace)));
    }
    if (keyspaces.isEmpty()) {
      throw new IOException("this is no answer of a memdi node: " + answer.strip());
    }
    return keyspaces;
  }

  private static SortedMap<String, String> settings(JsonNode keyspace) {
    SortedMap<String, String> settings = new TreeMap<>();
    take(keyspace, OF_ALL, settings);
    take(keyspace, isLeaderless(keyspace) ? OF_LEADERLESS : OF_LEADERS, settings);
    take(keyspace.path("quota"), OF_QUOTAS, settings);
    return settings;
  }

  private static boolean isLeaderless(JsonNode keyspace) {
    return keyspace.path("mode").asText().equals("leaderless");
  }

  private static void take(
      JsonNode json, Map<String, String> parameters, Map<String, String> settings) {
    parameters.forEach((field, parameter) ->
        Optional.of(json.path(field).asText())
            .filter(text -> !text.isEmpty())
            .ifPresent(text -> settings.put(parameter, text)));
  }

  /** Whether a write of a key is refused, or stands beside others, unless it replaces a context. */
  static boolean wantsContexts(Part.Keyspace keyspace) {
    return "siblings".equals(keyspace.settings().get("merge"))
        && !"replace".equals(keyspace.settings().get("blind"));
  }

  /** Creates a keyspace as it was at the backup, and waits until the node serves it. */
  static void create(NodeClient node, Part.Keyspace keyspace, Retry retry)
      throws IOException, InterruptedException {
    boolean[] ordered = {false};
    retry.run(() -> {
      if (node.keyspaces().values().stream().anyMatch(it -> it.name().equals(keyspace.name()))) {
        return;
      }
      if (!ordered[0]) {
        node.send(
            "PUT",
            "/cluster/keyspaces/%s%s"
                .formatted(
                    ClusterCommand.escape(keyspace.name()),
                    CreateKeyspaceCommand.query(keyspace.settings())));
        ordered[0] = true;
      }
      throw new IOException(
          "keyspace %s is created, but not served yet".formatted(keyspace.name()));
    });
  }
}
