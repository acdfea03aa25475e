package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;
import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.command.scan.Glob;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.cluster.RedisAddress;
import dev.memdi.edge.resp.cluster.RedisNode;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** {@code SENTINEL}: each node names the primary, as a Sentinel of Redis names its master. */
public final class SentinelCommands {
  private SentinelCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("sentinel"),
        query("get-master-addr-by-name", 3, SentinelCommands::address),
        query("master", 3, call -> describe(call, name(call))),
        query("masters", 2, SentinelCommands::describeAll),
        query("sentinels", 3, SentinelCommands::others),
        query("replicas", 3, SentinelCommands::replicas),
        query("slaves", 3, SentinelCommands::replicas),
        query("ckquorum", 3, SentinelCommands::checkQuorum),
        query("myid", 2, call -> Reply.bulk(RedisNode.id(call.backend().shared().self().name()))),
        query("reset", 3, SentinelCommands::reset).admin(Need.OPERATE),
        server("sentinel|failover", 3, SentinelCommands::failover).admin(Need.OPERATE).noMulti(),
        help("sentinel"));
  }

  private static CommandRow query(String name, int arity, Function<Call, Reply> reply) {
    return server("sentinel|" + name, arity, call -> Plan.now(reply.apply(call))).noScript();
  }

  /** Empty at a node that starts or is cut off, since it may name another node than the rest. */
  static Optional<RedisNode> knownPrimary(Call call) {
    return call.backend()
        .sentinels()
        .primary(call.client().local())
        .filter(_ -> call.backend().outages().isInTouch());
  }

  /** The error makes clients ask the next Sentinel. */
  private static RedisNode primary(Call call) {
    return knownPrimary(call).orElseThrow(Outages::loading);
  }

  private static boolean isKnownName(Call call) {
    var _ = primary(call);
    return call.backend().sentinels().names().contains(call.text(2));
  }

  private static String name(Call call) {
    refuseIf(!isKnownName(call), "No such master with that name");
    return call.text(2);
  }

  private static Reply address(Call call) {
    RedisAddress address = primary(call).address();
    return isKnownName(call)
        ? Reply.array(Reply.bulk(address.host()), number(address.port()))
        : Reply.NULL_ARRAY;
  }

  private static Reply describeAll(Call call) {
    return Reply.arrayOf(call.backend().sentinels().names(), name -> describe(call, name));
  }

  private static Reply describe(Call call, String name) {
    Sentinels sentinels = call.backend().sentinels();
    RedisNode primary = primary(call);
    Map<String, Reply> fields = fields(name, primary.address(), primary.id(), "master");
    addLink(call, sentinels.reaches(primary.name()), fields);
    addRole("master", fields);
    fields.put("config-epoch", number(0));
    fields.put("num-slaves", number(sentinels.replicas(primary).size()));
    fields.put("num-other-sentinels", number(sentinels.others().size()));
    fields.put("quorum", number(sentinels.quorum()));
    fields.put(
        "failover-timeout", number(call.backend().settings().requests().timeout().toMillis()));
    fields.put("parallel-syncs", number(1));
    return Reply.map(fields);
  }

  private static Reply others(Call call) {
    var _ = name(call);
    return Reply.arrayOf(call.backend().sentinels().others(), node -> other(call, node));
  }

  private static Reply other(Call call, Sentinels.Other node) {
    String id = RedisNode.id(node.name());
    Map<String, Reply> fields = fields(id, node.address(), id, flags("sentinel", node));
    addLink(call, node.isUp(), fields);
    return Reply.map(fields);
  }

  private static String flags(String role, Sentinels.Other node) {
    return node.isUp() ? role : "s_down," + role + ",disconnected";
  }

  /** Nodes know only whether another one answers. If not, it has been silent at least so long. */
  private static void addLink(Call call, boolean isUp, Map<String, Reply> fields) {
    long downAfter = call.backend().settings().raft().suspectAfter().max().toMillis();
    fields.put("link-pending-commands", number(0));
    fields.put("link-refcount", number(1));
    for (String since : List.of("last-ping-sent", "last-ok-ping-reply", "last-ping-reply")) {
      fields.put(since, number(isUp ? 0 : downAfter));
    }
    fields.put("down-after-milliseconds", number(downAfter));
  }

  private static void addRole(String role, Map<String, Reply> fields) {
    fields.put("info-refresh", number(0));
    fields.put("role-reported", Reply.bulk(role));
    fields.put("role-reported-time", number(0));
  }

  private static Map<String, Reply> fields(
      String name, RedisAddress address, String id, String flags) {
    Map<String, Reply> fields = new LinkedHashMap<>();
    fields.put("name", Reply.bulk(name));
    fields.put("ip", Reply.bulk(address.host()));
    fields.put("port", number(address.port()));
    fields.put("runid", Reply.bulk(id));
    fields.put("flags", Reply.bulk(flags));
    return fields;
  }

  private static Reply number(long value) {
    return Reply.bulk(Long.toString(value));
  }

  private static Reply replicas(Call call) {
    var _ = name(call);
    RedisNode primary = primary(call);
    List<Sentinels.Other> replicas = call.backend().sentinels().replicas(primary);
    return Reply.arrayOf(replicas, node -> replica(call, node, primary.address()));
  }

  private static Reply replica(Call call, Sentinels.Other node, RedisAddress master) {
    RedisAddress address = node.address();
    Map<String, Reply> fields =
        fields(address.toString(), address, RedisNode.id(node.name()), flags("slave", node));
    addLink(call, node.isUp(), fields);
    addRole("slave", fields);
    fields.put("master-link-down-time", number(0));
    fields.put("master-link-status", Reply.bulk(node.isUp() ? "ok" : "err"));
    fields.put("master-host", Reply.bulk(master.host()));
    fields.put("master-port", number(master.port()));
    fields.put("slave-priority", number(ReplicationRole.PRIORITY));
    fields.put("slave-repl-offset", number(0));
    fields.put("replica-announced", number(1));
    return Reply.map(fields);
  }

  private static Reply checkQuorum(Call call) {
    var _ = name(call);
    Sentinels sentinels = call.backend().sentinels();
    long usable = sentinels.usable();
    return usable >= sentinels.quorum()
        ? Reply.simple(
            "OK %d usable Sentinels. Quorum and failover authorization can be reached"
                .formatted(usable))
        : Reply.error(
            "NOQUORUM %d usable Sentinels. Not enough available Sentinels to reach the majority"
                .formatted(usable));
  }

  /** Only counts the names that match: there is no state to forget. */
  private static Reply reset(Call call) {
    Glob pattern = Glob.of(call.argument(2));
    return Reply.integer(
        call.backend().sentinels().names().stream()
            .filter(name -> pattern.matches(Bytes.utf8(name)))
            .count());
  }

  private static Plan failover(Call call) {
    var _ = name(call);
    String from = primary(call).name();
    return new Plan.Later(whenDone ->
        call.backend()
            .sentinels()
            .handOver(from)
            .thenApply(done ->
                done
                    ? Reply.OK
                    : Reply.error("NOGOODSLAVE no other node has taken over: see memdi status"))
            .thenAccept(whenDone));
  }
}
