package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineNames;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Siblings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the list {@code memdi.keyspaces}. The defaults for its entries are in {@code memdi.cluster}
 * and {@code memdi.requests}. Each entry is read as a section with its number as name, so that its
 * settings have full names: {@code memdi.keyspaces.1.shards}.
 */
final class KeyspaceEntries {
  static final String KEY = "memdi.keyspaces";

  private static final String SHARDS = "memdi.cluster.shards";
  private static final String DURABILITY = Durabilities.KEY;
  private static final String ENGINE = "memdi.cluster.engine";
  static final String EVICTION = "memdi.cluster.eviction";
  static final String REDELIVER = "memdi.cluster.redeliver";
  private static final String ACK = "memdi.requests.ack";
  private static final String READ = "memdi.requests.read";

  /** {@code auto} has the layout of the earlier default, so existing nodes and data still match. */
  private static final int SHARDS_OF_AUTO = 8;

  private final List<String> autoShards = new ArrayList<>();
  private final List<LeaderlessKeyspace> leaderless = new ArrayList<>();
  private final List<String> copiedOnDisk = new ArrayList<>(); // where they are in the list
  private final SortedMap<String, String> engines = new TreeMap<>();
  private final SortedMap<String, EvictionPolicy> evictions = new TreeMap<>();
  private final SortedSet<String> redelivering = new TreeSet<>();
  private final ConfigReader reader;
  private final Problems problems;
  private final RequestDefaults requests;
  private final int shards;
  private final Durability durability;
  private final String engine;
  private final OnMajorityLoss onMajorityLoss;
  private final EvictionPolicy eviction;
  private final boolean redeliver;

  private KeyspaceEntries(ConfigReader reader, Problems problems, RequestDefaults requests) {
    this.reader = reader;
    this.problems = problems;
    this.requests = requests;
    this.shards = reader.integerOrAuto(SHARDS, SHARDS_OF_AUTO);
    this.durability = Durabilities.ofCluster(reader);
    this.engine = engineName(ENGINE);
    this.onMajorityLoss = reader.choice("memdi.cluster.on-majority-loss", OnMajorityLoss.class);
    this.eviction = reader.choice(EVICTION, EvictionPolicy.class);
    this.redeliver = reader.flag(REDELIVER);
    expectShards(shards, SHARDS);
    if (!isNumberOfShards(shards)) {
      problems.skipChecks(SHARDS); // reported once, not for each keyspace with this default
    }
  }

  /** Converts the entries of the list to sections. */
  static Config numbered(Config whole) {
    List<? extends ConfigValue> entries;
    try {
      entries = whole.getList(KEY);
    } catch (ConfigException e) {
      return whole; // reported when it is read
    }
    Map<String, Object> sections = new LinkedHashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      sections.put(Integer.toString(i), entries.get(i));
    }
    return entries.isEmpty() ? whole : whole.withValue(KEY, ConfigValueFactory.fromMap(sections));
  }

  /** How a keyspace is replicated. */
  private enum Mode {
    LEADER,
    LEADERLESS
  }

  /**
   * All entries of the list.
   *
   * @param inOrder those with shards
   * @param engines by the names of their keyspaces, without memory
   * @param evictions likewise, without those that evict nothing
   * @param redelivering the names of those with {@code redeliver}
   */
  record All(
      Keyspaces inOrder,
      List<LeaderlessKeyspace> leaderless,
      SortedMap<String, String> engines,
      SortedMap<String, EvictionPolicy> evictions,
      SortedSet<String> redelivering,
      List<String> autoShards) {}

  /** Reads the keyspaces from a configuration that is {@link #numbered}. */
  static All read(ConfigReader reader, Problems problems, RequestDefaults requests) {
    KeyspaceEntries entries = new KeyspaceEntries(reader, problems, requests);
    return new All(
        entries.read(),
        List.copyOf(entries.leaderless),
        entries.engines,
        entries.evictions,
        entries.redelivering,
        entries.autoShards);
  }

  private Keyspaces read() {
    List<Keyspace> keyspaces = new ArrayList<>();
    Set<String> names = new HashSet<>();
    int entries = reader.sections(KEY);
    try {
      for (int i = 0; i < entries; i++) {
        int first = keyspaces.isEmpty() ? 0 : keyspaces.getLast().end();
        String at = KEY + "." + i + ".";
        if (mode(at) == Mode.LEADERLESS && !keyspaces.isEmpty()) {
          leaderless(at, names);
        } else {
          keyspaces.add(read(at, names, first));
        }
      }
      boolean areOnDisk = keyspaces.stream().anyMatch(Keyspace::isOnDisk);
      expectCatalogOnDisk(areOnDisk);
      problems.expect(
          engine.equals(EngineNames.MEMORY) || areOnDisk || !engines.isEmpty(),
          ENGINE,
          "needs a keyspace on disk: set memdi.node.data, and a durability other than memory",
          DURABILITY);
      return new Keyspaces(keyspaces);
    } catch (IllegalArgumentException e) {
      if (problems.none()) {
        throw e;
      }
      // never used, because the problems stop the node
      return Keyspaces.single(1, Durability.MEMORY);
    }
  }

  /**
   * The catalog stores the replica assignments, and is on disk only if a keyspace with leaders is.
   */
  private void expectCatalogOnDisk(boolean areOnDisk) {
    for (String at : copiedOnDisk) {
      problems.expectInherited(
          areOnDisk,
          at + "durability",
          ConfigReader.lower(reader.choiceOr(at + "durability", durability)),
          "needs a keyspace with leaders that is on disk too, because copies is set: the cluster"
              + " has to remember where the replicas are. Else give this one durability = memory",
          at + "copies",
          DURABILITY);
    }
  }

  private Mode mode(String at) {
    Mode mode = reader.choiceOr(at + "mode", Mode.LEADER);
    problems.expect(
        mode == Mode.LEADER || !at.equals(KEY + ".0."),
        at + "mode",
        "is first in the list, but the first keyspace must have leaders");
    return mode;
  }

  private void leaderless(String at, Set<String> names) {
    String name = name(at, names);
    for (String setting : List.of("shards", "on-majority-loss", "redeliver")) {
      if (reader.has(at + setting)) {
        problems.unknown(at + setting, "a leaderless keyspace does not have this setting");
      }
    }
    EvictionPolicy evicting = reader.choiceOr(at + "eviction", EvictionPolicy.NOEVICTION);
    problems.expect(
        !evicting.evicts(),
        at + "eviction",
        "needs a keyspace with leaders: a leaderless one can't evict, so give its keys a TTL");
    Durability kept = reader.choiceOr(at + "durability", durability);
    readEngine(at, name, kept);
    Ack ack = reader.choiceOr(at + "ack", Ack.QUORUM);
    problems.expect(
        LeaderlessKeyspace.takes(ack, kept),
        at + "ack",
        ack == Ack.DISK
            ? "needs durability = async or sync"
            : "needs a leader: use one, quorum or all",
        at + "durability",
        DURABILITY);
    Consistency read = reader.choiceOr(at + "read", Consistency.ONE);
    problems.expect(
        LeaderlessKeyspace.takes(read), at + "read", "needs a leader: use one, quorum or all");
    Siblings siblings = siblings(at);
    int copies =
        reader.has(at + "copies")
            ? reader.integer(at + "copies", SettingRange.COUNT)
            : LeaderlessKeyspace.EVERYWHERE;
    if (copies != LeaderlessKeyspace.EVERYWHERE && kept != Durability.MEMORY) {
      copiedOnDisk.add(at);
    }
    if (problems.none()) {
      leaderless.add(
          new LeaderlessKeyspace(name, leaderless.size(), kept, ack, read, siblings, copies));
    }
  }

  /** How concurrent versions of a key are merged. */
  private enum Merge {
    LAST,
    SIBLINGS
  }

  private Siblings siblings(String at) {
    boolean shown = reader.choiceOr(at + "merge", Merge.LAST) == Merge.SIBLINGS;
    Siblings.Blind blind = shown ? Siblings.Blind.BESIDE : Siblings.Blind.REPLACE;
    if (reader.has(at + "blind")) {
      blind = reader.choice(at + "blind", Siblings.Blind.class);
      problems.expect(shown, at + "blind", "needs merge = siblings", at + "merge");
    }
    return new Siblings(shown, blind);
  }

  private String name(String at, Set<String> names) {
    String name = reader.text(at + "name");
    problems.expect(Keyspace.isName(name), at + "name", "must be 1 to 64 letters, digits, _ and -");
    problems.expect(names.add(name), at + "name", "is the name of an earlier keyspace");
    return name;
  }

  private Keyspace read(String at, Set<String> names, int first) {
    String name = name(at, names);
    problems.expect(
        first > 0 || name.equals(Keyspace.DEFAULT),
        at + "name",
        "is first in the list, but the first keyspace must be '"
            + Keyspace.DEFAULT
            + "', which serves requests that name no keyspace");
    int own =
        reader.has(at + "shards") ? reader.integerOrAuto(at + "shards", SHARDS_OF_AUTO) : shards;
    if (reader.isAuto(reader.has(at + "shards") ? at + "shards" : SHARDS)) {
      autoShards.add(name);
    }
    expectShards(own, at + "shards", SHARDS);
    problems.expect(
        first + (long) own <= Keyspaces.MOST_SHARDS,
        at + "name",
        "makes %d shards in total; the maximum is 1024".formatted(first + (long) own),
        at + "shards",
        SHARDS);
    Durability kept = reader.choiceOr(at + "durability", durability);
    readEngine(at, name, kept);
    EvictionPolicy evicting = reader.choiceOr(at + "eviction", eviction);
    if (evicting.evicts()) {
      evictions.put(name, evicting);
    }
    if (reader.has(at + "redeliver") ? reader.flag(at + "redeliver") : redeliver) {
      redelivering.add(name);
    }
    OnMajorityLoss policy = reader.choiceOr(at + "on-majority-loss", onMajorityLoss);
    return new Keyspace(name, first, own, kept, policy, ack(at, name, kept), consistency(at));
  }

  /** A keyspace in memory ignores the default, but refuses an engine of its own. */
  private void readEngine(String at, String name, Durability kept) {
    boolean isGiven = reader.has(at + "engine");
    String chosen = isGiven ? engineName(at + "engine") : engine;
    if (chosen.equals(EngineNames.MEMORY)) {
      return;
    }
    if (kept != Durability.MEMORY) {
      engines.put(name, chosen);
    } else {
      problems.expect(
          !isGiven,
          at + "engine",
          "needs durability = sync or async",
          at + "durability",
          DURABILITY);
    }
  }

  private String engineName(String key) {
    String name = reader.text(key);
    problems.expect(EngineNames.isName(name), key, EngineNames.RULE);
    return EngineNames.isName(name) ? name : EngineNames.MEMORY;
  }

  private void expectShards(int number, String key, String... others) {
    problems.expect(isNumberOfShards(number), key, "must be from 1 to 1024", others);
  }

  private static boolean isNumberOfShards(int number) {
    return number >= 1 && number <= Keyspaces.MOST_SHARDS;
  }

  private Ack ack(String at, String name, Durability kept) {
    boolean given = reader.has(at + "ack");
    Ack ack = reader.choiceOr(at + "ack", requests.ack());
    problems.expect(
        kept.gives(ack),
        given ? at + "ack" : ACK,
        ack == Ack.ONE || ack == Ack.ALL
            ? "keyspace %s does not support it: its mode is leader, not leaderless".formatted(name)
            : "keyspace %s does not support it: its durability is %s, not sync"
                .formatted(name, ConfigReader.lower(kept)),
        at + "durability",
        DURABILITY);
    return ack;
  }

  private Consistency consistency(String at) {
    boolean given = reader.has(at + "read");
    Consistency read = reader.choiceOr(at + "read", requests.read());
    problems.expect(
        read == Consistency.LINEARIZABLE || read == Consistency.LOCAL,
        given ? at + "read" : READ,
        "keyspaces with leaders do not support it: use linearizable or local");
    return read;
  }
}
