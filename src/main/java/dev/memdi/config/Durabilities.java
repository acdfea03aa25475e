package dev.memdi.config;

import com.typesafe.config.Config;
import dev.memdi.api.Durability;

/**
 * Resolves {@code memdi.cluster.durability = auto}: a node that was given a place for its data uses
 * it, however that place was named.
 */
public final class Durabilities {
  static final String KEY = "memdi.cluster.durability";

  private Durabilities() {}

  /** The durability of keyspaces that don't set their own. */
  static Durability ofCluster(ConfigReader reader) {
    if (!reader.isAuto(KEY)) {
      return reader.choice(KEY, Durability.class);
    }
    boolean hasPlace =
        !reader.text("memdi.node.data").isBlank()
            || !reader.text("memdi.node.journal").equals(NodeSettings.Storage.EMBEDDED_JOURNAL);
    return hasPlace ? Durability.SYNC : Durability.MEMORY;
  }

  /** Whether a keyspace is in memory only because the node has no directory, and not by choice. */
  public static boolean isInMemoryByDefault(Config config, String keyspace) {
    Config whole = Settings.whole(config);
    Problems problems = new Problems(whole);
    ConfigReader reader = new ConfigReader(whole, problems);
    for (int i = 0; i < reader.sections(KeyspaceEntries.KEY); i++) {
      String at = KeyspaceEntries.KEY + "." + i + ".";
      if (reader.text(at + "name").equals(keyspace) && reader.has(at + "durability")) {
        return false;
      }
    }
    return reader.isAuto(KEY) && ofCluster(reader) == Durability.MEMORY;
  }
}
