package dev.memdi.api.feature;

import dev.memdi.api.ClusterView;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Refusal;
import java.util.List;

/**
 * Something that nodes of earlier releases lack, with the lowest feature level that has it. Each
 * node publishes its level. A feature that changes logs or messages is used once all nodes have it.
 *
 * <p>Feature levels are stored and sent, so that of a released feature never changes. All features
 * of the next release share {@link ClusterView.Node#LATEST}.
 */
public enum Feature {
  STRINGS(0, "strings"),
  COLLECTIONS(1, "hashes and sets"),
  USAGE_REPORTS(1, "reports of memory and disk use"),
  CREATES_LEADERLESS(2, "leaderless keyspaces that are created at run time"),
  FINDINGS(3, "reports of findings"),
  UNCHANGED_SINCE(3, "checks that keys are unchanged", Mode.LEADER),
  EXACT_EXPIRY(3, "expiry at a given time", Mode.LEADER),
  UNUSED_DATA(3, "keeping unused data until an operator drops it"),
  SKIPS(3, "raising revisions"),
  ENCRYPTED_DECISIONS(3, "encrypted decisions of leaderless keyspaces"),
  HANDSHAKES(3, "checks of data directories"),
  WITHOUT_DATA(3, "nodes without data"),
  FULL_DISKS(3, "refusing writes for a full disk"),
  ENGINES(4, "storage engines"),
  COMMANDS(5, "all of Redis' types and databases", Mode.COMMANDS),
  TRANSACTIONS(6, "scripts, and transactions over several shards", Mode.LEADER),
  DUMPS(6, "DUMP and RESTORE", Mode.COMMANDS),
  EVICTION(6, "eviction"),
  FOLLOWER_COMMITS(7, "commits by followers"),
  SET_RUNS(7, "runs of plain sets", Mode.LEADER),
  WHOLE_TRANSACTIONS(8, "undoing a transaction that meets a limit"),
  CLUSTER_SEALS(8, "sessions that name their cluster"),
  CONNECTION_TIMES(8, "settings for idle connections and TCP keepalive"),
  SCRIPT_REPORTS(8, "audit reports of scripts"),
  RELAYS(8, "messages through a third node"),
  PRIMARY(8, "a primary"),
  SHARED_CLIENTS(8, "clients, cursors and subscriptions that all nodes know"),
  CATALOG_PARAMETERS(8, "the parameters of CONFIG SET in the catalog"),
  CATALOG_USERS(8, "users in the catalog"),
  ORDERED_PIPELINES(8, "pipelines that take effect in order", Mode.LEADER),
  ATOMIC_FLUSHES(8, "atomic flushes", Mode.LEADER),
  REDELIVERY(8, "returning popped elements that nobody received", Mode.LEADER),
  FREEZES(8, "freezing keyspaces and pausing clients", Mode.LEADER),
  LARGE_DATA(8, "large values, messages and commands"),
  ARCHIVES(8, "continuous backups"),
  PARTITION_ZONES(8, "zones for leaderless keyspaces"),
  REDIS_8(8, "the commands of Redis 8", Mode.COMMANDS),
  OPERATOR_PARAMETERS(9, "client-output-buffer-limit and stop-writes-on-bgsave-error"),
  CLUSTER_COMMANDS_SETTING(9, "the setting that turns CLUSTER off"),
  DOCUMENTS(9, "JSON documents and Bloom filters", Mode.COMMANDS),
  LAST_ENTRY_READS(9, "XREAD with the ID +", Mode.COMMANDS),
  SCRIPT_TRACES(9, "reports of the commands and changes of scripts", Mode.LEADER),
  NEW_KEY_EVENTS(9, "notifications of new keys", Mode.LEADER),
  KILL_BY_AGE(9, "CLIENT KILL MAXAGE"),
  RESHARDING(9, "resharding", Mode.LEADER),
  SEARCH(9, "search indexes", Mode.LEADER),
  PIPELINED_COMMITS(9, "pipelined commits of scripts", Mode.LEADER),
  SEARCH_OPTIONS(10, "this option of search", Mode.LEADER),
  SEARCH_PARAMETERS(10, "the parameters of search"),
  PATH_FILTERS(10, "regular expressions and several values in the filters of paths", Mode.COMMANDS),
  DEPUTIES(11, "one leader for the shards that the primary lacks"),
  LOANS(11, "reshardings that borrow memory"),
  SAVE_TURNS(11, "turns for saving snapshots"),
  COMMAND_OPTIONS(11, "the newer options of Redis 8 and Valkey", Mode.COMMANDS),
  PATH_PATTERNS(11, "more regular expressions in the filters of paths", Mode.COMMANDS),
  PENDING_OWNERS(11, "XPENDING that skips consumers without entries", Mode.COMMANDS),
  SCRIPT_READS(11, "scripts that are answered as reads", Mode.LEADER);

  private enum Mode {
    /** For all keyspaces. */
    ANY,
    /** Only for keyspaces with leaders. */
    LEADER,
    /** The Redis commands that a feature level has added. They need leaders too. */
    COMMANDS
  }

  private static final List<Feature> ALL = List.of(values());

  private final int level;
  private final String what;
  private final Mode mode;

  Feature(int level, String what) {
    this(level, what, Mode.ANY);
  }

  Feature(int level, String what, Mode mode) {
    this.level = level;
    this.what = what;
    this.mode = mode;
  }

  public int level() {
    return level;
  }

  public boolean isIn(int other) {
    return other >= level;
  }

  /** Whether a keyspace has it, if the lowest feature level of the nodes is {@code other}. */
  public boolean isIn(Keyspace keyspace, int other) {
    return isIn(other) && (mode == Mode.ANY || !keyspace.isLeaderless());
  }

  public boolean isOn(ClusterView.Node node) {
    return isIn(node.level());
  }

  public boolean isOnAll(ClusterView view) {
    return view.nodes().stream().allMatch(this::isOn);
  }

  /** The refusal of a request that needs this feature, while a node lacks it. */
  public Refusal.Unavailable refusal() {
    return new Refusal.Unavailable(
        "a node has an earlier version without " + what + ": upgrade all nodes first");
  }

  /** The one of the two that has the higher feature level. */
  public Feature and(Feature other) {
    return other.level > level ? other : this;
  }

  /** The feature that collections of this type need. */
  public static Feature of(CollectionType type) {
    return switch (type) {
      case HASH, SET -> COLLECTIONS;
      case LIST, SORTED_SET, STREAM -> COMMANDS;
      case JSON, BLOOM -> DOCUMENTS;
    };
  }

  /** The feature of a command that names this feature level. */
  public static Feature ofCommand(int level) {
    for (Feature feature : ALL) {
      if (feature.mode == Mode.COMMANDS && feature.level >= level) {
        return feature;
      }
    }
    return ALL.getLast(); // a client may name any feature level up to the latest
  }
}
