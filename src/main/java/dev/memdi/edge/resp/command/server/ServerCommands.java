package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.Status;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.CommandStatistics;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Latencies;
import dev.memdi.routing.Router;
import dev.memdi.statistics.NodeStatistics.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code INFO} and {@code TIME}. */
public final class ServerCommands {
  private static final String KEYSPACE = "Keyspace";
  private static final String MEMORY = "Memory";
  private static final String POLICY = "maxmemory_policy";
  private static final Set<String> EVERYTHING = Set.of("all", "everything");
  private static final Set<String> NOT_BY_DEFAULT = Set.of("Commandstats", "Latencystats");

  private ServerCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        server("info", -1, ServerCommands::info).alone().also(Category.DANGEROUS),
        server("time", 1, ServerCommands::time).fast(),
        CommandRow.write("swapdb", 3, ServerCommands::swap)
            .keys(KeySpec.NONE)
            .fast()
            .also(Category.KEYSPACE)
            .also(Category.DANGEROUS));
  }

  private static Plan swap(Call call) {
    throw call.redirects()
        ? CommandException.inClusterMode("SWAPDB")
        : CommandException.own(
            "SWAPDB is not supported, since it would rewrite all keys of both databases: use SELECT or MOVE");
  }

  private static Plan time(Call call) {
    return new Plan.Now(() -> {
      long now = call.backend().clock().epochMillis();
      return Reply.array(
          Reply.bulk(Long.toString(now / 1000)), Reply.bulk(Long.toString(now % 1000 * 1000)));
    });
  }

  /** {@code INFO}: details of this node that need no other node. */
  private static Plan info(Call call) {
    Set<String> wanted = new TreeSet<>();
    for (int at = 1; at < call.size(); at++) {
      wanted.add(call.option(at).toLowerCase(Locale.ROOT));
    }
    boolean all = wanted.stream().anyMatch(EVERYTHING::contains);
    boolean usual = wanted.isEmpty() || wanted.contains("default");
    Predicate<String> wants =
        name ->
            all
                || (usual && !NOT_BY_DEFAULT.contains(name))
                || wanted.contains(name.toLowerCase(Locale.ROOT));
    if (!call.client().node().meets(Need.STATUS)) {
      return new Plan.Now(() -> text(ofAnyUser(call), wants));
    }
    if (!wants.test(KEYSPACE) && !wants.test(MEMORY)) {
      return new Plan.Now(() -> text(sections(call, wants), wants));
    }
    return new Plan.Later(whenDone ->
        call.client()
            .node()
            .administration()
            .node()
            .thenCompose(node -> everything(call, node, wants))
            .whenComplete((sections, failure) ->
                whenDone.accept(text(failure == null ? sections : ofAnyUser(call), wants))));
  }

  private static CompletionStage<Map<String, Map<String, Object>>> everything(
      Call call, Status.Node node, Predicate<String> wants) {
    Map<String, Map<String, Object>> sections = sections(call, wants);
    CompletionStage<Map<String, Map<String, Object>>> withMemory =
        call.client()
            .node()
            .loadedScripts(
                call.client().router().keyspace(),
                node.replicas(),
                call.client().options().timeout())
            .thenApply(scripts -> {
              sections.put(MEMORY, memory(call, node.memory(), scripts));
              return sections;
            });
    if (!wants.test(KEYSPACE)) {
      return withMemory;
    }
    return keyspace(call, node)
        .thenCombine(
            withMemory,
            (lines, _) -> {
              sections.put(KEYSPACE, lines);
              return sections;
            });
  }

  /**
   * The sections that client libraries read when they connect. The others need the right {@code
   * status}.
   */
  private static Map<String, Map<String, Object>> ofAnyUser(Call call) {
    Map<String, Map<String, Object>> sections = sections(call, _ -> false);
    sections.keySet().removeAll(Set.of("Clients", "Stats", "Errorstats"));
    sections.put(MEMORY, Map.of(POLICY, MemoryParameters.policy(call).text()));
    return sections;
  }

  private static Reply text(Map<String, Map<String, Object>> sections, Predicate<String> wants) {
    StringBuilder text = new StringBuilder();
    sections.forEach((name, lines) -> {
      if (wants.test(name)) {
        text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(name).append("\r\n");
        lines.forEach((key, value) -> text.append(key).append(':').append(value).append("\r\n"));
      }
    });
    return Reply.verbatim(text.toString());
  }

  /** The number of keys in this node's replicas, and of those with a TTL. */
  private static CompletionStage<Map<String, Object>> keyspace(Call call, Status.Node node) {
    Router router = call.client().router();
    Keyspace keyspace = router.keyspace();
    if (!keyspace.isLeaderless()) {
      return call.client()
          .node()
          .databaseSizes(keyspace, node.replicas(), call.client().options().timeout())
          .thenApply(sizes -> databases(call, sizes));
    }
    long keys =
        router
            .size()
            .map(KeyspaceSize::keys)
            .orElseGet(() ->
                node.replicas().stream()
                    .filter(replica -> keyspace.holds(replica.shard()))
                    .mapToLong(Status.Replica::keys)
                    .sum());
    return CompletableFuture.completedFuture(databases(call, keys));
  }

  private static Map<String, Object> databases(Call call, long... sizes) {
    Map<String, Object> lines = new LinkedHashMap<>();
    for (int n = 0; n < sizes.length; n++) {
      if (sizes[n] > 0) {
        long withTtl =
            call.backend().statistics().node().keys().withTtl(call.client().router().keyspace(), n);
        long expires = Math.clamp(withTtl, 0, sizes[n]); // also has keys that are about to go
        lines.put("db" + n, "keys=" + sizes[n] + ",expires=" + expires + ",avg_ttl=0");
      }
    }
    return lines;
  }

  /** Memory of the data and its limit; tools compare these two values. */
  private static Map<String, Object> memory(Call call, Status.Memory memory, long scripts) {
    Map<String, Object> lines = new LinkedHashMap<>();
    lines.put("used_memory", memory.used());
    lines.put("number_of_cached_scripts", scripts);
    lines.put("maxmemory", MemoryParameters.limit(call));
    lines.put(POLICY, MemoryParameters.policy(call).text());
    lines.put("mem_allocator", "jvm");
    return lines;
  }

  private static Map<String, Map<String, Object>> sections(Call call, Predicate<String> wants) {
    RespBackend backend = call.backend();
    Clients clients = backend.clients();
    Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
    Map<String, Object> server = new LinkedHashMap<>();
    server.put("redis_version", ConnectionCommands.REDIS_VERSION);
    server.put("redis_mode", backend.redirection().mode());
    server.put("memdi_version", backend.version());
    server.put("memdi_node", backend.self().name());
    server.put("memdi_incarnation", Long.toHexString(backend.self().incarnation()));
    server.put("tcp_port", backend.settings().node().resp().port());
    server.put("server_time_usec", backend.clock().epochMillis() * 1000);
    Duration uptime = backend.statistics().node().uptime();
    server.put("uptime_in_seconds", uptime.toSeconds());
    server.put("uptime_in_days", uptime.toDays());
    sections.put("Server", server);
    Map<String, Object> connected = new LinkedHashMap<>();
    connected.put("connected_clients", clients.open().size());
    connected.put("blocked_clients", clients.open().stream().filter(ServerCommands::waits).count());
    List<BlockingCall> waiting =
        clients.open().stream().flatMap(client -> client.stats().waiting().stream()).toList();
    connected.put("total_blocking_keys", countKeys(waiting.stream()));
    connected.put(
        "total_blocking_keys_on_nokey", countKeys(waiting.stream().filter(BlockingCall::needsKey)));
    sections.put("Clients", connected);
    sections.put(MEMORY, Map.of()); // placeholder for the order; filled in from the node's status
    Map<String, Object> stats = new LinkedHashMap<>();
    stats.put("total_connections_received", clients.received());
    stats.put("total_commands_processed", clients.commands());
    stats.put("expired_keys", backend.statistics().sinceReset(Snapshot::expired));
    stats.put("evicted_keys", backend.statistics().sinceReset(Snapshot::evicted));
    stats.put("keyspace_hits", backend.statistics().sinceReset(Snapshot::hits));
    stats.put("keyspace_misses", backend.statistics().sinceReset(Snapshot::misses));
    stats.put("total_error_replies", clients.errors().total());
    stats.put("memdi_clients_cut_off", clients.cutOff());
    backend.tracking().describe(connected, stats);
    sections.put("Stats", stats);
    sections.put("Replication", Map.of("role", "master"));
    if (wants.test("CPU")) {
      sections.put("CPU", cpu());
    }
    if (NOT_BY_DEFAULT.stream().anyMatch(wants)) {
      addCommands(backend.statistics(), sections);
    }
    sections.put("Errorstats", clients.errors().lines());
    Map<String, Object> cluster = new LinkedHashMap<>();
    cluster.put("cluster_enabled", backend.redirection().isOn() ? 1 : 0);
    cluster.put("memdi_shards", call.client().node().shards());
    sections.put("Cluster", cluster);
    return sections;
  }

  /**
   * Only Linux tells the two times apart, in hundredths of a second. Elsewhere all is user time.
   */
  private static Map<String, Object> cpu() {
    double system = 0;
    double user;
    try {
      String stat = Files.readString(Path.of("/proc/self/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      user = Long.parseLong(fields[11]) / 100.0;
      system = Long.parseLong(fields[12]) / 100.0;
    } catch (IOException notLinux) {
      user =
          ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
    }
    return new TreeMap<>(
        Map.of("used_cpu_sys", format("%.6f", system), "used_cpu_user", format("%.6f", user)));
  }

  private static void addCommands(
      CommandStatistics statistics, Map<String, Map<String, Object>> sections) {
    Map<String, Object> counts = new LinkedHashMap<>();
    Map<String, Object> percentiles = new LinkedHashMap<>();
    statistics
        .calls()
        .forEach((name, calls) -> {
          Latencies.Counts times = calls.times().counts();
          long total = times.total();
          String usec =
              "usec="
                  + times.nanos() / 1000
                  + ",usec_per_call="
                  + format("%.2f", times.nanos() / 1e3 / Math.max(1, total));
          counts.put(
              "cmdstat_" + name,
              "calls=%s,%s,rejected_calls=%s,failed_calls=%s"
                  .formatted(
                      total + calls.inScripts().sum(), usec, calls.rejected(), calls.failed()));
          if (total > 0) {
            percentiles.put(
                "latency_percentiles_usec_" + name,
                Stream.of("50", "99", "99.9")
                    .map(p ->
                        "p"
                            + p
                            + "="
                            + times.within(Double.parseDouble(p) / 100).toNanos() / 1000
                            + ".000")
                    .collect(Collectors.joining(",")));
          }
        });
    sections.put("Commandstats", counts);
    sections.put("Latencystats", percentiles);
  }

  private static String format(String pattern, double number) {
    return String.format(Locale.ROOT, pattern, number);
  }

  private static long countKeys(Stream<BlockingCall> calls) {
    return calls.flatMap(call -> call.keys().stream()).distinct().count();
  }

  private static boolean waits(Client client) {
    return client.stats().is(ClientStats.ClientFlag.WAITS);
  }
}
