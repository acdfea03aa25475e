package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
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
        query("myid", 2, call -> Reply.bulk(RedisNode.id(call.backend().self().name()))),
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
    if (!isKnownName(call)) {
      throw new CommandException("ERR No such master with that name");
    }
    return call.text(2);
  }

  private static Reply address(Call call) {
    RedisAddress address = primary(call).address();
    return isKnownName(call)
        ? Reply.array(Reply.bulk(address.host()), number(address.port()))
        : Reply.NULL_ARRAY;
  }

  private static Reply describeAll(Call call) {
    return Reply.array(
        call.backend().sentinels().names().stream().map(name -> describe(call, name)).toList());
  }

  private static Reply describe(Call call, String name) {
    Sentinels sentinels = call.backend().sentinels();
    RedisNode primary = primary(call);
    Map<String, Reply> fields = fields(name, primary.address(), primary.id(), "master");
    fields.put("num-slaves", number(0));
    fields.put("num-other-sentinels", number(sentinels.others().size()));
    fields.put("quorum", number(sentinels.quorum()));
    return Reply.map(fields);
  }

  private static Reply others(Call call) {
    var _ = name(call);
    return Reply.array(
        call.backend().sentinels().others().stream().map(SentinelCommands::other).toList());
  }

  private static Reply other(Sentinels.Other node) {
    String id = RedisNode.id(node.name());
    String flags = node.isUp() ? "sentinel" : "s_down,sentinel,disconnected";
    return Reply.map(fields(id, node.address(), id, flags));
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

  private static Reply number(int value) {
    return Reply.bulk(Integer.toString(value));
  }

  /** Every node takes writes, so none has the role that clients expect of a replica. */
  private static Reply replicas(Call call) {
    var _ = name(call);
    return Reply.array();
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
    Glob pattern = Glob.of(call.word(2));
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
