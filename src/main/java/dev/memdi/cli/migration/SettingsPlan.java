package dev.memdi.cli.migration;

import static dev.memdi.config.NodeSettings.Resp.CLUSTER_COMMANDS;

import com.typesafe.config.ConfigUtil;
import dev.memdi.access.RuledCommand;
import dev.memdi.access.UserRules;
import dev.memdi.access.Verb;
import dev.memdi.api.Keyspace;
import dev.memdi.config.SettingRow;
import dev.memdi.config.SettingTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates the settings and users of a Redis into those of memdi. It does no I/O. */
final class SettingsPlan {
  /** The key of a {@link Live} setting that is the keyspace's quota of bytes. */
  static final String QUOTA = "";

  private static final String KNOWN_REPLICA = "sentinel known-replica";

  /** A change for a running cluster, and the line of Redis that it comes from. */
  record Live(String origin, String key, String value) {}

  /** These count even with Redis' default, and together with others. */
  private static final String COMBINED =
      "port|protected-mode|appendonly|appendfsync|cluster-enabled|requirepass|acl-pubsub-default"
          + "|tls-(port|cert-file|key-file|auth-clients)";

  /** Why memdi needs no such setting. The first pattern that matches a name counts. */
  private static final List<Map.Entry<String, String>> NEEDLESS =
      List.of(
          Map.entry("sentinel .*", "the nodes elect their leaders themselves"),
          Map.entry(
              "repl.*|master.*|min-replicas-.*|cluster-.*|dual-channel-.*",
              "memdi replicates and shards by itself"),
          Map.entry(
              "dir|dbfilename|.*aof.*|.*append.*|rdb.*|.*bgsave.*",
              "memdi has its own log and snapshots, in memdi.node.data"),
          Map.entry("log.*|syslog.*|crash-.*", "memdi logs to the console; see memdi.log.level"),
          Map.entry(
              "daemonize|supervised|pidfile|.*proc-title.*|always-show-logo|oom-.*|shutdown-.*",
              "the service manager runs the process"),
          Map.entry(
              "client-.*|maxmemory-clients",
              "memdi.node.client-memory bounds all clients together"),
          Map.entry("tls-auth-clients-user", "set memdi.tls.client-user, which is cn or uri"),
          Map.entry("tls-.*", "TLS has the JVM's protocols and ciphers, and files in memdi.tls"),
          Map.entry("enable-.*", "memdi has no DEBUG and no MODULE"),
          Map.entry("busy-reply-threshold", "memdi.scripts.max-steps bounds a script"));

  final RedisSetup setup;
  final String keyspace;
  final List<Live> live = new ArrayList<>();
  final List<MovedUser> users = new ArrayList<>();

  /** Differences that clients or operators will notice, each with what to do. */
  final List<String> attention = new ArrayList<>();

  /** The names of the settings that memdi does not need, by the reason. */
  final Map<String, List<String>> needless = new LinkedHashMap<>();

  final List<String> unknown = new ArrayList<>();
  private final List<String> config = new ArrayList<>();

  /** How many settings are left out because they have Redis' default. */
  int defaults;

  SettingsPlan(RedisSetup setup, String keyspace, List<RuledCommand> table) {
    this.setup = setup;
    this.keyspace = keyspace;
    if (setup.isSentinel) {
      addSentinel();
      return;
    }
    setup.users.keySet().forEach(name -> addUser(name, table));
    users.removeIf(MovedUser::isInitial);
    if (!setup.users.containsKey(UserRules.DEFAULT)) {
      attention.add(
          "user default is not known, so clients that don't authenticate keep their permissions in"
              + " memdi. To end that: memdi user set default off");
    } else if (users.stream().anyMatch(MovedUser::isDefault)
        && users.stream().noneMatch(it -> it.rules().allows(Verb.OPERATE, table))) {
      attention.add(
          "no user above may take backups or change settings, which needs FLUSHALL too. Before"
              + " --apply, run: memdi user add memdi-admin --role admin");
    }
    setup.settings.forEach(this::addSetting);
    if (setup.hasAllSettings) {
      addListener();
      addDurability();
    }
    if (is("cluster-enabled", "yes")) {
      addLine("cluster-enabled yes: clients get MOVED", "memdi.node.resp.redirect = on");
    } else if (setup.hasAllSettings || setup.settings.containsKey("cluster-enabled")) {
      addSingleServer();
    }
    addSentinelNames();
    for (String module : setup.modules) {
      if (module.matches("bf|.*bloom.*")) {
        attention.add(
            "module %s: memdi has only its Bloom filters, and imports none: fill them again"
                .formatted(module));
      } else if (!module.matches("(?i)(lib)?(re)?json(\\.so)?")) {
        attention.add(
            "module %s: memdi loads no modules. Its commands fail, and its keys need %s"
                .formatted(module, UnsupportedKeys.OPTION));
      }
    }
    if (!setup.hiddenCommands.isEmpty()) {
      attention.add(
          "rename-command %s: memdi renames no commands, so each user above is denied them"
              .formatted(String.join(", ", setup.hiddenCommands)));
    }
  }

  /** Whether the plan uses the value of a setting, which then must be one argument. */
  static boolean reads(String name) {
    return name.matches(COMBINED)
        || (!name.matches("save|" + SettingTable.BUFFER_LIMIT)
            && SettingTable.named(name).isPresent());
  }

  /** The text of a configuration file; empty if there is nothing to configure. */
  String configFile() {
    return String.join("\n", config);
  }

  /** Whether an import of the keys alone would change what clients notice. */
  boolean matters() {
    return !users.isEmpty()
        || live.stream().anyMatch(it -> !it.key().equals(CLUSTER_COMMANDS))
        || !setup.modules.isEmpty();
  }

  /** Some libraries try {@code CLUSTER}, and then refuse commands with keys of several slots. */
  private void addSingleServer() {
    String origin = "cluster-enabled no";
    live.add(new Live(origin, CLUSTER_COMMANDS, "off"));
    if (setup.hasAllSettings) {
      addLine(origin, CLUSTER_COMMANDS + " = off");
    }
  }

  private void addUser(String name, List<RuledCommand> table) {
    try {
      MovedUser user = MovedUser.of(name, setup, table);
      users.add(user);
      user.losses().forEach(loss -> attention.add("user %s: %s".formatted(name, loss)));
      if (user.rules().isOpen() && !user.isDefault()) {
        attention.add("user %s: any password authenticates it, also over HTTP".formatted(name));
      }
    } catch (IllegalArgumentException e) {
      attention.add("user %s is left out: %s".formatted(name, e.getMessage()));
    }
  }

  private void addSetting(String name, String value) {
    Optional<SettingRow> row =
        SettingTable.named(name).filter(it -> it.scope() != SettingRow.Scope.NO_EFFECT);
    String line = name + " " + value;
    if (name.matches(COMBINED + "|save|bind|aclfile")) {
      return;
    } else if (RedisDefaults.isDefault(name, value)) {
      defaults++;
    } else if (name.equals("databases")) {
      attention.add(line + ": memdi always has 16 in each keyspace");
    } else if (name.equals("maxmemory") && is("cluster-enabled", "yes")) {
      attention.add(
          line + " is for one node: give the sum of the primaries to memdi keyspace quota");
    } else if (row.isPresent()) {
      addLive(row.get(), line, value);
    } else if (name.startsWith("unixsocket")) {
      attention.add(line + ": memdi has no Unix sockets. Clients must use TCP");
    } else if (name.matches(".*-announce-(ip|hostname|port)")) {
      attention.add(line + ": give each node its own memdi.node.resp.advertise");
    } else if (name.equals("availability-zone")) {
      addLine(line, "memdi.node.zone = " + ConfigUtil.quoteString(value));
    } else {
      addNeedless(name);
    }
  }

  private void addNeedless(String name) {
    NEEDLESS.stream()
        .filter(it -> name.matches(it.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .or(() -> Optional.of("tuning of Redis' internals").filter(_ -> RedisDefaults.knows(name)))
        .map(reason -> needless.computeIfAbsent(reason, _ -> new ArrayList<>()))
        .orElse(unknown)
        .add(name);
  }

  private void addLive(SettingRow row, String line, String value) {
    try {
      String parsed = row.parser().apply(value);
      String key = row.scope() == SettingRow.Scope.KEYSPACE ? row.keyIn(keyspace) : row.key();
      live.add(new Live(line, key, parsed + (row.name().matches("timeout|tcp-.*") ? "s" : "")));
      switch (row.name()) {
        case "maxmemory" ->
            attention.add(line + " is only a quota: the nodes need the heap (memdi.limits.memory)");
        case "maxmemory-policy" ->
            attention.add(line + ": import the keys first, since an import needs noeviction");
        case "min-replicas-to-write" ->
            attention.add(line + ": a cluster with too few replicas then refuses all writes");
        default -> {}
      }
    } catch (IllegalArgumentException e) {
      attention.add("%s is left out: in memdi, %s".formatted(line, e.getMessage()));
    }
  }

  private void addListener() {
    boolean hasTls = !is("tls-port", "0");
    String port = hasTls && is("port", "0") ? "tls-port" : "port";
    addLine("Redis clients", "memdi.node.resp.enabled = on");
    addPort("memdi.node.resp.port", port, value(port));
    if (!keyspace.equals(Keyspace.DEFAULT)) {
      attention.add(
          "Redis clients get keyspace %s by memdi.node.resp.keyspace".formatted(keyspace));
    }
    boolean isOpen =
        users.stream().filter(MovedUser::isDefault).allMatch(it -> it.rules().isOpen());
    if (hasTls) {
      attention.add(
          ("tls-port %s: TLS also needs certificates for the nodes (memdi certs). Then set"
                  + " memdi.tls.server-cert-file = %s, memdi.tls.server-key-file = %s%s%s and"
                  + " memdi.node.resp.host. Until then only this machine can connect")
              .formatted(
                  value("tls-port"),
                  ConfigUtil.quoteString(value("tls-cert-file")),
                  ConfigUtil.quoteString(value("tls-key-file")),
                  is("port", "0") ? "" : ", memdi.tls.clients = optional",
                  is("tls-auth-clients", "yes")
                      ? ", memdi.tls.client-certificates = required"
                      : ""));
    } else if (is("port", "0")
        || !setup.users.containsKey(UserRules.DEFAULT)
        || (isOpen && is("protected-mode", "yes"))) {
      addLine(
          is("port", "0") ? "port 0" : "no password is known, so only this machine can connect",
          "memdi.node.resp.host = \"127.0.0.1\"");
    } else if (addHost("memdi.node.resp.host")) {
      addLine(
          isOpen ? "protected-mode no" : "delete this line once the cluster has its users",
          "memdi.access.anonymous = admin");
      attention.add(
          isOpen
              ? "other machines can connect, and need no password. If Redis gets --requirepass on"
                  + " its command line, give its URL as the source"
              : "a new cluster is open to all until it has its users: apply them before other"
                  + " machines can reach it");
    }
  }

  private void addPort(String key, String name, String port) {
    if (port.matches("[1-9]\\d{0,4}") && Integer.parseInt(port) < 65_536) {
      addLine(name + " " + port, key + " = " + port);
    } else {
      attention.add("%s %s is left out: choose a port in %s".formatted(name, port, key));
    }
  }

  /** Returns whether other machines can reach the address. */
  private boolean addHost(String key) {
    List<String> all =
        Stream.of(value("bind").replaceFirst("#.*", "").split(" ", 0))
            .map(it -> it.replaceFirst("^-", "").replaceFirst("^(::)?\\*$", "0.0.0.0"))
            .filter(it -> !it.matches("|127\\..*|::1|localhost"))
            .distinct()
            .toList();
    String host = all.contains("0.0.0.0") ? "0.0.0.0" : all.isEmpty() ? "127.0.0.1" : all.get(0);
    addLine("bind " + value("bind"), key + " = " + ConfigUtil.quoteString(host));
    if (!all.isEmpty() && !host.equals("0.0.0.0") && value("bind").contains(" ")) {
      attention.add("bind %s: memdi listens on one address, %s".formatted(value("bind"), host));
    }
    return !all.isEmpty();
  }

  private void addDurability() {
    boolean hasLog = is("appendonly", "yes");
    String origin =
        hasLog
            ? "appendonly yes, appendfsync " + value("appendfsync")
            : "appendonly no, save \"%s\"".formatted(value("save"));
    boolean isInMemory = !hasLog && value("save").isEmpty();
    if (isInMemory && users.isEmpty()) {
      addLine(origin, "memdi.cluster.durability = memory");
      if (!live.isEmpty()) {
        attention.add("a cluster in memory forgets what --apply sets when all its nodes stop");
      }
      return;
    } else if (isInMemory) {
      attention.add(
          origin + ": memdi uses a disk all the same, or a restart would leave it without users");
    }
    if (hasLog && is("appendfsync", "always")) {
      addLine(origin, "memdi.cluster.durability = sync");
    } else {
      addLine(origin, "memdi.cluster.durability = async");
      addLine(
          "as in Redis, a crash may lose the last writes; sync loses none",
          "memdi.cluster.on-majority-loss = continue");
    }
    addLine("a directory for this node alone", "memdi.node.data = \"memdi-data\"");
  }

  /**
   * A Sentinel's users have no permissions to keys, so they must not become users of the cluster.
   */
  private void addSentinel() {
    addLine("each node answers as a Sentinel", "memdi.node.resp.enabled = on");
    config.add("memdi.node.sentinel.enabled = on");
    addPort("memdi.node.sentinel.port", "port", setup.settings.getOrDefault("port", "26379"));
    if (!"yes".equalsIgnoreCase(setup.settings.get("protected-mode"))) {
      var _ = addHost("memdi.node.sentinel.host");
    }
    addSentinelNames();
    List<String> rules = setup.users.getOrDefault(UserRules.DEFAULT, List.of());
    if (!rules.contains("nopass") || !rules.contains("on")) {
      addLine("the Sentinel asks for a password", "memdi.node.sentinel.sign-in = on");
      attention.add(
          "a Sentinel's users are left out: its clients authenticate as users of the cluster");
    }
    if (setup.settings.containsKey(KNOWN_REPLICA)) {
      attention.add(
          KNOWN_REPLICA + ": clients that read from replicas need memdi.node.resp-replica");
    }
    setup.settings.keySet().stream()
        .filter(it -> !it.equals(KNOWN_REPLICA))
        .filter(it -> !it.matches("port|bind|protected-mode|requirepass|aclfile"))
        .filter(it -> !RedisDefaults.isDefault(it, value(it)))
        .forEach(this::addSentinelSetting);
  }

  private void addSentinelSetting(String name) {
    if (name.matches("sentinel announce-(ip|port)")) {
      attention.add(
          "%s %s: give each node its own memdi.node.sentinel.advertise"
              .formatted(name, value(name)));
    } else {
      addNeedless(name);
    }
  }

  private void addSentinelNames() {
    if (!setup.sentinelNames.isEmpty()) {
      addLine(
          "sentinel monitor",
          setup.sentinelNames.stream()
              .map(ConfigUtil::quoteString)
              .collect(Collectors.joining(", ", "memdi.node.sentinel.names = [", "]")));
    }
    if (setup.sentinelNames.size() > 1) {
      attention.add("sentinel monitor: in one cluster, all these names lead to the same keys");
    }
  }

  private void addLine(String comment, String line) {
    config.add("%-42s # %s".formatted(line, comment.replaceAll("\\p{Cntrl}", " ")));
  }

  private String value(String name) {
    return setup.settings.getOrDefault(name, RedisDefaults.of(name));
  }

  private boolean is(String name, String value) {
    return value(name).equalsIgnoreCase(value);
  }
}
