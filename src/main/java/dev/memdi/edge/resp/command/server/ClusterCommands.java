package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.plain;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.command.CommandException;
import dev.memdi.config.TlsSettings;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.cluster.Redirection;
import dev.memdi.edge.resp.cluster.RedisNode;
import dev.memdi.edge.resp.cluster.SlotMap;
import dev.memdi.edge.resp.cluster.Topology;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** {@code CLUSTER}: slots and nodes, for clients of Redis Cluster. */
public final class ClusterCommands {

  private ClusterCommands() {}

  public static List<CommandRow> rows() {
    return Stream.of(
            parent("cluster"),
            server("cluster|slots", 2, call -> later(call, ClusterCommands::slots)).alone(),
            server("cluster|shards", 2, call -> later(call, map -> shards(map, hasTls(call))))
                .alone(),
            stale("cluster|nodes", 2, call -> later(call, ClusterCommands::nodes)).alone(),
            stale("cluster|info", 2, call -> later(call, ClusterCommands::info)).alone(),
            stale("cluster|myid", 2, ClusterCommands::myId),
            stale("cluster|keyslot", 3, ClusterCommands::keySlot),
            stale("cluster|countkeysinslot", 3, SlotKeys::count).needs(Need.OPERATE).noMulti(),
            stale("cluster|getkeysinslot", 4, SlotKeys::list).needs(Need.OPERATE).noMulti(),
            help("cluster"),
            connection("readonly", ClusterCommands::readOnly),
            connection("readwrite", call -> Plan.ok(call.client()::readAtLeaders)))
        .map(row -> row.checkedBy(ClusterCommands::requireSupport))
        .toList();
  }

  /** Redirects need these commands, whatever the setting says. */
  private static void requireSupport(Call call) {
    if (!call.redirects() && !call.backend().settings().node().resp().clusterCommands()) {
      throw new CommandException("ERR This instance has cluster support disabled");
    }
  }

  private static CommandRow stale(String name, int arity, Command.Action action) {
    return plain(name, arity, action).flags(Flag.STALE);
  }

  private static CommandRow connection(String name, Command.Action action) {
    return server(name, 1, action).fast().alone().also(Category.CONNECTION);
  }

  private static Plan myId(Call call) {
    return Plan.now(Reply.bulk(RedisNode.id(call.backend().shared().self().name())));
  }

  private static Plan keySlot(Call call) {
    return Plan.now(Reply.integer(HashSlot.of(new Key(call.argument(2)))));
  }

  private static Plan later(Call call, Function<SlotMap, Reply> reply) {
    Client client = call.client();
    Topology topology = call.backend().topology();
    return new Plan.Later(whenDone ->
        topology
            .slotMap(client.router().keyspace(), client.local())
            .thenApply(map ->
                call.redirects() || !call.hasLeaders()
                    ? map
                    : topology.withOneMaster(map, client.scansReplicas()))
            .thenApply(reply)
            .thenAccept(whenDone));
  }

  private static Reply slots(SlotMap map) {
    List<Reply> ranges = new ArrayList<>();
    for (SlotMap.Range range : map.ranges()) {
      List<Reply> about = new ArrayList<>();
      about.add(Reply.integer(range.from()));
      about.add(Reply.integer(range.to()));
      about.add(node(range.leader()));
      range.replicas().forEach(replica -> about.add(node(replica)));
      ranges.add(Reply.array(about));
    }
    return Reply.array(ranges);
  }

  private static Reply node(RedisNode node) {
    return Reply.array(
        Reply.bulk(node.address().host()),
        Reply.integer(node.address().port()),
        Reply.bulk(node.id()),
        Reply.array());
  }

  /** Whether clients can use TLS: all nodes have the same setting. */
  private static boolean hasTls(Call call) {
    TlsSettings tls = call.backend().settings().tls();
    return tls.isOn() && tls.clients() != TlsSettings.Clients.OFF;
  }

  private static Reply shards(SlotMap map, boolean hasTls) {
    List<Reply> shards = new ArrayList<>();
    for (SlotMap.Range range : map.ranges()) {
      List<Reply> nodes = new ArrayList<>();
      nodes.add(member(range.leader(), "master", range, hasTls));
      range.replicas().forEach(replica -> nodes.add(member(replica, "replica", range, hasTls)));
      Map<String, Reply> shard = new LinkedHashMap<>();
      shard.put("slots", Reply.array(Reply.integer(range.from()), Reply.integer(range.to())));
      shard.put("nodes", Reply.array(nodes));
      shards.add(Reply.map(shard));
    }
    return Reply.array(shards);
  }

  private static Reply member(RedisNode node, String role, SlotMap.Range range, boolean hasTls) {
    Map<String, Reply> about = new LinkedHashMap<>();
    about.put("id", Reply.bulk(node.id()));
    about.put("port", Reply.integer(node.address().port()));
    if (hasTls) {
      about.put("tls-port", Reply.integer(node.address().port())); // there is only one port
    }
    about.put("ip", Reply.bulk(node.address().host()));
    about.put("endpoint", Reply.bulk(node.address().host()));
    about.put("role", Reply.bulk(role));
    about.put("replication-offset", Reply.integer(range.shard().commitIndex()));
    about.put("health", Reply.bulk("online"));
    return Reply.map(about);
  }

  private static Plan readOnly(Call call) {
    Redirection redirection = call.backend().redirection();
    return redirection.isOn()
        ? Plan.ok(() -> call.client().readLocally(redirection::isLedElsewhere))
        : Plan.now(Reply.OK);
  }

  /**
   * A node without slots is a replica of the first master. The format allows no node to be both.
   */
  private static Reply nodes(SlotMap map) {
    StringBuilder text = new StringBuilder();
    for (RedisNode node : map.nodes()) {
      text.append(node.id()).append(' ').append(node.address()).append('@').append(node.bus());
      text.append(node.equals(map.self()) ? " myself," : " ");
      text.append(
          map.ledBy(node).isEmpty()
              ? "slave " + map.ranges().getFirst().leader().id()
              : "master -");
      text.append(" 0 0 ").append(epoch(map.ledBy(node))).append(" connected");
      appendRanges(map.ledBy(node), text);
      text.append('\n');
    }
    return Reply.verbatim(text.toString());
  }

  private static long epoch(List<SlotMap.Range> ranges) {
    return ranges.stream().mapToLong(range -> range.shard().term()).max().orElse(0);
  }

  /** Merges adjacent ranges. */
  private static void appendRanges(List<SlotMap.Range> ranges, StringBuilder text) {
    int at = 0;
    while (at < ranges.size()) {
      int from = ranges.get(at).from();
      while (at + 1 < ranges.size() && ranges.get(at + 1).from() == ranges.get(at).to() + 1) {
        at++;
      }
      int to = ranges.get(at).to();
      text.append(' ').append(from).append(from == to ? "" : "-" + to);
      at++;
    }
  }

  private static Reply info(SlotMap map) {
    int led =
        map.ranges().stream().filter(SlotMap.Range::known).mapToInt(SlotMap.Range::slots).sum();
    long leaders = map.ranges().stream().map(SlotMap.Range::leader).distinct().count();
    StringBuilder text = new StringBuilder();
    line(text, "cluster_state", led == HashSlot.SLOTS ? "ok" : "fail");
    line(text, "cluster_slots_assigned", HashSlot.SLOTS);
    line(text, "cluster_slots_ok", led);
    line(text, "cluster_slots_pfail", HashSlot.SLOTS - led);
    line(text, "cluster_slots_fail", 0);
    line(text, "cluster_known_nodes", map.nodes().size());
    line(text, "cluster_size", leaders);
    line(text, "cluster_current_epoch", epoch(map.ranges()));
    line(text, "cluster_my_epoch", epoch(map.ledBy(map.self())));
    return Reply.verbatim(text.toString());
  }

  private static void line(StringBuilder text, String name, Object value) {
    text.append(name).append(':').append(value).append("\r\n");
  }
}
