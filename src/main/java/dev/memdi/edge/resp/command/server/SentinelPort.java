package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.scan.Glob;
import dev.memdi.edge.resp.client.ChannelKind;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientChannels;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.cluster.RedisNode;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the port that is only a Sentinel. It has no keys, and no messages but the events
 * of a Sentinel. So a subscription needs no permission to a channel.
 */
public final class SentinelPort {
  private static final Set<String> AS_ON_THE_REDIS_PORT =
      Set.of(
          ("auth hello ping quit reset unsubscribe punsubscribe client client|id client|getname"
                  + " client|setname client|setinfo client|help client|info client|kill"
                  + " client|unblock client|reply client|no-evict client|getredir"
                  + " client|trackinginfo command command|count command|docs command|info"
                  + " command|list command|getkeys command|getkeysandflags command|help"
                  + " acl acl|whoami acl|cat acl|help")
              .split(" "));

  /**
   * The replies that send clients to the next Sentinel at once. Lettuce continues only if its
   * handshake fails, and Ruby's gem only after nil. After {@code LOADING}, Redisson retries its
   * {@code PING}, and redis-py its question.
   */
  private static final Map<String, Reply> WITHOUT_PRIMARY =
      Map.of(
          "hello",
          Reply.error(Outages.loading().line()),
          "ping",
          Reply.error("ERR this node reaches no leader: ask another Sentinel"),
          "sentinel|get-master-addr-by-name",
          Reply.NULL_ARRAY,
          "sentinel|masters",
          Reply.array());

  /**
   * Clients need not authenticate, so each gets little memory. Redis' Sentinel has about 40 events.
   */
  private static final int MAX_SUBSCRIPTIONS = 64;

  private static final int MAX_CHANNEL = 256;

  private SentinelPort() {}

  /**
   * Takes its rows from the table of the Redis port. Operators' commands keep their permissions.
   */
  public static CommandTable table(CommandTable standard, boolean needsAuthentication) {
    List<Command> rows = new ArrayList<>();
    for (Command row : standard.all()) {
      String name = row.name();
      if (AS_ON_THE_REDIS_PORT.contains(name)
          || ownAction(name) != null
          || name.startsWith("sentinel")) {
        boolean keeps = row.needs() == Need.OPERATE || row.needs() == Need.NOTHING;
        Need need = keeps ? row.needs() : needsAuthentication ? Need.USER : Need.NOTHING;
        rows.add(row.with(need, action(row)));
      }
    }
    return new CommandTable(rows);
  }

  private static Command.@Nullable Action ownAction(String name) {
    return switch (name) {
      case "info" -> SentinelPort::info;
      case "role" -> SentinelPort::role;
      case "client|list" -> SentinelPort::listClients;
      case "client|tracking" -> call -> acceptOneOf(call, "ON", "OFF");
      case "client|caching" -> call -> acceptOneOf(call, "YES", "NO");
      case "subscribe" -> call -> subscribe(call, ChannelKind.CHANNEL);
      case "psubscribe" -> call -> subscribe(call, ChannelKind.PATTERN);
      default -> null;
    };
  }

  private static Command.Action action(Command row) {
    Command.Action usual = Objects.requireNonNullElse(ownAction(row.name()), row.action());
    Reply refusal = WITHOUT_PRIMARY.get(row.name());
    return refusal == null
        ? usual
        : call ->
            SentinelCommands.knownPrimary(call).isPresent() ? usual.plan(call) : Plan.now(refusal);
  }

  /** A client that may not run this command on the Redis port learns nothing about the others. */
  private static Plan listClients(Call call) {
    boolean seesOthers = call.node().allows(call.command().name(), Need.STATUS);
    return seesOthers ? ClientList.list(call) : ClientList.info(call);
  }

  /** Libraries turn tracking on for all their connections. This port has no keys to track. */
  private static Plan acceptOneOf(Call call, String first, String second) {
    var _ = call.in().either(2, first, second);
    return Plan.now(Reply.OK);
  }

  private static Plan role(Call call) {
    Reply names = Reply.arrayOf(call.backend().sentinels().names(), Reply::bulk);
    return Plan.now(Reply.array(Reply.bulk("sentinel"), names));
  }

  private static Plan info(Call call) {
    Sentinels sentinels = call.backend().sentinels();
    Map<String, Object> server = new LinkedHashMap<>();
    server.put("redis_version", ConnectionCommands.REDIS_VERSION);
    server.put("redis_mode", "sentinel");
    server.put("run_id", RedisNode.id(sentinels.self().name()));
    server.put("tcp_port", sentinels.settings().port());
    server.put("uptime_in_seconds", call.backend().statistics().node().uptime().toSeconds());
    Map<String, Object> masters = new LinkedHashMap<>();
    masters.put("sentinel_masters", sentinels.names().size());
    masters.put("sentinel_tilt", 0);
    masters.put("sentinel_running_scripts", 0);
    masters.put("sentinel_scripts_queue_length", 0);
    masters.put("sentinel_simulate_failure_flags", 0);
    SentinelCommands.knownPrimary(call)
        .ifPresent(primary -> {
          for (String name : sentinels.names()) {
            masters.put(
                "master" + sentinels.names().indexOf(name),
                "name=%s,status=ok,address=%s,slaves=%d,sentinels=%d"
                    .formatted(
                        name,
                        primary.address(),
                        sentinels.replicas(primary).size(),
                        sentinels.others().size() + 1));
          }
        });
    Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
    sections.put("Server", server);
    sections.put("Sentinel", masters);
    sections.keySet().removeIf(InfoSections.wantedBy(call.words()).negate());
    return Plan.now(Reply.verbatim(InfoSections.text(sections)));
  }

  private static Plan subscribe(Call call, ChannelKind kind) {
    List<Bytes> names = call.words().subList(1, call.size());
    ClientChannels channels = call.client().channels();
    long added = names.stream().filter(name -> !channels.names(kind).contains(name)).count();
    if (channels.countFor(kind) + added > MAX_SUBSCRIPTIONS
        || names.stream().anyMatch(name -> name.length() > MAX_CHANNEL)) {
      throw new CommandException(
          "ERR the Sentinel port allows %d subscriptions of %d bytes: use the Redis port"
              .formatted(MAX_SUBSCRIPTIONS, MAX_CHANNEL));
    }
    List<Reply> replies = new ArrayList<>();
    for (Bytes name : names) {
      var _ = channels.add(kind, name);
      replies.add(PubSubCommands.confirmation(call, kind, kind.subscribe(), Reply.bulk(name)));
    }
    return Plan.now(new Reply.Pushed(replies));
  }

  /** Sends an event for each matching subscription. Thread-safe. */
  public static void announce(Client client, Bytes channel, Bytes message) {
    client.push(out -> {
      if (client.channels().names(ChannelKind.CHANNEL).contains(channel)) {
        push(out, ChannelKind.CHANNEL.message(), channel, message);
      }
      for (Bytes pattern : client.channels().names(ChannelKind.PATTERN)) {
        if (Glob.of(pattern).matches(channel)) {
          push(out, ChannelKind.PATTERN.message(), pattern, channel, message);
        }
      }
    });
  }

  private static void push(ReplyWriter out, Bytes... parts) {
    out.push(parts.length);
    List.of(parts).forEach(out::bulk);
  }
}
