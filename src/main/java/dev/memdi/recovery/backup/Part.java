package dev.memdi.recovery.backup;

import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The contents of one record in a backup. */
public sealed interface Part {
  /**
   * The first record.
   *
   * @param keyspaces the keyspaces in the backup, in the order of their shards
   * @param madeAtMillis when the backup was started, by the clock of the copied node, in
   *     milliseconds since 1970
   * @param setup the cluster's settings, quotas and users, as a {@code SetupJson}; or empty
   */
  record Header(List<Keyspace> keyspaces, long madeAtMillis, String setup) implements Part {
    public Header(List<Keyspace> keyspaces, long madeAtMillis) {
      this(keyspaces, madeAtMillis, "");
    }

    public Header {
      keyspaces = List.copyOf(keyspaces);
    }

    public List<String> names() {
      return keyspaces.stream().map(Keyspace::name).toList();
    }

    /** Whether the settings of the cluster or of any keyspace are known. */
    boolean hasSettings() {
      return !setup.isEmpty()
          || keyspaces.stream().anyMatch(keyspace -> !keyspace.settings().isEmpty());
    }

    /** The total number of shards. */
    public int shards() {
      return keyspaces.stream().mapToInt(Keyspace::shards).sum();
    }

    /** The name of the keyspace that a shard belongs to. */
    public String keyspaceOf(int shard) {
      int end = 0;
      for (Keyspace keyspace : keyspaces) {
        end += keyspace.shards();
        if (shard < end) {
          return keyspace.name();
        }
      }
      throw new IllegalArgumentException("no shard " + shard + " in " + keyspaces);
    }
  }

  /**
   * A keyspace of a backup.
   *
   * @param shards the number of its shards
   * @param settings the parameters to create it with; empty if they are not known
   */
  record Keyspace(String name, int shards, SortedMap<String, String> settings) {
    public Keyspace {
      settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    public boolean isLeaderless() {
      return "leaderless".equals(settings.get("mode"));
    }

    public boolean keepsSiblings() {
      return "siblings".equals(settings.get("merge"));
    }
  }

  /** Starts a shard. The pages that follow have its keys at the given revision. */
  record Shard(int number, long revision, long madeAtMillis) implements Part {}

  /** The keys of one page, as {@link CopyStream.Page} has them. */
  record Page(List<Result.Entry> entries, boolean collections) implements Part {
    public Page {
      entries = List.copyOf(entries);
    }

    /** Whether it has TTLs of fields, or a collection that is no hash or set. */
    private boolean needsCommands() {
      return collections
          && entries.stream().anyMatch(entry -> CollectionPart.of(entry.value()).needsCommands());
    }

    /** Whether a leaderless keyspace can't hold it. That has only database 0, and no scripts. */
    public boolean needsLeaders() {
      return needsCommands() || entries.stream().anyMatch(entry -> Database.of(entry.key()) != 0);
    }

    /** The page without the other keys. It may be empty. */
    public Page only(Predicate<Key> kept) {
      return new Page(entries.stream().filter(it -> kept.test(it.key())).toList(), collections);
    }

    /** The number of keys that begin in this page. */
    public long keys() {
      return new CopyStream.Page(entries, collections).keys();
    }
  }

  record ShardEnd(long keys) implements Part {}

  record End(long keys) implements Part {}
}
