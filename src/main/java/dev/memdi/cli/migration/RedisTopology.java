package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.cli.migration.RedisConnection.Server;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers that have the keys behind an address: that server, a Sentinel's primary, or all
 * primaries of a Redis Cluster.
 */
record RedisTopology(Map<Server, KeyScope> servers, Optional<Sentinel> sentinel) {
  private static final Pattern ADDRESS = Pattern.compile("([^@]*):(\\d+)(?:@\\d+)?,?([^,]*).*");

  /** A Sentinel, and the name of one of its primaries if the user has chosen one. */
  record Sentinel(Server server, Optional<String> name) {}

  /**
   * @param sentinel the same address, with the credentials to try if that of {@code given} fails
   */
  static RedisTopology find(Server given, Sentinel sentinel, KeyScope scope) {
    Server asked = given;
    Map<String, String> info;
    try {
      info = given.describe();
    } catch (RedisConnection.ErrorReply refused) {
      asked = sentinel.server;
      try {
        info = asked.describe();
      } catch (IOException _) {
        info = Map.of();
      }
      if (!hasMode(info, "sentinel")) {
        throw given.failure(refused);
      }
    } catch (IOException e) {
      throw given.failure(e);
    }
    if (hasMode(info, "sentinel")) {
      Server primary = asked.ask(redis -> primary(redis, sentinel.name, given));
      Map<String, String> own = primary.ask(RedisConnection::describe);
      requireRedis(primary, own);
      if (!"master".equals(own.get("role"))) {
        throw new ImportException(
            "the Sentinel names %s, which is no primary: wait until the failover has ended"
                .formatted(primary));
      }
      return new RedisTopology(
          Map.of(primary, scope), Optional.of(new Sentinel(asked, sentinel.name)));
    } else if (sentinel.name.isPresent()) {
      throw new ImportException(given + " is no Sentinel: leave out --primary");
    }
    requireRedis(given, info);
    if (hasMode(info, "cluster") && !scope.has(0)) {
      throw new ImportException("name no database for a Redis Cluster");
    }
    return new RedisTopology(
        hasMode(info, "cluster") ? primaries(given, scope) : Map.of(given, scope),
        Optional.empty());
  }

  private static boolean hasMode(Map<String, String> info, String mode) {
    return Stream.of("redis_mode", "server_mode", "mode").anyMatch(it -> mode.equals(info.get(it)));
  }

  static boolean isMemdi(Map<String, String> info) {
    return info.containsKey("memdi_version") || "memdi".equals(info.get("server"));
  }

  /** A node of memdi may be the target itself. */
  private static void requireRedis(Server server, Map<String, String> info) {
    if (isMemdi(info)) {
      throw new ImportException(
          server + " is a node of memdi: copy its keys with memdi backup and memdi restore");
    }
  }

  private static Server primary(RedisConnection sentinel, Optional<String> chosen, Server like)
      throws IOException {
    List<Bytes> fields = sentinel.call("SENTINEL", "MASTERS");
    List<String> names =
        IntStream.range(0, fields.size() / 2)
            .filter(at -> fields.get(2 * at).utf8().equals("name"))
            .mapToObj(at -> fields.get(2 * at + 1).utf8())
            .sorted()
            .toList();
    if (chosen.isPresent() ? !names.contains(chosen.get()) : names.size() != 1) {
      throw new ImportException(
          "the Sentinel watches the primaries %s: choose one with --primary NAME".formatted(names));
    }
    List<Bytes> address =
        sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", chosen.orElse(names.getFirst()));
    return like.at(address.getFirst().utf8(), address.getLast().utf8());
  }

  /**
   * Reads {@code CLUSTER NODES}. A line has an ID, an address, flags, five more words and slots.
   */
  private static Map<Server, KeyScope> primaries(Server asked, KeyScope scope) {
    Map<Server, KeyScope> primaries = new LinkedHashMap<>();
    BitSet covered = new BitSet();
    for (String line :
        asked.ask(redis -> redis.call("CLUSTER", "NODES").getFirst().utf8().lines().toList())) {
      List<String> words = List.of(line.split(" ", 0));
      BitSet slots = new BitSet();
      for (String range : words.subList(Math.min(8, words.size()), words.size())) {
        if (range.startsWith("[")) {
          throw new ImportException(
              "%s is moving the slot %s: run the import after the resharding"
                  .formatted(asked, range));
        }
        String[] ends = range.split("-", -1);
        slots.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
      }
      Matcher address = ADDRESS.matcher(slots.isEmpty() ? "" : words.get(1));
      if (address.matches()) {
        String host = address.group(address.group(3).isEmpty() ? 1 : 3);
        primaries.put(
            words.get(2).contains("myself") ? asked : asked.at(host, address.group(2)),
            new KeyScope(scope.database(), Optional.of(slots)));
        covered.or(slots);
      }
    }
    if (covered.cardinality() < HashSlot.SLOTS) {
      throw new ImportException(
          "the Redis Cluster of %s has no primary for slot %d: see redis-cli --cluster check"
              .formatted(asked, covered.nextClearBit(0)));
    }
    return primaries;
  }

  boolean isCluster() {
    return servers.values().stream().anyMatch(scope -> scope.slots().isPresent());
  }

  /** Throws if keys have moved to another server. */
  void requireUnchanged() {
    servers.forEach((server, scope) -> {
      if (scope.slots().isPresent() && !scope.equals(primaries(server, scope).get(server))) {
        throw RedisSource.failover("the slots of %s have changed".formatted(server));
      } else if (sentinel.isPresent()) {
        try (RedisConnection redis = RedisConnection.open(sentinel.get().server)) {
          Server now = primary(redis, sentinel.get().name, server);
          if (!now.equals(server)) {
            throw RedisSource.failover("the replica %s was promoted".formatted(now));
          }
        } catch (IOException _) {
          // The Sentinels should be stopped by now. RedisSource asks the replicas themselves.
        }
      }
    });
  }
}
