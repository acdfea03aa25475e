package dev.memdi.durable;

import dev.memdi.api.KeyspaceLayout;
import dev.memdi.durable.disk.Disk;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that a data directory belongs to this node. A small file in it has the node's name and the
 * layout of its keyspaces. With another name, a node would find another node's data. With another
 * layout, it would look for keys in the wrong shards. Keyspaces may be appended.
 *
 * <p>The file also has the keyspaces that were created at run time, so that the node finds their
 * data again. Its format is 3 then, which earlier versions refuse. From the first store in a
 * storage engine on, it has the engines of the keyspaces, and the format 4. Once a keyspace has
 * other shards than its initial ones, the format is 5.
 */
public final class DataDirectory {
  /** A file of a node that has had a user file. */
  public static final String HAD_USERS = "had-users";

  private static final String FILE = "memdi.properties";
  private static final String NAME = "node";
  private static final String KEYSPACES = "keyspaces";
  private static final String FORMAT = "format";
  private static final String CREATED = "created-keyspaces";

  private static final String ENGINE = "engine.";

  /** The format with generations of shards. */
  private static final String CURRENT = "5";

  /** The format with storage engines. */
  private static final String WITH_ENGINES = "4";

  /** The format with keyspaces that were created at run time. */
  private static final String WITH_CREATED = "3";

  /** The format without. */
  private static final String CONFIGURED = "2";

  /** This format had a single keyspace, without its durability. */
  private static final String FIRST = "1";

  private static final String SHARDS = "shards";

  private final String place;
  private final Note file;

  public DataDirectory(Disk disk) {
    this.place = disk.place();
    this.file = Note.inFile(disk, FILE);
  }

  /** Whether a node has used that directory before. */
  public static boolean isClaimed(Path directory) {
    return Files.exists(directory.resolve(FILE));
  }

  /**
   * Claims the directory for a node if it has no owner yet.
   *
   * @return the reason why this node can't use it, if it can't
   */
  public synchronized Optional<String> claim(String node, KeyspaceLayout keyspaces)
      throws IOException {
    Optional<Properties> found = read();
    if (found.isEmpty()) {
      write(node, new Properties());
      return Optional.empty();
    }
    return check(found.get(), node, keyspaces);
  }

  /** Like {@link #claim}, but writes nothing. */
  public synchronized Optional<String> check(String node, KeyspaceLayout keyspaces)
      throws IOException {
    return read().flatMap(found -> check(found, node, keyspaces));
  }

  /**
   * Writes down the keyspaces of a claimed directory. Call it only once the node is in its cluster:
   * a list that the other nodes do not share must not stay.
   */
  public synchronized void note(String node, KeyspaceLayout keyspaces) throws IOException {
    Properties found = read().orElseGet(Properties::new);
    if (!keyspaces.toString().equals(found.setProperty(KEYSPACES, keyspaces.toString()))) {
      write(node, found);
    }
  }

  /** Whether a node has been in a cluster with this directory, so that it may hold data. */
  public synchronized boolean wasUsed() throws IOException {
    return read()
        .filter(found -> found.containsKey(KEYSPACES) || found.containsKey(SHARDS))
        .isPresent();
  }

  /**
   * The owner of a directory.
   *
   * @param keyspaces those with leaders in its configuration; empty before it was in a cluster
   */
  public record Owner(String node, Optional<KeyspaceLayout> keyspaces) {}

  /**
   * Empty if no node has claimed the directory.
   *
   * @throws IOException also if this version can't read the directory's format
   */
  public synchronized Optional<Owner> owner() throws IOException {
    Optional<Properties> found = read();
    Optional<String> refusal = found.flatMap(this::checkFormat);
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
    return found.map(
        file -> new Owner(file.getProperty(NAME, "?"), KeyspaceLayout.parse(layout(file))));
  }

  /** Format 1 has only the number of shards. */
  private static String layout(Properties file) {
    return file.getProperty(KEYSPACES, "default:%s:sync".formatted(file.getProperty(SHARDS, "?")));
  }

  /** The text that was last given to {@link #noteCreated}; empty if there is none. */
  public synchronized Optional<String> created() throws IOException {
    return read().map(found -> found.getProperty(CREATED));
  }

  /**
   * Writes down the keyspaces that were created at run time, in a claimed directory. The text is
   * durable when this returns.
   */
  public synchronized void noteCreated(String node, String created, boolean isResharded)
      throws IOException {
    Properties found = read().orElseGet(Properties::new);
    found.setProperty(CREATED, created);
    if (isResharded) {
      found.setProperty(FORMAT, CURRENT);
    }
    write(node, found);
  }

  /** The entries that {@link #noteEngines} has left. */
  public synchronized Map<String, String> engines() throws IOException {
    Properties found = read().orElseGet(Properties::new);
    Map<String, String> engines = new TreeMap<>();
    found.stringPropertyNames().stream()
        .filter(key -> key.startsWith(ENGINE))
        .forEach(key -> engines.put(key.substring(ENGINE.length()), found.getProperty(key)));
    return engines;
  }

  /** Changes the entries about storage engines, durably. The format is at least 4 from now on. */
  public synchronized void noteEngines(String node, Consumer<Map<String, String>> change)
      throws IOException {
    Map<String, String> engines = engines();
    Properties found = read().orElseGet(Properties::new);
    engines.keySet().forEach(key -> found.remove(ENGINE + key));
    change.accept(engines);
    engines.forEach((key, value) -> found.setProperty(ENGINE + key, value));
    if (!CURRENT.equals(found.getProperty(FORMAT))) {
      found.setProperty(FORMAT, WITH_ENGINES);
    }
    write(node, found);
  }

  private Optional<String> checkFormat(Properties found) {
    String format = found.getProperty(FORMAT, "?");
    return List.of(FIRST, CONFIGURED, WITH_CREATED, WITH_ENGINES, CURRENT).contains(format)
        ? Optional.empty()
        : Optional.of(
            "%s has format %s; this version reads formats up to %s"
                .formatted(place, format, CURRENT));
  }

  private Optional<String> check(Properties found, String node, KeyspaceLayout keyspaces) {
    Optional<String> unreadable = checkFormat(found);
    if (unreadable.isPresent()) {
      return unreadable;
    }
    String owner = found.getProperty(NAME, "?");
    if (!owner.equals(node)) {
      return Optional.of(
          "%s holds the data of node '%s', not of '%s'".formatted(place, owner, node));
    }
    if (FIRST.equals(found.getProperty(FORMAT))) {
      return checkShards(found.getProperty(SHARDS, "?"), keyspaces.parts().getFirst());
    }
    Optional<String> noted = Optional.ofNullable(found.getProperty(KEYSPACES));
    return noted.flatMap(text ->
        KeyspaceLayout.parse(text)
            .map(had -> keyspaces.breakWith(had, "in " + place, "in memdi.keyspaces"))
            .orElseGet(() ->
                Optional.of(
                    "%s has an unreadable list of keyspaces, '%s'".formatted(place, text))));
  }

  private Optional<String> checkShards(String had, KeyspaceLayout.Part keyspace) {
    return had.equals(Integer.toString(keyspace.shards()))
        ? Optional.empty()
        : Optional.of(
            "%s holds keys in %s shards, but keyspace %s has %d"
                .formatted(place, had, keyspace.name(), keyspace.shards()));
  }

  /**
   * Also empty if a power failure lost the content that an earlier version wrote, but not the file.
   */
  private Optional<Properties> read() throws IOException {
    String text = file.read().replace("\0", "");
    if (text.isBlank()) {
      return Optional.empty();
    }
    Properties found = new Properties();
    found.load(new StringReader(text));
    return Optional.of(found);
  }

  private void write(String node, Properties mine) throws IOException {
    if (!List.of(WITH_ENGINES, CURRENT).contains(mine.getProperty(FORMAT, ""))) {
      mine.setProperty(FORMAT, mine.containsKey(CREATED) ? WITH_CREATED : CONFIGURED);
    }
    mine.setProperty(NAME, node);
    mine.remove(SHARDS);
    StringWriter text = new StringWriter();
    mine.store(text, "Whose data this is.");
    file.write(text.toString());
  }
}
