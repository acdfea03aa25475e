package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;
import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.access.Need;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Refusal;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.jdk.Words;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats.ClientFlag;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * {@code CLIENT}: settings of the current connection, and information about the connections to all
 * nodes.
 */
public final class ClientCommands {
  private static final int MAX_NAME = 16 << 10;
  private static final int MAX_ANONYMOUS_NAME = 256;

  private ClientCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("client"),
        server("client|id", 2, call -> Plan.now(Reply.integer(call.client().id()))).noScript(),
        server("client|getname", 2, ClientCommands::getName).noScript(),
        server("client|setname", 3, ClientCommands::setName).noScript(),
        server("client|setinfo", 4, ClientCommands::setInfo).noScript(),
        server("client|info", 2, ClientList::info).noScript(),
        server("client|list", -2, ClientList::list).admin(Need.STATUS).alone(),
        server("client|kill", -3, ClientKill::plan).admin(Need.OPERATE).alone(),
        server("client|unblock", -3, ClientCommands::unblock).admin(Need.OPERATE).alone(),
        server("client|pause", -3, ClientCommands::pause).admin(Need.OPERATE).alone(),
        server("client|unpause", 2, call -> change(call, new AdminCommand.UnpauseClients()))
            .admin(Need.OPERATE)
            .alone(),
        server("client|no-evict", 3, call -> onOrOff(call, ClientFlag.NO_EVICT)).admin(Need.USER),
        server("client|no-touch", 3, call -> onOrOff(call, ClientFlag.NO_TOUCH)).noScript().alone(),
        server("client|reply", 3, ClientCommands::reply).noScript().noMulti(),
        help("client"),
        setting("client|ack", ClientCommands::ack),
        setting("client|read", ClientCommands::consistency),
        setting("client|keyspace", ClientCommands::keyspace));
  }

  /** A subcommand of memdi that returns or changes a setting of the connection. */
  private static CommandRow setting(String name, Command.Action action) {
    return server(name, -2, action).noScript().noMulti().group("memdi", Category.CONNECTION);
  }

  private static Plan pause(Call call) {
    if (call.size() > 4) {
      throw CommandException.badSubcommand(call.in());
    }
    String mode = call.size() == 4 ? call.option(3) : "ALL";
    refuseIf(
        !mode.equals("ALL") && !mode.equals("WRITE"), "CLIENT PAUSE mode must be WRITE or ALL");
    long millis = call.in().timeoutInMillis(2);
    if (call.router().keyspace().isLeaderless()) {
      throw new CommandException(Refusal.Invalid.needsLeader("CLIENT PAUSE"));
    }
    return change(call, new AdminCommand.PauseClients(millis, mode.equals("ALL")));
  }

  private static Plan change(Call call, AdminCommand command) {
    return new Plan.Later(whenDone ->
        new ClusterChange(call, command)
            .run(verdict -> {
              if (verdict instanceof Verdict.Impossible(String why)) {
                whenDone.accept(Reply.error("ERR " + why));
              } else if (command instanceof AdminCommand.PauseClients) {
                ClusterClients.announcePause(call, () -> whenDone.accept(Reply.OK));
              } else {
                whenDone.accept(Reply.OK);
              }
            }));
  }

  private static Plan unblock(Call call) {
    call.in().expectEnd(4);
    var _ = endOfWait(call.words());
    var _ = call.integer(2);
    return ClusterClients.plan(
        call, ClusterClients.Question.UNBLOCK, all -> Reply.integer(ClusterClients.sum(all)));
  }

  private static Consumer<BlockingCall> endOfWait(List<Bytes> arguments) {
    return switch (arguments.size() == 4 ? Arguments.lower(arguments.get(3)) : "timeout") {
      case "timeout" -> BlockingCall::timeOut;
      case "error" ->
          it -> it.end(Refusal.Invalid.ofCommand("UNBLOCKED client unblocked via CLIENT UNBLOCK"));
      default -> throw new CommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    };
  }

  /** Runs a valid {@code CLIENT UNBLOCK} at this node. Returns 1 if its client has waited here. */
  static int unblock(List<Bytes> arguments, Clients clients) {
    Optional<BlockingCall> waiting =
        Numbers.integer(arguments.get(2))
            .flatMap(clients::withId)
            .flatMap(client -> client.stats().waiting());
    waiting.ifPresent(endOfWait(arguments));
    return waiting.isPresent() ? 1 : 0;
  }

  private static Plan getName(Call call) {
    return new Plan.Now(() -> {
      String name = call.client().name();
      return name.isEmpty() ? Reply.NULL : Reply.bulk(name);
    });
  }

  private static Plan setName(Call call) {
    String name = checkedName(call.argument(2), call.client().memory().isAnonymous());
    return Plan.ok(() -> call.client().setName(name));
  }

  static String checkedName(Bytes argument, boolean anonymous) {
    return checked(argument, anonymous, "the client's name", "Client names");
  }

  /** {@code CLIENT LIST} and the slow log repeat names, so these are short. */
  private static String checked(Bytes name, boolean anonymous, String ifLong, String ifSpecial) {
    int limit = anonymous ? MAX_ANONYMOUS_NAME : MAX_NAME;
    if (name.length() > limit) {
      throw new CommandException(
          "ERR %s of %d bytes is over the limit of %d: choose a shorter one"
              .formatted(ifLong, name.length(), limit));
    }
    String text = Arguments.latin1(name);
    if (text.chars().anyMatch(letter -> letter < '!' || letter > '~')) {
      throw new CommandException(
          "ERR " + ifSpecial + " cannot contain spaces, newlines or special characters.");
    }
    return text;
  }

  private static Plan setInfo(Call call) {
    String option = call.option(2);
    Consumer<String> setter =
        switch (option) {
          case "LIB-NAME" -> call.client().stats()::setLibrary;
          case "LIB-VER" -> call.client().stats()::setLibraryVersion;
          default -> throw new CommandException("ERR Unrecognized option '" + call.text(2) + "'");
        };
    String what = option.toLowerCase(Locale.ROOT);
    String value = checked(call.argument(3), call.client().memory().isAnonymous(), what, what);
    return Plan.ok(() -> setter.accept(value));
  }

  private static Plan onOrOff(Call call, ClientFlag flag) {
    boolean on = call.in().either(2, "ON", "OFF");
    return Plan.ok(() -> call.client().stats().set(flag, on));
  }

  private static Plan reply(Call call) {
    Client client = call.client();
    return switch (call.option(2)) {
      case "ON" -> Plan.ok(() -> client.silence(false));
      case "OFF" -> Plan.ok(() -> client.silence(true));
      case "SKIP" -> Plan.ok(() -> client.skipNext());
      default -> throw CommandException.syntax();
    };
  }

  private static Plan ack(Call call) {
    if (call.size() == 2) {
      return new Plan.Now(() -> Reply.bulk(Words.of(call.client().ack())));
    }
    Ack ack = choice(call, Ack.values());
    Keyspace keyspace = call.router().keyspace();
    CommandException.throwIf(keyspace.refuseMode(ack));
    if (!keyspace.isLeaderless() && !keyspace.durability().gives(ack)) {
      throw new CommandException(
          new Refusal.AckUnavailable(
              ack,
              "the durability of keyspace %s is %s and not sync"
                  .formatted(keyspace.name(), Words.of(keyspace.durability()))));
    }
    return Plan.ok(() -> call.client().setAck(ack));
  }

  private static Plan consistency(Call call) {
    if (call.size() == 2) {
      return new Plan.Now(() -> Reply.bulk(Words.of(call.client().read())));
    }
    Consistency read = choice(call, Consistency.values());
    CommandException.throwIf(call.router().keyspace().refuseMode(read));
    return Plan.ok(() -> call.client().setRead(read));
  }

  private static Plan keyspace(Call call) {
    if (call.size() == 2) {
      return new Plan.Now(() -> Reply.bulk(call.router().keyspace().name()));
    }
    call.in().expectEnd(3);
    refuseIf(
        call.client().watched().size() > 0,
        "CLIENT KEYSPACE is not allowed while keys are watched");
    refuseIf(
        call.client().tracker() != null, "CLIENT KEYSPACE is not allowed while tracking is on");
    GuardedRouter router =
        call.node()
            .router(call.text(2))
            .orElseThrow(
                () -> new CommandException("ERR there is no keyspace '" + call.text(2) + "'"));
    refuseIf(
        call.database() != 0 && router.keyspace().isLeaderless(),
        "a leaderless keyspace has only database 0: SELECT 0 first");
    return Plan.ok(() -> call.client().selectKeyspace(router));
  }

  private static <E extends Enum<E>> E choice(Call call, E[] choices) {
    call.in().expectEnd(3);
    return call.in().choice(2, choices, CommandException::syntax);
  }
}
