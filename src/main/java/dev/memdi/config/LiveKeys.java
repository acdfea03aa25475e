package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.config.SettingRow.Scope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the live settings of the {@link SettingTable} in a configuration. Those of a keyspace have
 * its name in place of its number in the list: {@code memdi.keyspaces.cache.ack}.
 */
final class LiveKeys {
  private static final String ORIGIN = "the cluster's settings";
  private static final String COMMAND = "a command";

  private static final List<String> KEYS =
      SettingTable.in(Scope.CLUSTER, Scope.KEYSPACE, Scope.LOG).map(SettingRow::key).toList();

  static final List<String> POLICIES =
      SettingTable.in(Scope.KEYSPACE).map(SettingRow::policy).toList();

  private static final Pattern OF_KEYSPACE =
      Pattern.compile(
          Pattern.quote(KeyspaceEntries.KEY)
              + "\\.([A-Za-z0-9_-]+)\\.(%s)".formatted(String.join("|", POLICIES)));

  private static final Pattern NAME = Pattern.compile("memdi(\\.[A-Za-z0-9_-]+)*");

  private static final Set<String> LEVELS =
      Set.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF");

  private LiveKeys() {}

  /**
   * Returns {@code config} with another value of a live setting.
   *
   * @param config a whole configuration, with numbered keyspaces
   * @throws InvalidConfigException if the setting is none that can change, or if the value of a log
   *     level is wrong; other values are checked when the settings are read
   */
  static Config with(Config config, String key, String value) {
    Optional<SettingRow> parameter = SettingTable.withKey(key).filter(SettingRow::isParameter);
    if (parameter.isPresent()) {
      try {
        var _ = parameter.get().parser().apply(value);
      } catch (IllegalArgumentException e) {
        throw invalid("%s = \"%s\": %s".formatted(key, value, e.getMessage()));
      }
      return config; // the Redis server asks for the cluster's value itself
    }
    if (UnknownKeys.LOGGING.contains(key)) {
      if (!LEVELS.contains(value)) {
        throw invalid(
            "%s = \"%s\": must be TRACE, DEBUG, INFO, WARN, ERROR or OFF".formatted(key, value));
      }
      return config; // the logger has its own configuration
    }
    return config.withValue(path(config, key), ConfigValueFactory.fromAnyRef(value, ORIGIN));
  }

  /** Adds keyspaces that were created at run time, so that their settings are checked too. */
  static Config with(Config config, List<Keyspace> created) {
    Config whole = config;
    for (Keyspace keyspace : created) {
      if (!numbers(whole).containsKey(keyspace.name())) {
        whole =
            whole.withValue(
                KeyspaceEntries.KEY + "." + numbers(whole).size(),
                ConfigValueFactory.fromMap(entry(keyspace), ORIGIN));
      }
    }
    return whole;
  }

  private static Map<String, Object> entry(Keyspace keyspace) {
    Map<String, Object> entry = new TreeMap<>();
    entry.put("name", keyspace.name());
    entry.put("durability", ConfigReader.lower(keyspace.durability()));
    entry.put("ack", ConfigReader.lower(keyspace.ack()));
    entry.put("read", ConfigReader.lower(keyspace.read()));
    if (keyspace.isLeaderless()) {
      entry.put("mode", "leaderless");
    } else {
      entry.put("shards", 1); // their number is limited elsewhere
      entry.put("on-majority-loss", ConfigReader.lower(keyspace.onMajorityLoss()));
    }
    return entry;
  }

  /**
   * Builds a leaderless keyspace from these settings, and checks it like a configured one. The
   * catalog checks the rest: free capacity in the cluster, a disk, and a free name.
   *
   * @throws InvalidConfigException names settings as {@code settings} does
   */
  static LeaderlessKeyspace leaderless(Config whole, String name, Map<String, String> settings) {
    Map<String, Object> entry = new TreeMap<>(settings);
    entry.put("name", "ordered");
    entry.put("mode", "leaderless");
    Map<String, Object> entries = new TreeMap<>();
    entries.put("0", Map.of("name", Keyspace.DEFAULT, "durability", "sync"));
    entries.put("1", entry);
    try {
      return Settings.from(
              whole
                  .withValue(KeyspaceEntries.KEY, ConfigValueFactory.fromMap(entries, COMMAND))
                  .withValue("memdi.node.data", ConfigValueFactory.fromAnyRef("data", COMMAND)))
          .cluster()
          .leaderless()
          .getFirst()
          .named(name);
    } catch (InvalidConfigException e) {
      throw new InvalidConfigException(
          e.problems().stream()
              .map(problem ->
                  problem
                      .replace(KeyspaceEntries.KEY + ".1.", "")
                      .replace(" (" + COMMAND + ")", ""))
              .toList());
    }
  }

  /** Removes the keyspaces that {@code own} does not have. */
  static Config withKeyspacesOf(Config own, Config config) {
    Config fewer = config;
    for (int i = numbers(own).size(); i < numbers(config).size(); i++) {
      fewer = fewer.withoutPath(KeyspaceEntries.KEY + "." + i);
    }
    return fewer;
  }

  /** The live settings that the command line of this node sets, with their values. */
  static SortedMap<String, String> onCommandLine(Config config) {
    SortedMap<String, String> given = new TreeMap<>();
    KEYS.stream()
        .filter(key -> isOnCommandLine(config, key))
        .forEach(key -> given.put(key, config.getString(key)));
    numbers(config)
        .forEach((name, number) -> {
          for (String policy : POLICIES) {
            String path = path(number, policy);
            if (isOnCommandLine(config, path)) {
              given.put(path(name, policy), config.getString(path));
            }
          }
        });
    return given;
  }

  /** Options have their own name as origin. */
  private static boolean isOnCommandLine(Config config, String path) {
    if (!config.hasPath(path)) {
      return false;
    }
    String origin = config.getValue(path).origin().description();
    return origin.startsWith("--") || origin.equals(UnknownKeys.SYSTEM_PROPERTIES);
  }

  /** The value of a live setting as text; empty if it is not known here. */
  static String value(Config config, String key) {
    Matcher ofKeyspace = OF_KEYSPACE.matcher(key);
    if (!ofKeyspace.matches()) {
      return config.hasPath(key) ? config.getString(key) : "";
    }
    String policy = ofKeyspace.group(2);
    return Optional.ofNullable(numbers(config).get(ofKeyspace.group(1)))
        .map(number -> path(number, policy))
        .filter(config::hasPath)
        .or(() -> KEYS.stream().filter(general -> general.endsWith("." + policy)).findFirst())
        .map(config::getString)
        .orElse("");
  }

  /** Where the configuration has a live setting. */
  private static String path(Config config, String key) {
    if (KEYS.contains(key)) {
      return key;
    }
    Matcher ofKeyspace = OF_KEYSPACE.matcher(key);
    if (!ofKeyspace.matches()) {
      throw invalid(refusal(config, key));
    }
    String number = numbers(config).get(ofKeyspace.group(1));
    if (number == null) {
      throw invalid("%s: there is no keyspace %s".formatted(key, ofKeyspace.group(1)));
    }
    return path(number, ofKeyspace.group(2));
  }

  /** Names a keyspace in a message by its name, as the key does, and not by its number. */
  static String inWordsOf(String key, Config config, String problem) {
    Matcher ofKeyspace = OF_KEYSPACE.matcher(key);
    String number = ofKeyspace.matches() ? numbers(config).get(ofKeyspace.group(1)) : null;
    return number == null ? problem : problem.replace(path(number, ofKeyspace.group(2)), key);
  }

  static String path(String keyspace, String policy) {
    return KeyspaceEntries.KEY + "." + keyspace + "." + policy;
  }

  /** The numbers of the configured keyspaces in their list, by their names. */
  private static Map<String, String> numbers(Config config) {
    Map<String, String> numbers = new TreeMap<>();
    for (String number : config.getObject(KeyspaceEntries.KEY).keySet()) {
      numbers.put(config.getString(path(number, "name")), number);
    }
    return numbers;
  }

  private static String refusal(Config config, String key) {
    if (!NAME.matcher(key).matches()) {
      return "'%s' is not the name of a setting, such as memdi.requests.timeout".formatted(key);
    }
    if (key.startsWith(KeyspaceEntries.KEY + ".")) {
      return "%s: of a keyspace, only %s can change"
          .formatted(key, String.join(", ", POLICIES).replaceFirst(", ([^,]*)$", " and $1"));
    }
    if (!config.hasPath(key)) {
      return unknown(config, key);
    }
    if (config.getValue(key) instanceof ConfigObject) {
      return key + ": is a section, not a setting";
    }
    String place = Problems.place(config.getValue(key).origin());
    return "%s can't change while nodes run: set it in the configuration of each node%s, and restart them"
        .formatted(key, isDefault(config, key) ? "" : place);
  }

  private static boolean isDefault(Config config, String key) {
    return "reference.conf".equals(config.getValue(key).origin().resource());
  }

  /** Reports an unknown key in the same words as for a configuration file. */
  private static String unknown(Config config, String key) {
    try {
      Settings.from(config.withValue(key, ConfigValueFactory.fromAnyRef("", ORIGIN)));
      return key + ": unknown key";
    } catch (InvalidConfigException e) {
      return String.join("; ", e.problems());
    }
  }

  private static InvalidConfigException invalid(String problem) {
    return new InvalidConfigException(List.of(problem));
  }
}
