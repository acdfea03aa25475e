package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Need;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.config.TlsSettings;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.HelpText;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.dispatch.Redirection;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** {@code CLUSTER}: slots and nodes, for clients of Redis Cluster. */
public final class ClusterCommands {
  private static final String FLAGS = "stale";
  private static final String MODE = "loading,stale,fast";

  private ClusterCommands() {}

  public static List<Command> rows() {
    CommandRow row = new CommandRow("cluster");
    CommandRow connection = row.also(Category.CONNECTION);
    return List.of(
        row.parent("cluster", "Slots and nodes of the cluster"),
        row.alone(
            "cluster|slots",
            2,
            "loading,stale",
            Need.USER,
            "Lists ranges of slots, each with its leader and its replicas",
            call -> later(call, ClusterCommands::slots)),
        row.alone(
            "cluster|shards",
            2,
            "loading,stale",
            Need.USER,
            "Lists the shards with their slots and nodes",
            call -> later(call, map -> shards(map, hasTls(call)))),
        row.alone(
            "cluster|nodes",
            2,
            FLAGS,
            Need.USER,
            "Lists the nodes, each with the slots that it leads",
            call -> later(call, ClusterText::nodes)),
        row.alone(
            "cluster|info",
            2,
            FLAGS,
            Need.USER,
            "Returns the state of the cluster: whether this node knows a leader for every slot",
            call -> later(call, ClusterText::info)),
        row.batched(
            "cluster|myid",
            2,
            FLAGS,
            Need.USER,
            "Returns the ID of this node, which stays the same after a restart",
            call -> Plan.now(Reply.bulk(RedisNode.id(call.backend().self().name())))),
        row.batched(
            "cluster|keyslot",
            3,
            FLAGS,
            Need.USER,
            "Returns the hash slot of a key",
            call -> Plan.now(Reply.integer(HashSlot.of(new Key(call.word(2)))))),
        row.noMulti(
            "cluster|countkeysinslot",
            3,
            FLAGS,
            Need.OPERATE,
            "Returns the number of keys in a slot; reads all keys and values of its shard",
            SlotKeys::count),
        row.noMulti(
            "cluster|getkeysinslot",
            4,
            FLAGS,
            Need.OPERATE,
            "Returns some keys of a slot; reads keys and values of its shard until it has enough",
            SlotKeys::list),
        row.batched(
            "cluster|help",
            2,
            "loading,stale",
            Need.USER,
            "Lists the subcommands of CLUSTER",
            HelpText::plan),
        connection.alone(
            "readonly",
            1,
            MODE,
            Need.USER,
            "Lets this connection read from the replicas of this node; has no effect unless"
                + " redirect is on",
            ClusterCommands::readOnly),
        connection.alone(
            "readwrite",
            1,
            MODE,
            Need.USER,
            "Ends the effect of READONLY",
            ClusterCommands::readWrite));
  }

  private static Plan later(Call call, Function<SlotMap, Reply> answer) {
    return new Plan.Later(
        whenDone -> SlotMap.of(call).thenAccept(map -> whenDone.accept(answer.apply(map))));
  }

  private static Reply slots(SlotMap map) {
    List<Reply> runs = new ArrayList<>();
    for (SlotMap.Run run : map.runs()) {
      List<Reply> about = new ArrayList<>();
      about.add(Reply.integer(run.from()));
      about.add(Reply.integer(run.to()));
      about.add(node(run.leader()));
      run.copies().forEach(copy -> about.add(node(copy)));
      runs.add(Reply.array(about));
    }
    return Reply.array(runs);
  }

  private static Reply node(RedisNode node) {
    List<Reply> nothingMore = List.of();
    return Reply.array(
        List.of(
            Reply.bulk(node.address().host()),
            Reply.integer(node.address().port()),
            Reply.bulk(node.id()),
            Reply.array(nothingMore)));
  }

  /** Whether clients can use TLS: all nodes have the same setting. */
  private static boolean hasTls(Call call) {
    TlsSettings tls = call.backend().settings().tls();
    return tls.isOn() && tls.clients() != TlsSettings.Clients.OFF;
  }

  private static Reply shards(SlotMap map, boolean hasTls) {
    List<Reply> shards = new ArrayList<>();
    for (SlotMap.Run run : map.runs()) {
      List<Reply> nodes = new ArrayList<>();
      nodes.add(member(run.leader(), "master", run, hasTls));
      run.copies().forEach(copy -> nodes.add(member(copy, "replica", run, hasTls)));
      Map<String, Reply> shard = new LinkedHashMap<>();
      shard.put("slots", Reply.array(List.of(Reply.integer(run.from()), Reply.integer(run.to()))));
      shard.put("nodes", Reply.array(nodes));
      shards.add(Reply.map(shard));
    }
    return Reply.array(shards);
  }

  private static Reply member(RedisNode node, String role, SlotMap.Run run, boolean hasTls) {
    Map<String, Reply> about = new LinkedHashMap<>();
    about.put("id", Reply.bulk(node.id()));
    about.put("port", Reply.integer(node.address().port()));
    if (hasTls) {
      about.put("tls-port", Reply.integer(node.address().port())); // there is only one port
    }
    about.put("ip", Reply.bulk(node.address().host()));
    about.put("endpoint", Reply.bulk(node.address().host()));
    about.put("role", Reply.bulk(role));
    about.put("replication-offset", Reply.integer(run.shard().commitIndex()));
    about.put("health", Reply.bulk("online"));
    return Reply.map(about);
  }

  private static Plan readOnly(Call call) {
    Redirection redirection = call.backend().redirection();
    return new Plan.Now(() -> {
      if (redirection.isOn()) {
        call.client().readLocally(redirection::isLedElsewhere);
      }
      return Reply.OK;
    });
  }

  private static Plan readWrite(Call call) {
    return new Plan.Now(() -> {
      call.client().readAtLeaders();
      return Reply.OK;
    });
  }
}
