package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.Status;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.command.key.MemoryCommands;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Commands about the server, such as {@code INFO}, {@code ROLE} and {@code TIME}. */
public final class ServerCommands {
  private static final String KEYSPACE = "Keyspace";

  private ServerCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        server("info", -1, ServerCommands::info).alone().also(Category.DANGEROUS),
        server("role", 1, ServerCommands::role)
            .fast()
            .noScript()
            .also(Category.ADMIN, Category.DANGEROUS),
        CommandRow.parent("module"),
        CommandRow.plain("module|list", 2, _ -> Plan.now(BuiltInModule.list())).admin(Need.USER),
        CommandRow.help("module"),
        CommandRow.plain("memory|stats", 2, ServerCommands::memoryStats).needs(Need.STATUS).alone(),
        server("time", 1, ServerCommands::time).fast(),
        CommandRow.write("swapdb", 3, ServerCommands::swap)
            .keys(KeySpec.NONE)
            .fast()
            .also(Category.KEYSPACE, Category.DANGEROUS));
  }

  private static Plan swap(Call call) {
    throw call.redirects()
        ? CommandException.inClusterMode("SWAPDB")
        : CommandException.own(
            "SWAPDB is not supported, since it would rewrite all keys of both databases: use SELECT or MOVE");
  }

  private static Plan time(Call call) {
    return new Plan.Now(() -> {
      long now = call.backend().clock().epochMicros();
      return Reply.array(
          Reply.bulk(Long.toString(now / 1_000_000)), Reply.bulk(Long.toString(now % 1_000_000)));
    });
  }

  private static Plan role(Call call) {
    return Plan.now(ReplicationRole.role(call.backend()));
  }

  private static CompletionStage<Status.Node> status(Call call) {
    return call.node().administration().node();
  }

  private static Plan memoryStats(Call call) {
    return new Plan.Later(whenDone ->
        status(call)
            .thenCompose(node -> sizes(call, node))
            .thenApply(sizes ->
                MemoryCommands.stats(
                    InfoSections.text(sections(call, true, InfoSections.MEMORY::equals)),
                    LongStream.of(sizes).sum()))
            .whenComplete((stats, failure) ->
                whenDone.accept(failure == null ? Reply.of(stats) : Reply.error(Errors.INTERNAL))));
  }

  /** {@code INFO}: details of this node. Only the counts of clients and keys need other nodes. */
  private static Plan info(Call call) {
    Predicate<String> wants = InfoSections.wantedBy(call.words());
    if (!call.node().meets(Need.STATUS)) {
      return new Plan.Now(() -> text(sections(call, false, wants)));
    }
    if (!wants.test(KEYSPACE)
        && !wants.test(InfoSections.MEMORY)
        && !wants.test(InfoSections.CLIENTS)) {
      return new Plan.Now(() -> text(sections(call, true, wants)));
    }
    return new Plan.Later(whenDone ->
        status(call)
            .thenCompose(node -> withReplicas(call, node, wants))
            .thenCompose(sections -> withAllClients(call, sections))
            .whenComplete((sections, failure) ->
                whenDone.accept(text(failure == null ? sections : sections(call, false, wants)))));
  }

  private static Map<String, Map<String, Object>> sections(
      Call call, boolean detailed, Predicate<String> wants) {
    return new InfoSections(
            call.backend(),
            Optional.of(call.router().keyspace()),
            call.node().shards(),
            call.backend().outages().affect(call.client()))
        .sections(detailed, wants);
  }

  private static Reply text(Map<String, Map<String, Object>> sections) {
    return Reply.verbatim(InfoSections.text(sections));
  }

  private static CompletionStage<Map<String, Map<String, Object>>> withAllClients(
      Call call, Map<String, Map<String, Object>> sections) {
    Map<String, Object> clients = sections.get(InfoSections.CLIENTS);
    return clients == null
        ? CompletableFuture.completedFuture(sections)
        : ClusterClients.censusOfAll(call)
            .thenApply(sums -> {
              clients.put("memdi_node_clients", call.backend().clients().open().size());
              clients.putAll(sums);
              return sections;
            });
  }

  /** Adds the figures that need a read of this node's replicas. */
  private static CompletionStage<Map<String, Map<String, Object>>> withReplicas(
      Call call, Status.Node node, Predicate<String> wants) {
    Map<String, Map<String, Object>> sections = sections(call, true, wants);
    Duration timeout = call.client().options().timeout();
    CompletionStage<Map<String, Map<String, Object>>> withScripts =
        call.node()
            .loadedScripts(call.router().keyspace(), node.replicas(), timeout)
            .thenApply(scripts -> {
              Map<String, Object> memory = sections.get(InfoSections.MEMORY);
              if (memory != null) {
                memory.put("number_of_cached_scripts", scripts);
              }
              return sections;
            });
    if (!wants.test(KEYSPACE)) {
      return withScripts;
    }
    return sizes(call, node)
        .thenApply(sizes -> databases(call, sizes))
        .thenCombine(
            withScripts,
            (lines, _) -> {
              sections.put(KEYSPACE, lines);
              return sections;
            });
  }

  /** The number of keys in each database. */
  private static CompletionStage<long[]> sizes(Call call, Status.Node node) {
    Router router = call.router();
    Keyspace keyspace = router.keyspace();
    if (!keyspace.isLeaderless()) {
      return call.node()
          .databaseSizes(keyspace, node.replicas(), call.client().options().timeout());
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
    return CompletableFuture.completedFuture(new long[] {keys});
  }

  private static Map<String, Object> databases(Call call, long... sizes) {
    Map<String, Object> lines = new LinkedHashMap<>();
    for (int n = 0; n < sizes.length; n++) {
      if (sizes[n] > 0) {
        long withTtl =
            call.backend().statistics().node().keys().withTtl(call.router().keyspace(), n);
        long expires = Math.clamp(withTtl, 0, sizes[n]); // also has keys that are about to go
        lines.put("db" + n, "keys=" + sizes[n] + ",expires=" + expires + ",avg_ttl=0");
      }
    }
    return lines;
  }
}
