package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.command.scan.Glob;
import dev.memdi.edge.resp.client.ChannelKind;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.client.GuardedNode;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.memory.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Commands that publish messages and subscribe to channels. */
public final class PubSubCommands {

  private PubSubCommands() {}

  /** Shard channels count as keys: clients of Redis Cluster find their node by the slot. */
  public static List<CommandRow> rows() {
    return List.of(
        pubsub("publish", 3, call -> publish(call, false)).needs(Need.PUBLISH).fast(),
        pubsub("spublish", 3, call -> publish(call, true))
            .needs(Need.PUBLISH)
            .keys(KeySpec.ONE)
            .fast(),
        subscribe("subscribe", ChannelKind.CHANNEL),
        subscribe("psubscribe", ChannelKind.PATTERN),
        subscribe("ssubscribe", ChannelKind.SHARD).keys(KeySpec.ALL),
        unsubscribe("unsubscribe", ChannelKind.CHANNEL),
        unsubscribe("punsubscribe", ChannelKind.PATTERN),
        unsubscribe("sunsubscribe", ChannelKind.SHARD).keys(KeySpec.ALL),
        parent("pubsub"),
        query("pubsub|channels", call -> names(call, ChannelKind.CHANNEL)),
        query("pubsub|shardchannels", call -> names(call, ChannelKind.SHARD)),
        query("pubsub|numsub", call -> subscribers(call, ChannelKind.CHANNEL)),
        query("pubsub|shardnumsub", call -> subscribers(call, ChannelKind.SHARD)),
        pubsub("pubsub|numpat", 2, PubSubCommands::patternCount),
        help("pubsub"));
  }

  private static CommandRow pubsub(String name, int arity, Command.Action action) {
    return server(name, arity, action).flags(Flag.PUBSUB);
  }

  private static CommandRow query(String name, Command.Action action) {
    return pubsub(name, -2, action).needs(Need.SUBSCRIBE);
  }

  private static Plan patternCount(Call call) {
    return new Plan.Now(
        () -> Reply.integer(call.backend().subscriptions().countNames(ChannelKind.PATTERN)));
  }

  private static Plan publish(Call call, boolean sharded) {
    checkPublish(call); // before a transaction queues it
    GuardedNode node = call.node();
    return new Plan.Now(() -> Reply.integer(send(call, node, sharded)));
  }

  private static long send(Call call, GuardedNode node, boolean sharded) {
    return sharing(call, () -> node.publish(sharded, call.argument(1), call.argument(2)));
  }

  /**
   * Lets a coordinator publish the message, in order with those of the scripts that it runs. A
   * frozen keyspace runs none, so this node publishes it then.
   */
  public static Plan relay(Call call) {
    checkPublish(call);
    boolean sharded = call.command().name().equals("spublish");
    return Plan.one(
        new Step.Script(call.words(), List.of(), call.database(), call.epochMillis(), call.seed()),
        answers ->
            answers.outcome(0).isRefusedAs(RefusalKind.FROZEN)
                ? ReplyValue.integer(send(call, call.node(), sharded))
                : answers.replied(0));
  }

  private static void checkPublish(Call call) {
    call.node().checkPublish(call.argument(1));
    if (call.backend().memory().account().hasLentMemoryForPublishing(call.argument(2).length())) {
      throw new CommandException(MemoryAccount.LENT);
    }
  }

  /** The client gets the reply when the other nodes have handled what the command sends them. */
  static Plan shared(Call call, Supplier<Reply> command) {
    return new Plan.Now(() -> sharing(call, command));
  }

  private static <T> T sharing(Call call, Supplier<T> command) {
    Clients clients = call.backend().clients();
    long before = clients.peers().position();
    T reply = command.get();
    if (clients.peers().position() != before) {
      clients.awaitPeers(call.client());
    }
    return reply;
  }

  private static CommandRow subscribe(String name, ChannelKind kind) {
    return pubsub(name, -2, call -> subscribe(call, kind)).needs(Need.SUBSCRIBE).noScript().alone();
  }

  private static Plan subscribe(Call call, ChannelKind kind) {
    List<Bytes> names = call.words().subList(1, call.size());
    names.forEach(name -> call.node().checkSubscribe(kind, name)); // all or nothing
    return shared(
        call,
        () -> {
          List<Reply> replies = new ArrayList<>();
          for (Bytes name : names) {
            call.backend().subscriptions().subscribe(call.client(), kind, name);
            replies.add(confirmation(call, kind, kind.subscribe(), Reply.bulk(name)));
          }
          return new Reply.Pushed(replies);
        });
  }

  private static CommandRow unsubscribe(String name, ChannelKind kind) {
    return pubsub(name, -1, call -> unsubscribe(call, kind)).noScript().alone();
  }

  private static Plan unsubscribe(Call call, ChannelKind kind) {
    List<Bytes> named = call.words().subList(1, call.size());
    return shared(
        call,
        () -> {
          Set<Bytes> subscribed = call.client().channels().names(kind);
          List<Bytes> names = named.isEmpty() ? List.copyOf(subscribed) : named;
          List<Reply> replies = new ArrayList<>();
          for (Bytes name : names) {
            call.backend().subscriptions().unsubscribe(call.client(), kind, name);
            replies.add(confirmation(call, kind, kind.unsubscribe(), Reply.bulk(name)));
          }
          if (names.isEmpty()) {
            replies.add(confirmation(call, kind, kind.unsubscribe(), Reply.NULL));
          }
          return new Reply.Pushed(replies);
        });
  }

  /** Has the number of the client's subscriptions at this moment. */
  static Reply confirmation(Call call, ChannelKind kind, Bytes action, Reply name) {
    int subscribed = call.client().channels().countFor(kind);
    return out -> {
      out.push(3);
      out.bulk(action);
      name.write(out);
      out.integer(subscribed);
    };
  }

  private static Plan names(Call call, ChannelKind kind) {
    call.checkAtMostOneArgument();
    Glob glob = Glob.of(call.size() == 3 ? call.argument(2) : Bytes.utf8("*"));
    return new Plan.Now(() ->
        Reply.array(
            call.node().subscribedNames(kind).stream()
                .filter(name -> glob.matches(name) && call.node().mayReceive(name))
                .sorted()
                .map(Reply::bulk)
                .toList()));
  }

  private static Plan subscribers(Call call, ChannelKind kind) {
    GuardedNode node = call.node();
    if (!node.user().grants().areRedisRules()) {
      call.words().subList(2, call.size()).forEach(name -> node.checkSubscribe(kind, name));
    }
    return new Plan.Now(() -> {
      List<Reply> counts = new ArrayList<>();
      for (int at = 2; at < call.size(); at++) {
        Bytes name = call.argument(at);
        counts.add(Reply.bulk(name));
        counts.add(Reply.integer(node.mayReceive(name) ? node.subscribers(kind, name) : 0));
      }
      return Reply.array(counts);
    });
  }
}
