package dev.memdi.cli.migration;

import dev.memdi.access.UserRules;
import dev.memdi.api.Bytes;
import dev.memdi.cli.migration.RedisConnection.Server;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Asks a running Redis for its settings and users, and notes what it refuses. */
final class RedisSetupQuery {
  /** Commands that people take away with {@code rename-command}. Redis 6 has them all. */
  private static final List<String> OFTEN_HIDDEN =
      List.of(
          ("flushall flushdb keys scan config client info monitor slowlog eval evalsha script del"
                  + " unlink rename move select sort restore dump expire pexpire spop srem acl")
              .split(" "));

  private final RedisSetup setup = new RedisSetup();

  private RedisSetupQuery() {}

  /**
   * @param withUsers false if an ACL file gives them
   */
  static RedisSetup ask(RedisTopology topology, boolean withUsers) {
    RedisSetupQuery query = new RedisSetupQuery();
    RedisSetup setup = query.setup;
    Server server = topology.servers().keySet().iterator().next();
    setup.sources.add(server.toString());
    if (topology.servers().size() > 1) {
      setup.warnings.add("the other nodes of the Redis Cluster may have other settings and users");
    }
    if (!server.signIn().isEmpty()) {
      var _ = setup.know(server.signIn().getLast());
    }
    topology
        .sentinel()
        .ifPresent(it ->
            setup.sentinelNames.addAll(
                it.name()
                    .map(List::of)
                    .orElseGet(
                        () -> it.server().ask(redis -> names(redis.call("SENTINEL", "MASTERS"))))));
    return server.ask(redis -> query.read(redis, withUsers));
  }

  /** The users of the cluster, if the server is a node of memdi. */
  static Optional<RedisSetup> askMemdi(Server server, boolean withUsers) {
    try {
      Map<String, String> info = server.describe();
      if (!RedisTopology.isMemdi(info)) {
        return Optional.empty();
      }
      RedisSetupQuery query = new RedisSetupQuery();
      query.setup.sources.add(server.toString());
      query.setup.warnings.add(
          "memdi gives only the cluster's users: copy a user file, and list the settings with memdi settings");
      if (withUsers) {
        query.readUsers(server.ask(redis -> redis.callIfAllowed("ACL", "LIST")), info);
      }
      // The users of a file lack this flag, and are listed without their passwords and keyspaces.
      query
          .setup
          .users
          .entrySet()
          .removeIf(it ->
              !it.getKey().equals(UserRules.DEFAULT)
                  && !it.getValue().contains("sanitize-payload"));
      return Optional.of(query.setup);
    } catch (IOException _) {
      return Optional.empty(); // perhaps a Sentinel with another password
    }
  }

  private RedisSetup read(RedisConnection redis, boolean withUsers) throws IOException {
    Map<String, String> info = redis.describe();
    readSettings(redis.callIfAllowed("CONFIG", "GET", "*"), info);
    if (withUsers) {
      readUsers(redis.callIfAllowed("ACL", "LIST"), info);
    }
    setup.modules.addAll(names(redis.callIfAllowed("MODULE", "LIST")));
    setup.modules.removeAll(List.of("vectorset", "lua")); // part of Redis 8 and of Valkey
    if (redis.callIfAllowed("COMMAND", "INFO", "get").isEmpty()) {
      setup.warnings.add(
          "the server refuses COMMAND, so renamed commands are not known. Take them from each"
              + " user with memdi user set");
      return setup;
    }
    for (String command : OFTEN_HIDDEN) {
      if (redis.callIfAllowed("COMMAND", "INFO", command).isEmpty()) {
        setup.hiddenCommands.add(command);
      }
    }
    return setup;
  }

  private void readSettings(List<Bytes> pairs, Map<String, String> info) {
    for (int at = 1; at < pairs.size(); at += 2) {
      setup.set(RedisSetup.currentName(pairs.get(at - 1).utf8()), RedisSetup.raw(pairs.get(at)));
    }
    setup.hasAllSettings = setup.settings.containsKey("appendonly");
    if (!setup.hasAllSettings) {
      Stream.of("maxmemory", "maxmemory_policy", "maxclients")
          .filter(info::containsKey)
          .forEach(it -> setup.set(RedisSetup.currentName(it), info.getOrDefault(it, "")));
      if (info.containsKey("cluster_enabled")) {
        setup.set("cluster-enabled", "1".equals(info.get("cluster_enabled")) ? "yes" : "no");
      }
      setup.warnings.add(
          "the server refuses CONFIG GET, or shows only a part. Look up persistence, timeout and"
              + " notify-keyspace-events at your provider, and give them in a redis.conf");
    }
  }

  private void readUsers(List<Bytes> lines, Map<String, String> info) {
    if (lines.isEmpty()) {
      setup.warnings.add(
          "the server refuses ACL LIST, so its users and passwords are not known. Authenticate as a"
              + " user that may send it, or write them into a file for --acl-file");
      return;
    }
    // ACL LIST shows all channels of a user, but Redis 6.0 has no rules for them
    String version = Objects.toString(info.getOrDefault("redis_version", info.get("version")));
    setup.settings.remove("acl-pubsub-default");
    for (Bytes line : lines) {
      String all = RedisSetup.raw(line) + (version.startsWith("6.0.") ? " &*" : "");
      if (all.matches("(?s)user \\S.*")) {
        var _ = setup.addUser(List.of(all.split(" +", 0)));
      }
    }
  }

  /** The values of the fields {@code name} in a flattened list of maps. */
  private static List<String> names(List<Bytes> fields) {
    return IntStream.range(1, fields.size())
        .filter(at -> fields.get(at - 1).utf8().equals("name"))
        .mapToObj(at -> fields.get(at).utf8())
        .toList();
  }
}
