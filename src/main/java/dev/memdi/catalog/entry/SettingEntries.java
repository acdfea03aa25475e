package dev.memdi.catalog.entry;

import dev.memdi.api.ClusterSetting;
import dev.memdi.api.Key;
import dev.memdi.config.UserFeed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of the cluster in the catalog, and the values that nodes use instead.
 *
 * <pre>
 *   setting/memdi.requests.timeout   value=9s
 *   own-settings/n2                  memdi.requests.timeout=7s
 * </pre>
 */
public final class SettingEntries {
  public static final String SETTING = "setting/";

  /** In the entry of a node: the digests of its file of users. */
  private static final String FILE_OF_USERS = "users-digest";

  private static final String RESALTED_FILE = "users-resalted-digest";

  private static final String OF_NODE = "own-settings/";
  private static final String VALUE = "value";

  private SettingEntries() {}

  public static Key keyOf(String setting) {
    return Key.utf8(SETTING + setting);
  }

  public static CatalogEntry entry(String value) {
    return CatalogEntry.EMPTY.with(VALUE, value);
  }

  public static Key keyOfNode(String name) {
    return Key.utf8(OF_NODE + name);
  }

  /** The settings of the cluster, by their full names. */
  public static SortedMap<String, String> values(ClusterCatalog catalog) {
    SortedMap<String, String> values = new TreeMap<>();
    catalog.named(SETTING).forEach((name, entry) -> values.put(name, entry.field(VALUE)));
    return values;
  }

  public static List<ClusterSetting> list(ClusterCatalog catalog) {
    List<ClusterSetting> settings = new ArrayList<>();
    for (Map.Entry<String, String> setting : values(catalog).entrySet()) {
      SortedMap<String, String> differing = new TreeMap<>();
      catalog
          .named(OF_NODE)
          .forEach((node, entry) -> {
            String own = entry.fields().getOrDefault(setting.getKey(), setting.getValue());
            if (!own.equals(setting.getValue()) && !catalog.isGone(node)) {
              differing.put(node, own);
            }
          });
      settings.add(new ClusterSetting(setting.getKey(), setting.getValue(), differing));
    }
    return settings;
  }

  /** The fields in the entry of a node that describe its file of users. */
  public static Map<String, String> fieldsOf(UserFeed.Digests digests) {
    Map<String, String> fields = new TreeMap<>();
    fields.put(FILE_OF_USERS, digests.exact());
    fields.put(RESALTED_FILE, digests.resalted());
    fields.values().removeIf(String::isEmpty);
    return fields;
  }

  /** The nodes with a file of users. Those with equal files are in one list. */
  public static Collection<List<String>> byFileOfUsers(ClusterCatalog catalog) {
    Map<String, String> exact = new TreeMap<>(); // by node
    Map<String, String> resalted = new TreeMap<>(); // by exact digest, so copies of a file share it
    catalog
        .named(OF_NODE)
        .forEach((node, entry) -> {
          if (!entry.field(FILE_OF_USERS).isEmpty() && NodeEntries.isIn(catalog.node(node))) {
            exact.put(node, entry.field(FILE_OF_USERS));
            if (!entry.field(RESALTED_FILE).isEmpty()) {
              resalted.put(entry.field(FILE_OF_USERS), entry.field(RESALTED_FILE));
            }
          }
        });
    Map<String, List<String>> groups = new LinkedHashMap<>();
    exact.forEach((node, digest) ->
        groups
            .computeIfAbsent(resalted.getOrDefault(digest, digest), _ -> new ArrayList<>())
            .add(node));
    return groups.values();
  }
}
