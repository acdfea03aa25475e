package dev.memdi.node.storage;

import dev.memdi.api.EngineNames;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.DurableFile;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Notes in the data directory which engine has the stores of which keyspace. Thread-safe.
 *
 * <p>A keyspace has an <i>ID</i> here, with which the names of its stores begin. No other keyspace
 * ever gets it, and it has no capitals, since a disk may ignore case.
 */
public final class EngineNotes {
  private static final String CREATED = "created-";

  /** Not an ID: the plugins that have the logs of all stores. */
  private static final String PLUGINS = "plugins";

  private final NodeStorage storage;
  private final Map<String, String> noted;
  private Optional<DataDirectory> claimed;

  /**
   * @throws InvalidConfigException if the settings do not name the engines that have data
   */
  public EngineNotes(ActorSystem<?> system, Settings settings, StoredKeyspaces stored) {
    this.storage = new NodeStorage(system, settings);
    this.noted = new ConcurrentHashMap<>(read(settings));
    this.claimed = stored.claimed();
  }

  /** The ID of a keyspace in {@code memdi.keyspaces}. */
  public static String id(ClusterSettings cluster, String keyspace) {
    return cluster.keyspaces().named(keyspace).isEmpty()
        ? leaderlessId(keyspace)
        : shardsId(keyspace);
  }

  public static String leaderlessId(String keyspace) {
    return id("partition", keyspace);
  }

  public static String id(CreatedKeyspace created) {
    return CREATED + created.number();
  }

  static String shardsId(String keyspace) {
    return id("shard", keyspace);
  }

  private static String id(String kind, String name) {
    long capitals = 0;
    for (int i = 0; i < name.length(); i++) {
      capitals |= Character.isUpperCase(name.charAt(i)) ? 1L << i : 0;
    }
    return "%s%s-%s"
        .formatted(
            kind, capitals == 0 ? "" : Long.toHexString(capitals), name.toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the engines by the IDs of their keyspaces. It changes and locks nothing.
   *
   * @throws InvalidConfigException if the settings do not fit them
   */
  public static Map<String, String> read(Settings settings) {
    try {
      Map<String, String> noted = DataClaim.peek(settings, DataDirectory::engines).orElse(Map.of());
      check(settings, noted);
      return noted;
    } catch (InvalidConfigException e) {
      if (settings.storesOnDisk()) {
        throw e;
      }
      return Map.of(); // such a node starts whatever it finds
    }
  }

  /**
   * The engines of the keyspaces that the node knows at its start. Throws as {@link #read} does.
   */
  public static Set<String> needed(Settings settings) {
    Map<String, String> noted = read(settings);
    Map<String, String> engines = new TreeMap<>();
    if (settings.cluster().keyspaces().areOnDisk()) {
      DataClaim.peekKeyspaces(settings)
          .found()
          .inOrder()
          .forEach(created -> engines.put(id(created), created.engine()));
      noted.keySet().stream()
          .filter(id -> id.startsWith(CREATED))
          .forEach(id -> engines.put(id, noted.get(id)));
    }
    Set<String> needed = new TreeSet<>(engines.values());
    needed.addAll(settings.engines().ofKeyspaces().values());
    needed.remove(EngineNames.MEMORY);
    return settings.node().holdsData() ? needed : Set.of();
  }

  private static void check(Settings settings, Map<String, String> noted) {
    ClusterSettings cluster = settings.cluster();
    List<String> problems = new ArrayList<>();
    String plugins = noted.getOrDefault(PLUGINS, plugins(settings));
    if (cluster.areOnDisk() && !plugins.equals(plugins(settings))) {
      problems.add( // a replica that finds no log deletes its store
          ("memdi.node.journal: the logs of the storage engine's data in %s are in %s. Use these"
                  + " plugins again, or another data directory")
              .formatted(settings.node().storage().data(), plugins));
    }
    noted.entrySet().stream()
        .filter(note -> cluster.areOnDisk() && !note.getKey().equals(PLUGINS))
        .map(note -> folder(settings, note.getValue()))
        .distinct()
        .filter(Files::notExists) // each replica would count as damaged
        .map(
            "memdi.node.data: %s is missing. Put it back, or start with an empty data directory"
                ::formatted)
        .forEach(problems::add);
    var keyspaces = new ArrayList<>(cluster.keyspaces().inOrder());
    cluster.leaderless().forEach(keyspace -> keyspaces.add(keyspace.view()));
    for (var keyspace : keyspaces) {
      String name = keyspace.name();
      String wanted = settings.engines().of(name);
      String has = noted.getOrDefault(id(cluster, name), wanted);
      if (keyspace.isOnDisk() && !has.equals(wanted)) {
        problems.add(
            ("memdi.keyspaces: the data of keyspace %s is in the engine %s, but its engine is now"
                    + " %s. Set engine = %s again. To leave an engine, restore a backup")
                .formatted(name, has, wanted, has));
      }
    }
    if (!problems.isEmpty()) {
      throw new InvalidConfigException(problems);
    }
  }

  private static String plugins(Settings settings) {
    NodeSettings.Storage storage = settings.node().storage();
    return storage.journal() + " and " + storage.snapshotStore();
  }

  /** The engine that has stores of a keyspace. It never waits for the disk. */
  public Optional<String> of(String id) {
    return Optional.ofNullable(noted.get(id));
  }

  /** Creates the folder of an engine, if it is missing. */
  public synchronized Path folder(String engine) throws IOException {
    directory();
    Path folder = folder(storage.settings(), engine);
    DurableFile.createPrivateDirectory(folder);
    return folder;
  }

  private static Path folder(Settings settings, String engine) {
    return Path.of(settings.node().storage().data(), "engine-" + engine);
  }

  /** Call it before a keyspace's first store is created. The note is durable when it returns. */
  public synchronized void note(String id, String engine) throws IOException {
    if (!noted.containsKey(id)) {
      Map<String, String> more = Map.of(id, engine, PLUGINS, plugins(storage.settings()));
      directory().noteEngines(node(), all -> all.putAll(more));
      noted.putAll(more);
    }
  }

  /** Call it after all stores of a keyspace are deleted. */
  public synchronized void forget(String id) throws IOException {
    if (noted.containsKey(id)) {
      List<String> gone = noted.size() > 2 ? List.of(id) : List.of(id, PLUGINS);
      directory().noteEngines(node(), all -> all.keySet().removeAll(gone));
      noted.keySet().removeAll(gone);
    }
  }

  private String node() {
    return storage.settings().node().name();
  }

  /** With other plugins, only an engine needs the directory, and claims it. */
  private DataDirectory directory() throws IOException {
    if (claimed.isEmpty()) {
      if (storage.settings().node().storage().data().isBlank()) {
        throw new IOException("it needs a data directory: set memdi.node.data on node " + node());
      }
      DataDirectory directory = new DataDirectory(storage.disk());
      Optional<String> refusal =
          directory.claim(node(), storage.settings().cluster().keyspaces().layout());
      if (refusal.isPresent()) {
        throw new IOException(refusal.get());
      }
      claimed = Optional.of(directory);
    }
    return claimed.get();
  }
}
