package dev.memdi.node.storage;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.config.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets {@code shards = 1} replace {@code shards = auto}. Such a keyspace has reserved eight shard
 * numbers that it has never used. They stay reserved, since later keyspaces are numbered behind
 * them.
 */
public final class UnusedInitialShards {
  private static final String KEYSPACES = "memdi.keyspaces";

  private UnusedInitialShards() {}

  /** Returns the configuration with the initial shards that the data directory has noted. */
  public static Config keep(Config whole) {
    Settings settings = Settings.from(whole);
    List<Keyspace> configured = settings.cluster().keyspaces().inOrder();
    if (configured.stream().noneMatch(keyspace -> keyspace.shards() == 1)) {
      return whole;
    }
    Map<String, Integer> noted = reserved(DataClaim.peekKeyspaces(settings), configured);
    if (noted.isEmpty()) {
      return whole;
    }
    List<ConfigObject> entries =
        whole.getObjectList(KEYSPACES).stream()
            .map(entry -> {
              Integer shards = noted.get(entry.toConfig().getString("name"));
              return shards == null
                  ? entry
                  : entry.withValue("shards", ConfigValueFactory.fromAnyRef(shards));
            })
            .toList();
    return whole.withValue(KEYSPACES, ConfigValueFactory.fromIterable(entries));
  }

  private static Map<String, Integer> reserved(StoredKeyspaces stored, List<Keyspace> configured) {
    Map<String, Integer> reserved = new HashMap<>();
    int first = 0;
    for (KeyspaceLayout.Part part : stored.layout().map(KeyspaceLayout::parts).orElse(List.of())) {
      KeyspaceShards shards = stored.found().generations().get(first);
      if (shards != null
          && shards.serving().first() != first
          && configured.stream()
              .anyMatch(it -> it.name().equals(part.name()) && it.shards() == 1)) {
        reserved.put(part.name(), part.shards());
      }
      first += part.shards();
    }
    return reserved;
  }
}
