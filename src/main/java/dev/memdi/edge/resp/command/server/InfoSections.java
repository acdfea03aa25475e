package dev.memdi.edge.resp.command.server;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.command.Arguments;
import dev.memdi.edge.resp.client.ChannelKind;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.cluster.RedisNode;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandStatistics;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.routing.Latencies;
import dev.memdi.statistics.ErasureStatus;
import dev.memdi.statistics.NodeStatistics.Snapshot;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The sections of {@code INFO} that need no read of a replica. Scripts have them too. */
public final class InfoSections {
  static final String CLIENTS = "Clients";
  static final String MEMORY = "Memory";
  private static final Set<String> NOT_BY_DEFAULT = Set.of("Commandstats", "Latencystats");

  private final RespBackend backend;
  private final Optional<Keyspace> keyspace;
  private final int shards;
  private final boolean loading;
  private final Map<String, Map<String, Object>> sections = new LinkedHashMap<>();

  /**
   * @param keyspace if it is unknown, its fields are left out
   * @param loading whether the client's commands get the reply {@code LOADING}
   */
  public InfoSections(
      RespBackend backend, Optional<Keyspace> keyspace, int shards, boolean loading) {
    this.backend = backend;
    this.keyspace = keyspace.map(backend.live()::keyspace);
    this.shards = shards;
    this.loading = loading;
  }

  /** The test whether a request for {@code INFO} asks for the section with a name. */
  public static Predicate<String> wantedBy(List<Bytes> arguments) {
    Set<String> wanted =
        arguments.stream().skip(1).map(Arguments::lower).collect(Collectors.toSet());
    boolean all = wanted.contains("all") || wanted.contains("everything");
    boolean usual = wanted.isEmpty() || wanted.contains("default");
    return name ->
        all
            || (usual && !NOT_BY_DEFAULT.contains(name))
            || wanted.contains(name.toLowerCase(Locale.ROOT));
  }

  public static String text(Map<String, Map<String, Object>> sections) {
    StringBuilder text = new StringBuilder();
    sections.forEach((name, lines) -> {
      text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(name).append("\r\n");
      lines.forEach((key, value) -> {
        for (Object each : value instanceof List<?> repeated ? repeated : List.of(value)) {
          text.append(key).append(':').append(each).append("\r\n");
        }
      });
    });
    return text.toString();
  }

  /**
   * The wanted sections, in the order of Redis.
   *
   * @param detailed false leaves only the fields that client libraries read when they connect
   */
  public Map<String, Map<String, Object>> sections(boolean detailed, Predicate<String> wants) {
    Predicate<String> details = wants.and(_ -> detailed);
    add("Server", wants, this::server);
    add(CLIENTS, details, this::clients);
    add(MEMORY, details, this::memory);
    add(MEMORY, wants, this::policy);
    add("Persistence", wants, lines -> lines.put("loading", loading ? 1 : 0));
    add("Persistence", details, lines -> keyspace.ifPresent(of -> persistence(of, lines)));
    add("Stats", details, this::stats);
    add("Replication", wants, lines -> ReplicationRole.info(backend, lines));
    add("CPU", details, ProcessFigures::cpu);
    add("Modules", wants, lines -> lines.put("module", BuiltInModule.info()));
    add("Commandstats", details, this::commands);
    add("Errorstats", details, lines -> lines.putAll(backend.clients().errors().lines()));
    add("Latencystats", details, this::latencies);
    add("Cluster", wants, this::cluster);
    return sections;
  }

  private void add(String name, Predicate<String> wants, Consumer<Map<String, Object>> fill) {
    if (wants.test(name)) {
      fill.accept(sections.computeIfAbsent(name, _ -> new LinkedHashMap<>()));
    }
  }

  private void server(Map<String, Object> lines) {
    lines.put("redis_version", ConnectionCommands.REDIS_VERSION);
    lines.put("redis_git_sha1", "00000000");
    lines.put("redis_git_dirty", 0);
    lines.put("redis_mode", backend.redirection().mode());
    lines.put("os", ProcessFigures.os(System.getProperty("os.name")));
    lines.put("arch_bits", 64);
    lines.put("process_id", ProcessHandle.current().pid());
    lines.put("run_id", RedisNode.id(backend.shared().self().name()));
    lines.put("memdi_version", backend.shared().version());
    lines.put("memdi_node", backend.shared().self().name());
    lines.put("memdi_incarnation", Long.toHexString(backend.shared().self().incarnation()));
    var resp = backend.settings().node().resp();
    int port =
        backend.isReplicaPort() ? backend.settings().node().respReplica().port() : resp.port();
    lines.put("tcp_port", resp.enabled() ? port : 0);
    lines.put("server_time_usec", backend.clock().epochMicros());
    Duration uptime = backend.statistics().node().uptime();
    lines.put("uptime_in_seconds", uptime.toSeconds());
    lines.put("uptime_in_days", uptime.toDays());
    String zone = backend.settings().node().zone();
    if (!zone.isEmpty()) {
      lines.put("availability_zone", zone);
    }
  }

  private void clients(Map<String, Object> lines) {
    Clients clients = backend.clients();
    lines.putAll(ClusterClients.census(clients));
    lines.put("maxclients", clients.limit());
    clients.blockedKeys().describe(lines);
    backend.tracking().describe(lines, new LinkedHashMap<>());
  }

  private void memory(Map<String, Object> lines) {
    long used = backend.statistics().node().keys().usedMemory();
    putBytes(lines, "used_memory", used);
    putBytes(lines, "used_memory_peak", backend.statistics().peakMemory(used));
    lines.put("used_memory_dataset", used);
    long resident = ProcessFigures.residentBytes();
    putBytes(lines, "used_memory_rss", resident);
    putBytes(lines, "total_system_memory", ProcessFigures.machineBytes());
    keyspace.ifPresent(of -> {
      long quota = of.quota().bytes();
      putBytes(lines, "maxmemory", quota > 0 ? quota : backend.settings().limits().memory());
    });
    lines.put("mem_fragmentation_ratio", format("%.2f", used == 0 ? 0 : (double) resident / used));
    lines.put("mem_allocator", "jvm");
  }

  private void policy(Map<String, Object> lines) {
    keyspace.ifPresent(of -> lines.put("maxmemory_policy", backend.live().eviction(of).text()));
  }

  private static void putBytes(Map<String, Object> lines, String name, long bytes) {
    lines.put(name, bytes);
    int unit = Math.max(0, 63 - Long.numberOfLeadingZeros(bytes)) / 10;
    lines.put(
        name + "_human",
        unit == 0
            ? bytes + "B"
            : format("%.2f", bytes / Math.pow(1024, unit)) + "BKMGTPE".charAt(unit));
  }

  private void persistence(Keyspace of, Map<String, Object> lines) {
    lines.put("async_loading", 0);
    lines.put("rdb_changes_since_last_save", of.durability() == Durability.SYNC ? 0 : writes());
    lines.put("rdb_bgsave_in_progress", 0);
    lines.put("rdb_last_save_time", SaveCommand.lastSave(backend, of));
    lines.put("rdb_last_bgsave_status", "ok");
    lines.put("aof_enabled", of.durability() == Durability.MEMORY ? 0 : 1);
    ErasureStatus.State erasure = backend.statistics().node().erasure().state();
    lines.put("aof_rewrite_in_progress", erasure == ErasureStatus.State.RUNNING ? 1 : 0);
    lines.put("aof_rewrite_scheduled", 0);
    lines.put("aof_last_bgrewrite_status", erasure == ErasureStatus.State.FAILED ? "err" : "ok");
    boolean fails = backend.statistics().node().keys().hasFailingDisk();
    lines.put("aof_last_write_status", fails ? "err" : "ok");
  }

  private long writes() {
    return backend.statistics().calls().entrySet().stream()
        .filter(
            row -> backend.commands().named(row.getKey()).filter(InfoSections::isWrite).isPresent())
        .map(Map.Entry::getValue)
        .mapToLong(calls -> calls.times().counts().total() + calls.inScripts().sum())
        .sum();
  }

  private static boolean isWrite(Command command) {
    return command.has(Command.Flag.WRITE);
  }

  private void stats(Map<String, Object> lines) {
    Clients clients = backend.clients();
    CommandStatistics statistics = backend.statistics();
    lines.put("total_connections_received", clients.received());
    lines.put("total_commands_processed", clients.commands());
    lines.put("instantaneous_ops_per_sec", statistics.requestsPerSecond());
    lines.put("total_net_input_bytes", statistics.input().sinceReset());
    lines.put("total_net_output_bytes", statistics.output().sinceReset());
    lines.put("instantaneous_input_kbps", format("%.2f", statistics.input().kibPerSecond()));
    lines.put("instantaneous_output_kbps", format("%.2f", statistics.output().kibPerSecond()));
    lines.put("rejected_connections", statistics.rejectedConnections().sum());
    lines.put("expired_keys", statistics.sinceReset(Snapshot::expired));
    lines.put("evicted_keys", statistics.sinceReset(Snapshot::evicted));
    lines.put("keyspace_hits", statistics.sinceReset(Snapshot::hits));
    lines.put("keyspace_misses", statistics.sinceReset(Snapshot::misses));
    lines.put("pubsub_channels", backend.subscriptions().countNames(ChannelKind.CHANNEL));
    lines.put("pubsub_patterns", backend.subscriptions().countNames(ChannelKind.PATTERN));
    lines.put("pubsubshard_channels", backend.subscriptions().countNames(ChannelKind.SHARD));
    lines.put("latest_fork_usec", 0);
    lines.put("total_forks", 0);
    lines.put("total_error_replies", clients.errors().total());
    lines.put("memdi_clients_cut_off", clients.cutOff());
    backend.tracking().describe(new LinkedHashMap<>(), lines);
  }

  private void commands(Map<String, Object> lines) {
    backend
        .statistics()
        .calls()
        .forEach((name, calls) -> {
          Latencies.Counts times = calls.times().counts();
          lines.put(
              "cmdstat_" + name,
              "calls=%s,usec=%s,usec_per_call=%s,rejected_calls=%s,failed_calls=%s"
                  .formatted(
                      times.total() + calls.inScripts().sum(),
                      times.nanos() / 1000,
                      format("%.2f", times.nanos() / 1e3 / Math.max(1, times.total())),
                      calls.rejected(),
                      calls.failed()));
        });
  }

  private void latencies(Map<String, Object> lines) {
    backend
        .statistics()
        .calls()
        .forEach((name, calls) -> {
          Latencies.Counts times = calls.times().counts();
          if (times.total() > 0) {
            lines.put(
                "latency_percentiles_usec_" + name,
                Stream.of("50", "99", "99.9")
                    .map(p -> "p" + p + "=" + micros(times, p) + ".000")
                    .collect(Collectors.joining(",")));
          }
        });
  }

  private static long micros(Latencies.Counts times, String percentile) {
    return times.within(Double.parseDouble(percentile) / 100).toNanos() / 1000;
  }

  private void cluster(Map<String, Object> lines) {
    lines.put("cluster_enabled", backend.redirection().isOn() ? 1 : 0);
    lines.put("memdi_shards", shards);
  }

  static String format(String pattern, double number) {
    return String.format(Locale.ROOT, pattern, number);
  }
}
