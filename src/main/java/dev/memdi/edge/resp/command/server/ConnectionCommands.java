package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.plain;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;

/** Commands that concern only the connection, such as {@code PING} and {@code SELECT}. */
public final class ConnectionCommands {
  /** The version of Redis that memdi reports to clients, which choose commands by it. */
  static final String REDIS_VERSION = "7.4.0";

  private ConnectionCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        plain("ping", -1, ConnectionCommands::ping).fast(),
        server("echo", 2, call -> Plan.now(Reply.bulk(call.argument(1)))).fast(),
        server("quit", -1, ConnectionCommands::quit).fast().noAuth().neverQueued(),
        server("select", 2, ConnectionCommands::select).fast().alone(),
        server("reset", 1, ConnectionCommands::reset).fast().noAuth().neverQueued());
  }

  private static Plan ping(Call call) {
    call.in().requireAtMost(2);
    Bytes said = call.size() == 2 ? call.argument(1) : Bytes.EMPTY;
    if (call.client().isSubscribed() && call.client().version() == 2) {
      return Plan.now(Reply.array(Reply.bulk("pong"), Reply.bulk(said)));
    }
    return Plan.now(call.size() == 2 ? Reply.bulk(said) : Reply.simple("PONG"));
  }

  private static Plan quit(Call call) {
    return Plan.ok(call.client()::closeSoon);
  }

  private static Plan select(Call call) {
    int database = call.in().database(1, "SELECT");
    return Plan.ok(() -> call.client().selectDatabase(database));
  }

  private static Plan reset(Call call) {
    return PubSubCommands.shared(
        call,
        () -> {
          call.backend().subscriptions().unsubscribeAll(call.client());
          call.backend().tracking().close(call.client());
          call.client().reset();
          return Reply.simple("RESET");
        });
  }
}
