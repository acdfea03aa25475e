package dev.memdi.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.recovery.backup.Part;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lists, counts and creates the keyspaces of a cluster, for backups and restores. */
public final class KeyspaceList {
  private KeyspaceList() {}

  /** Returns the cluster's keyspaces by their first shards. */
  public static SortedMap<Integer, Part.Keyspace> read(NodeClient node) throws IOException {
    return byFirstShard(entries(node));
  }

  public static List<KeyspacesJson.Entry> entries(NodeClient node) throws IOException {
    String answer = node.send(Endpoint.KEYSPACES.with("?timeout=15s"));
    var entries = ClusterCommand.parse(answer, KeyspacesJson.class).keyspaces();
    if (entries.isEmpty()) {
      throw new IOException("this is no answer of a memdi node: " + answer.strip());
    }
    return entries;
  }

  public static SortedMap<Integer, Part.Keyspace> byFirstShard(List<KeyspacesJson.Entry> entries) {
    SortedMap<Integer, Part.Keyspace> keyspaces = new TreeMap<>();
    for (KeyspacesJson.Entry entry : entries) {
      // Every cluster has the default keyspace, so a restore needs none of its settings.
      boolean isDefault = entry.keyspace().equals(Keyspace.DEFAULT);
      keyspaces.put(
          entry.firstShard(),
          new Part.Keyspace(
              entry.keyspace(), entry.shards(), isDefault ? new TreeMap<>() : settings(entry)));
    }
    return keyspaces;
  }

  static Optional<Integer> firstShard(Map<Integer, Part.Keyspace> all, String name) {
    return all.entrySet().stream()
        .filter(it -> it.getValue().name().equals(name))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns the parameters of the route that creates the keyspace. */
  public static SortedMap<String, String> settings(KeyspacesJson.Entry keyspace) {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put("mode", keyspace.mode());
    settings.put("durability", keyspace.durability());
    settings.put("engine", keyspace.engine());
    settings.put("eviction", keyspace.eviction());
    settings.put("redeliver", keyspace.redeliver());
    settings.put("ack", keyspace.ack());
    settings.put("read", keyspace.read());
    if (keyspace.isLeaderless()) {
      keyspace.copies().ifPresent(count -> settings.put("copies", count.toString()));
      settings.put("merge", keyspace.merge());
      settings.put("blind", keyspace.blind());
    } else {
      settings.put("shards", Integer.toString(keyspace.shards()));
      keyspace.grow().ifPresent(grows -> settings.put("grow", grows.toString()));
      settings.put("on-majority-loss", keyspace.onMajorityLoss());
    }
    keyspace.quota().ifPresent(quota -> settings.putAll(quota.parameters()));
    settings.values().removeIf(String::isEmpty);
    return settings;
  }

  /**
   * Returns a keyspace of a backup under another name. If the backup lacks its settings, as for
   * {@code default}, they are those that it has in the cluster.
   */
  static Part.Keyspace copyOf(NodeClient node, Part.Keyspace old, String name) throws IOException {
    SortedMap<String, String> settings = new TreeMap<>(old.settings());
    if (settings.isEmpty()) {
      node.get(Endpoint.KEYSPACES.with("?timeout=15s")).keyspaces().stream()
          .filter(it -> it.keyspace().equals(old.name()))
          .forEach(it -> settings.putAll(settings(it)));
      settings.replace("shards", Integer.toString(old.shards()));
    }
    return new Part.Keyspace(name, old.shards(), settings);
  }

  /**
   * Counts the keys of the keyspace with that first shard. Functions count, but scripts and search
   * indexes don't. Needs {@link NodeClient#useAllDatabases}.
   */
  public static long count(NodeClient node, String keyspace, int firstShard) throws IOException {
    Key recent = Database.key(Database.SCRIPTS, Bytes.utf8(ScriptCommand.RECENT_SCRIPTS));
    // Scripts come first, so that a script that is cached meanwhile can't hide a key.
    long scripts =
        firstShard >= Keyspaces.FIRST_LEADERLESS
            ? 0
            : count(node, keyspace, firstShard, recent.bytes())
                + count(node, keyspace, firstShard, ScriptCommand.LOADED.bytes())
                + count(node, keyspace, firstShard, StoredIndex.ALL_KEYS);
    return Math.max(0, count(node, keyspace, firstShard, Bytes.EMPTY) - scripts);
  }

  private static long count(NodeClient node, String keyspace, int firstShard, Bytes prefix)
      throws IOException {
    String read = firstShard < Keyspaces.FIRST_LEADERLESS ? "linearizable" : "local";
    String path = "/kv?count=true&timeout=15s&read=" + read + "&keyspace=" + keyspace + "&prefix=";
    String answer =
        node.send("GET", path + HexFormat.of().withPrefix("%").formatHex(prefix.array()));
    JsonNode count = ClusterCommand.parse(answer).path("count");
    if (!count.isNumber()) {
      throw new IOException(node.reached() + " does not answer like a memdi node: " + answer);
    }
    return count.asLong();
  }

  public static boolean evicts(Map<String, String> settings) {
    return !settings.getOrDefault("eviction", "noeviction").equals("noeviction");
  }

  /** Whether a write needs a causal context to replace the values of its key. */
  static boolean wantsContexts(Part.Keyspace keyspace) {
    return keyspace.keepsSiblings() && !"replace".equals(keyspace.settings().get("blind"));
  }

  /** Returns a keyspace with another engine, if it is on disk. */
  static Part.Keyspace withEngine(Part.Keyspace keyspace, String engine) {
    SortedMap<String, String> settings = new TreeMap<>(keyspace.settings());
    settings.remove("engine");
    if (!engine.equals(EngineNames.MEMORY) && !"memory".equals(settings.get("durability"))) {
      settings.put("engine", engine);
    }
    return new Part.Keyspace(keyspace.name(), keyspace.shards(), settings);
  }

  /** Creates a keyspace as it was at the backup, and waits until the node serves it. */
  public static void create(NodeClient node, Part.Keyspace keyspace, Retry retry)
      throws IOException, InterruptedException {
    boolean[] requested = {false};
    retry.run(() -> {
      if (read(node).values().stream().anyMatch(it -> it.name().equals(keyspace.name()))) {
        return;
      }
      if (!requested[0]) {
        var create = Endpoint.CREATE_KEYSPACE.at(ClusterCommand.escape(keyspace.name()));
        node.send(create.with(ClusterCommand.query(keyspace.settings())));
        requested[0] = true;
      }
      throw new IOException(
          "keyspace %s is created, but not served yet".formatted(keyspace.name()));
    });
  }
}
