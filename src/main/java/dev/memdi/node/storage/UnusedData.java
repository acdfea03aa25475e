package dev.memdi.node.storage;

import dev.memdi.admin.StoredData;
import dev.memdi.api.Finding;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.durable.Note;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs and stores of leaderless keyspaces that the configuration lacks or has in memory,
 * until an operator drops them. A note lists all configured leaderless keyspaces that have logs,
 * one per line, with their state.
 */
final class UnusedData implements StoredData.Source {
  private static final Logger LOG = LoggerFactory.getLogger(UnusedData.class);

  /** Works on the logs of all partitions of a keyspace. Both methods block. */
  interface Logs {
    void delete(String keyspace) throws IOException;

    /** Notes in the logs that they lack acknowledged writes. */
    void markStale(String keyspace) throws IOException;
  }

  private enum State {
    /** The logs have all that this node has acknowledged. The line has only the name. */
    WHOLE,
    /** The node has run the keyspace in memory since. */
    STALE,
    /** The deletion has begun, so what is left must never be read. */
    DROPPED
  }

  private final Note note;
  private final Logs logs;
  private final StorageCheck.UnusedStores stores;
  private final Map<String, LeaderlessKeyspace> configured = new TreeMap<>();
  private final Executor blocking;
  private final Set<String> dropping = ConcurrentHashMap.newKeySet();
  private volatile Map<String, State> noted;

  /**
   * Prepares the logs for this configuration. Call it before the partitions start. Blocks.
   *
   * @param blocking runs the deletions that operators request
   */
  UnusedData(
      Note note,
      Logs logs,
      StorageCheck.UnusedStores stores,
      List<LeaderlessKeyspace> keyspaces,
      Executor blocking)
      throws IOException {
    this.note = note;
    this.logs = logs;
    this.stores = stores;
    this.blocking = blocking;
    this.noted = parse(note.read());
    keyspaces.forEach(keyspace -> configured.put(keyspace.name(), keyspace));
    Map<String, State> next = new TreeMap<>(noted);
    for (LeaderlessKeyspace keyspace : keyspaces) {
      String name = keyspace.name();
      State state = next.get(name);
      if (keyspace.isOnDisk()) {
        if (state == State.DROPPED) {
          logs.delete(name);
          stores.delete(name);
        } else if (state == State.STALE) {
          logs.markStale(name);
        }
        next.put(name, State.WHOLE);
      } else if (state == State.WHOLE) {
        next.put(name, State.STALE);
      }
    }
    write(next);
  }

  /** Resumes the deletions that the end of an earlier process has interrupted. */
  void resumeDrops() {
    noted.forEach((name, state) -> {
      if (state == State.DROPPED) {
        dropUnused(name);
      }
    });
  }

  private static Map<String, State> parse(String text) throws IOException {
    Map<String, State> states = new TreeMap<>();
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", 2);
      try {
        states.put(
            words[0],
            words.length == 1 ? State.WHOLE : State.valueOf(words[1].toUpperCase(Locale.ROOT)));
      } catch (IllegalArgumentException e) {
        throw new IOException(
            "the list of leaderless keyspaces has an unreadable line: " + line, e);
      }
    }
    return states;
  }

  private void write(Map<String, State> next) throws IOException {
    if (!next.equals(noted)) {
      note.write(
          next.entrySet().stream()
              .map(each -> line(each.getKey(), each.getValue()))
              .collect(Collectors.joining("\n")));
      noted = next;
    }
  }

  private static String line(String name, State state) {
    return state == State.WHOLE ? name : name + " " + state.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public StoredData stored() {
    List<String> used = new ArrayList<>();
    List<String> unused = new ArrayList<>();
    for (String name : noted.keySet()) {
      LeaderlessKeyspace keyspace = configured.get(name);
      (keyspace != null && keyspace.isOnDisk() ? used : unused).add(name);
    }
    return new StoredData(used, unused);
  }

  /** The keyspaces in a note whose data these would leave unused. Changes nothing. */
  static List<String> unusedWith(Note note, List<LeaderlessKeyspace> keyspaces) throws IOException {
    Map<String, State> noted = parse(note.read());
    keyspaces.stream().filter(LeaderlessKeyspace::isOnDisk).forEach(k -> noted.remove(k.name()));
    return List.copyOf(noted.keySet());
  }

  /** The keyspaces in a note whose logs may be read. */
  static List<String> withLogs(Note note) throws IOException {
    Map<String, State> noted = parse(note.read());
    noted.values().removeIf(State.DROPPED::equals);
    return List.copyOf(noted.keySet());
  }

  /** A warning for each keyspace with unused data. */
  List<Finding> findings() {
    return stored().unused().stream()
        .map(name ->
            new Finding(
                Finding.Kind.UNUSED_DATA,
                ("keyspace %s has data on disk, but %s. Correct the configuration to use the data"
                        + " again, or delete it: memdi keyspace drop %s")
                    .formatted(
                        name,
                        configured.containsKey(name)
                            ? "is in memory now"
                            : "is no leaderless keyspace in memdi.keyspaces",
                        name)))
        .toList();
  }

  @Override
  public void dropUnused(String keyspace) {
    if (stored().unused().contains(keyspace) && dropping.add(keyspace)) {
      blocking.execute(() -> {
        try {
          drop(keyspace);
        } catch (IOException e) {
          LOG.error("can't delete the unused data of keyspace {}: {}", keyspace, e.getMessage());
        } finally {
          dropping.remove(keyspace);
        }
      });
    }
  }

  private synchronized void drop(String keyspace) throws IOException {
    Map<String, State> next = new TreeMap<>(noted);
    if (next.replace(keyspace, State.DROPPED) != null) {
      write(new TreeMap<>(next));
      logs.delete(keyspace);
      stores.delete(keyspace); // last, since a log whose store is missing counts as damaged
      next.remove(keyspace);
      write(next);
      LOG.info("keyspace {} was dropped: deleted its unused data", keyspace);
    }
  }
}
