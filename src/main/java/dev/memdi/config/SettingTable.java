package dev.memdi.config;

import static dev.memdi.config.RedisValues.integer;
import static dev.memdi.config.SettingRow.row;

import com.typesafe.config.Config;
import dev.memdi.api.Database;
import dev.memdi.config.SettingRow.Scope;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** One row for each setting that can change while nodes run, or that {@code CONFIG GET} shows. */
public final class SettingTable {
  /** The only parameter whose value has several words, and of which a change may name a part. */
  public static final String BUFFER_LIMIT = "client-output-buffer-limit";

  private static final UnaryOperator<String> COUNT = integer(0, Long.MAX_VALUE);
  private static final UnaryOperator<String> INT = integer(0, Integer.MAX_VALUE);
  private static final UnaryOperator<String> SIGNED = integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
  private static final UnaryOperator<String> BYTES = RedisValues::bytes;
  private static final UnaryOperator<String> SWITCH = RedisValues::yesOrNo;
  private static final UnaryOperator<String> TEXT = UnaryOperator.identity();

  private static final List<SettingRow> OF_CORE =
      List.of(
          row(Scope.CLUSTER, "memdi.placement.balance"),
          row(Scope.CLUSTER, "memdi.placement.replace-in-memory-after"),
          row(Scope.CLUSTER, "memdi.placement.replace-on-disk-after"),
          row(Scope.CLUSTER, "memdi.placement.rate"),
          row(Scope.CLUSTER, "memdi.engine.disk-reserve"),
          row(Scope.CLUSTER, "memdi.requests.timeout").atLeast(Minimum.duration("100ms", "5s")),
          row(Scope.CLUSTER, "memdi.cluster.rebalance-after").atLeast(Minimum.duration("1s", "2s")),
          row(Scope.CLUSTER, "memdi.cluster.leaders"),
          row(Scope.CLUSTER, "memdi.limits.value")
              .atLeast(new Minimum("1KiB", "16MiB", "bytes", Sizes::read))
              .redis("proto-max-bulk-len", BYTES, s -> s.limits().value()),
          row(Scope.CLUSTER, "memdi.limits.scan")
              .atLeast(new Minimum("10", "1000", "", Config::getLong)),
          row(Scope.CLUSTER, NodeSettings.Resp.IDLE_TIMEOUT)
              .redis("timeout", INT, s -> s.node().resp().idleTimeout()),
          row(Scope.CLUSTER, NodeSettings.Resp.TCP_KEEPALIVE)
              .redis("tcp-keepalive", INT, s -> s.node().resp().tcpKeepalive()),
          row(Scope.CLUSTER, NodeSettings.Resp.CLUSTER_COMMANDS),
          row(Scope.KEYSPACE, "memdi.requests.ack"),
          row(Scope.KEYSPACE, "memdi.requests.read"),
          row(Scope.KEYSPACE, KeyspaceEntries.EVICTION)
              .redis("maxmemory-policy", RedisValues::policy, _ -> ""),
          row(Scope.KEYSPACE, "memdi.cluster.on-majority-loss"),
          row(Scope.KEYSPACE, KeyspaceEntries.REDELIVER).redis("redeliver", SWITCH, _ -> ""),
          row(Scope.LOG, "memdi.log.level"),
          row(Scope.LOG, "memdi.log.pekko.level"),
          row(Scope.QUOTA, "").redis("maxmemory", BYTES, _ -> "").forStatus(),
          row(Scope.PARAMETER, "memdi.node.resp.max-clients")
              .redis("maxclients", integer(1, 4294967295L), s -> s.node().resp().maxClients())
              .forStatus(),
          row(Scope.PARAMETER, "memdi.node.resp.notify-keyspace-events")
              .redis(
                  "notify-keyspace-events",
                  RedisValues::events,
                  s -> s.node().resp().notifyKeyspaceEvents()),
          SettingRow.ofCatalog(Scope.PARAMETER, "standby", SWITCH, "no"),
          parameter("min-replicas-to-write", INT, 0),
          parameter("tracking-table-max-keys", COUNT, 1_000_000),
          parameter("slowlog-log-slower-than", integer(-1, Long.MAX_VALUE), 10_000),
          parameter("slowlog-max-len", integer(0, 10_000), 128),
          parameter("latency-monitor-threshold", COUNT, 0),
          row(Scope.KEPT, "").redis("appendonly", TEXT, _ -> ""),
          row(Scope.KEPT, "").redis("appendfsync", TEXT, _ -> ""),
          row(Scope.KEPT, "").redis("save", TEXT, _ -> ""),
          row(Scope.IMMUTABLE, "").redis("databases", TEXT, _ -> Database.COUNT),
          row(Scope.IMMUTABLE, "memdi.node.resp.redirect")
              .redis("cluster-enabled", TEXT, s -> s.node().resp().redirect() ? "yes" : "no"),
          row(Scope.IMMUTABLE, "memdi.node.zone")
              .redis("availability-zone", TEXT, s -> s.node().zone())
              .forStatus(),
          row(Scope.IMMUTABLE, "memdi.node.resp.port")
              .redis("port", TEXT, s -> s.node().resp().port())
              .forStatus(),
          noEffect("busy-reply-threshold lua-time-limit", COUNT, 5000),
          noEffect(BUFFER_LIMIT, RedisValues::bufferLimits, RedisValues.BUFFER_LIMITS),
          noEffect("hash-max-listpack-entries hash-max-ziplist-entries", COUNT, 512),
          noEffect("hash-max-listpack-value hash-max-ziplist-value", BYTES, 64),
          noEffect("hll-sparse-max-bytes", BYTES, 3000),
          noEffect("lazyfree-lazy-eviction", SWITCH, "no"),
          noEffect("lazyfree-lazy-expire", SWITCH, "no"),
          noEffect("lazyfree-lazy-server-del", SWITCH, "no"),
          noEffect("lazyfree-lazy-user-del", SWITCH, "no"),
          noEffect("lazyfree-lazy-user-flush", SWITCH, "no"),
          noEffect("list-compress-depth", INT, 0),
          noEffect("list-max-listpack-size list-max-ziplist-size", SIGNED, -2),
          noEffect("set-max-intset-entries", COUNT, 512),
          noEffect("set-max-listpack-entries", COUNT, 128),
          noEffect("set-max-listpack-value", COUNT, 64),
          noEffect("stop-writes-on-bgsave-error", SWITCH, "yes"),
          noEffect("stream-node-max-bytes", BYTES, 4096),
          noEffect("stream-node-max-entries", COUNT, 100),
          noEffect("zset-max-listpack-entries zset-max-ziplist-entries", COUNT, 128),
          noEffect("zset-max-listpack-value zset-max-ziplist-value", BYTES, 64));

  public static final List<SettingRow> ROWS =
      Stream.concat(OF_CORE.stream(), SearchParameters.BY_EARLIER_NAME.values().stream()).toList();

  private SettingTable() {}

  private static SettingRow parameter(String name, UnaryOperator<String> parser, long initial) {
    return SettingRow.ofCatalog(Scope.PARAMETER, name, parser, initial);
  }

  private static SettingRow noEffect(String names, UnaryOperator<String> parser, Object initial) {
    return SettingRow.ofCatalog(Scope.NO_EFFECT, names, parser, initial);
  }

  /** The row of a parameter of Redis, by one of its names in lower case. */
  public static Optional<SettingRow> named(String name) {
    return ROWS.stream().filter(row -> row.names().contains(name)).findFirst();
  }

  static Optional<String> belowMinimum(Config config, String key) {
    return withKey(key).flatMap(SettingRow::minimum).flatMap(min -> min.problem(config, key));
  }

  static Optional<SettingRow> withKey(String key) {
    return ROWS.stream().filter(row -> row.key().equals(key)).findFirst();
  }

  static Stream<SettingRow> in(Scope... scopes) {
    return ROWS.stream().filter(row -> List.of(scopes).contains(row.scope()));
  }
}
