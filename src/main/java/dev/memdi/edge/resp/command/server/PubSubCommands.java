package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.HelpText;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.ChannelKind;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.GuardedNode;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Glob;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Commands that publish messages and subscribe to channels. */
public final class PubSubCommands {
  private static final String PUBLISH = "pubsub,loading,stale,fast";
  private static final String SUBSCRIBE = "pubsub,noscript,loading,stale";
  private static final String ASK = "pubsub,loading,stale";

  private PubSubCommands() {}

  public static List<Command> rows() {
    CommandRow row = new CommandRow("pubsub");
    List<Command> rows = new ArrayList<>();
    rows.add(
        row.batched(
            "publish",
            3,
            PUBLISH,
            Need.PUBLISH,
            "Publishes a message on all nodes; returns the number of receivers on this node",
            call -> publish(call, false)));
    rows.add(
        row.batched(
            "spublish",
            3,
            PUBLISH,
            Need.PUBLISH,
            Command.Keys.ONE,
            "Publishes a message on a shard channel; otherwise the same as PUBLISH",
            call -> publish(call, true)));
    rows.add(subscribe(row, ChannelKind.CHANNEL, "Subscribes to channels"));
    rows.add(
        subscribe(
            row, ChannelKind.PATTERN, "Subscribes to the channels whose names match patterns"));
    rows.add(subscribe(row, ChannelKind.SHARD, "Subscribes to shard channels"));
    rows.add(
        unsubscribe(
            row, ChannelKind.CHANNEL, "Unsubscribes from channels; from all if none is given"));
    rows.add(
        unsubscribe(
            row, ChannelKind.PATTERN, "Unsubscribes from patterns; from all if none is given"));
    rows.add(
        unsubscribe(
            row, ChannelKind.SHARD, "Unsubscribes from shard channels; from all if none is given"));
    rows.addAll(questions(row));
    return rows;
  }

  private static Command subscribe(CommandRow row, ChannelKind kind, String summary) {
    return row.alone(
        kind.subscribe().utf8(),
        -2,
        SUBSCRIBE,
        Need.SUBSCRIBE,
        keys(kind),
        summary,
        call -> subscribe(call, kind));
  }

  private static Command unsubscribe(CommandRow row, ChannelKind kind, String summary) {
    return row.alone(
        kind.unsubscribe().utf8(),
        -1,
        SUBSCRIBE,
        Need.USER,
        keys(kind),
        summary,
        call -> unsubscribe(call, kind));
  }

  /**
   * Gives shard channels a key position: clients of Redis Cluster find their node by the slot, as
   * for a key.
   */
  private static Command.Keys keys(ChannelKind kind) {
    return kind == ChannelKind.SHARD ? Command.Keys.ALL : Command.Keys.NONE;
  }

  private static List<Command> questions(CommandRow row) {
    return List.of(
        row.parent("pubsub", "Subscriptions on this node"),
        row.batched(
            "pubsub|channels",
            -2,
            ASK,
            Need.SUBSCRIBE,
            "Lists the channels that clients of this node are subscribed to",
            call -> names(call, ChannelKind.CHANNEL)),
        row.batched(
            "pubsub|shardchannels",
            -2,
            ASK,
            Need.SUBSCRIBE,
            "Lists the shard channels that clients of this node are subscribed to",
            call -> names(call, ChannelKind.SHARD)),
        row.batched(
            "pubsub|numsub",
            -2,
            ASK,
            Need.SUBSCRIBE,
            "Returns the number of this node's subscribers for each channel",
            call -> subscribers(call, ChannelKind.CHANNEL)),
        row.batched(
            "pubsub|shardnumsub",
            -2,
            ASK,
            Need.SUBSCRIBE,
            "Returns the number of this node's subscribers for each shard channel",
            call -> subscribers(call, ChannelKind.SHARD)),
        row.batched(
            "pubsub|numpat",
            2,
            ASK,
            Need.USER,
            "Returns the number of patterns that clients of this node are subscribed to",
            call ->
                new Plan.Now(() ->
                    Reply.integer(
                        call.backend().subscriptions().names(ChannelKind.PATTERN).size()))),
        row.batched(
            "pubsub|help",
            2,
            "loading,stale",
            Need.USER,
            "Lists the subcommands of PUBSUB",
            HelpText::plan));
  }

  private static Plan publish(Call call, boolean sharded) {
    Bytes channel = call.word(1);
    GuardedNode node = call.client().node();
    node.checkPublish(channel); // before a transaction queues it
    return new Plan.Now(() -> Reply.integer(node.publish(sharded, channel, call.word(2))));
  }

  private static Plan subscribe(Call call, ChannelKind kind) {
    List<Bytes> names = call.words().subList(1, call.size());
    names.forEach(name -> call.client().node().checkSubscribe(kind, name)); // all or nothing
    return new Plan.Now(() -> {
      List<Reply> told = new ArrayList<>();
      for (Bytes name : names) {
        call.client().hear(kind, name, call.backend().subscriptions());
        told.add(told(kind.subscribe(), Reply.bulk(name), call.client().channels().countFor(kind)));
      }
      return new Reply.Pushed(told);
    });
  }

  private static Plan unsubscribe(Call call, ChannelKind kind) {
    List<Bytes> named = call.words().subList(1, call.size());
    return new Plan.Now(() -> {
      Set<Bytes> heard = call.client().channels().names(kind);
      List<Bytes> names = named.isEmpty() ? List.copyOf(heard) : named;
      List<Reply> told = new ArrayList<>();
      for (Bytes name : names) {
        call.client().hearNoMore(kind, name, call.backend().subscriptions());
        told.add(
            told(kind.unsubscribe(), Reply.bulk(name), call.client().channels().countFor(kind)));
      }
      if (names.isEmpty()) {
        told.add(told(kind.unsubscribe(), Reply.NULL, call.client().channels().countFor(kind)));
      }
      return new Reply.Pushed(told);
    });
  }

  private static Reply told(Bytes word, Reply name, int subscribed) {
    return out -> {
      out.push(3);
      out.bulk(word);
      name.write(out);
      out.integer(subscribed);
    };
  }

  private static Plan names(Call call, ChannelKind kind) {
    if (call.size() > 3) {
      throw CommandException.subcommand(call);
    }
    Glob glob = Glob.of(call.size() == 3 ? call.word(2) : Bytes.utf8("*"));
    return new Plan.Now(() ->
        Reply.array(
            call.backend().subscriptions().names(kind).stream()
                .filter(name -> glob.matches(name) && call.client().node().hears(name))
                .map(Reply::bulk)
                .toList()));
  }

  private static Plan subscribers(Call call, ChannelKind kind) {
    call.words()
        .subList(2, call.size())
        .forEach(name -> call.client().node().checkSubscribe(kind, name));
    return new Plan.Now(() -> {
      List<Reply> counts = new ArrayList<>();
      for (int at = 2; at < call.size(); at++) {
        counts.add(Reply.bulk(call.word(at)));
        counts.add(Reply.integer(call.backend().subscriptions().subscribers(kind, call.word(at))));
      }
      return Reply.array(counts);
    });
  }
}
