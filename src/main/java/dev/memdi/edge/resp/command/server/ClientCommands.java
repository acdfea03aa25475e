package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Need;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Refusal;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.HelpText;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Client;
import dev.memdi.edge.resp.dispatch.ClientStats.Mark;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.Errors;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.List;
import java.util.Locale;

/**
 * {@code CLIENT}: settings of the current connection, and information about all connections to this
 * node.
 */
public final class ClientCommands {
  private static final String FLAGS = "noscript,loading,stale";
  private static final String ADMIN = "admin,noscript,loading,stale";

  private ClientCommands() {}

  public static List<Command> rows() {
    CommandRow row = new CommandRow("connection", Category.CONNECTION);
    CommandRow ours = new CommandRow("memdi", Category.CONNECTION);
    return List.of(
        row.parent("client", "Connections"),
        row.batched(
            "client|id",
            2,
            FLAGS,
            Need.USER,
            "Returns the ID of this connection, which is unique on this node",
            call -> Plan.now(Reply.integer(call.client().id()))),
        row.batched(
            "client|getname",
            2,
            FLAGS,
            Need.USER,
            "Returns the name of this connection",
            ClientCommands::getName),
        row.batched(
            "client|setname",
            3,
            FLAGS,
            Need.USER,
            "Sets the name of this connection",
            ClientCommands::setName),
        row.batched(
            "client|setinfo",
            4,
            FLAGS,
            Need.USER,
            "Sets the name or version of the client library; LIB-NAME, LIB-VER",
            ClientCommands::setInfo),
        row.batched(
            "client|info",
            2,
            FLAGS,
            Need.USER,
            "Returns the details of this connection",
            ClientList::info),
        row.batched(
            "client|list",
            -2,
            ADMIN,
            Need.STATUS,
            "Lists the connections to this node; TYPE, ID",
            ClientList::list),
        row.batched(
            "client|kill",
            -3,
            ADMIN,
            Need.OPERATE,
            "Closes connections to this node; ID, ADDR, LADDR, USER, TYPE, SKIPME",
            ClientKill::plan),
        row.batched(
            "client|no-evict",
            3,
            ADMIN,
            Need.USER,
            "ON or OFF; has no effect, since connections are never evicted to free memory",
            call -> onOrOff(call, Mark.NO_EVICT)),
        row.batched(
            "client|no-touch",
            3,
            FLAGS,
            Need.USER,
            "ON or OFF; has no effect, since keys are never evicted",
            call -> onOrOff(call, Mark.NO_TOUCH)),
        row.noMulti(
            "client|reply",
            3,
            FLAGS,
            Need.USER,
            "ON, OFF or SKIP: sets which replies this connection receives",
            ClientCommands::reply),
        row.batched(
            "client|help",
            2,
            "loading,stale",
            Need.USER,
            "Lists the subcommands of CLIENT",
            HelpText::plan),
        ours.noMulti(
            "client|ack",
            -2,
            FLAGS,
            Need.USER,
            "Sets which ack the writes of this connection wait for: LEADER, QUORUM, DISK or ONE",
            ClientCommands::ack),
        ours.noMulti(
            "client|read",
            -2,
            FLAGS,
            Need.USER,
            "Sets the consistency of reads on this connection: LINEARIZABLE or LOCAL",
            ClientCommands::read),
        ours.noMulti(
            "client|keyspace",
            -2,
            FLAGS,
            Need.USER,
            "Selects the keyspace for the commands of this connection",
            ClientCommands::keyspace));
  }

  private static Plan getName(Call call) {
    return new Plan.Now(() -> {
      String name = call.client().name();
      return name.isEmpty() ? Reply.NULL : Reply.bulk(name);
    });
  }

  private static Plan setName(Call call) {
    String name = checkedName(call.word(2));
    return new Plan.Now(() -> {
      call.client().setName(name);
      return Reply.OK;
    });
  }

  static String checkedName(Bytes word) {
    if (!isPlain(word)) {
      throw new CommandException(
          "ERR Client names cannot contain spaces, newlines or special characters.");
    }
    return WireRequest.text(word);
  }

  private static boolean isPlain(Bytes word) {
    for (int i = 0; i < word.length(); i++) {
      if (word.at(i) < '!' || word.at(i) > '~') {
        return false;
      }
    }
    return true;
  }

  private static Plan setInfo(Call call) {
    String option = call.option(2);
    if (!option.equals("LIB-NAME") && !option.equals("LIB-VER")) {
      throw new CommandException("ERR Unrecognized option '" + call.text(2) + "'");
    }
    if (!isPlain(call.word(3))) {
      throw new CommandException(
          "ERR %s cannot contain spaces, newlines or special characters."
              .formatted(option.toLowerCase(Locale.ROOT)));
    }
    String value = WireRequest.text(call.word(3));
    return new Plan.Now(() -> {
      if (option.equals("LIB-NAME")) {
        call.client().facts().setLibrary(value);
      } else {
        call.client().facts().setLibraryVersion(value);
      }
      return Reply.OK;
    });
  }

  private static Plan onOrOff(Call call, Mark mark) {
    boolean on =
        switch (call.option(2)) {
          case "ON" -> true;
          case "OFF" -> false;
          default -> throw CommandException.syntax();
        };
    return new Plan.Now(() -> {
      call.client().facts().mark(mark, on);
      return Reply.OK;
    });
  }

  private static Plan reply(Call call) {
    Client client = call.client();
    return switch (call.option(2)) {
      case "ON" ->
          new Plan.Now(() -> {
            client.silence(false);
            return Reply.OK;
          });
      case "OFF" ->
          new Plan.Now(() -> {
            client.silence(true);
            return Reply.OK;
          });
      case "SKIP" ->
          new Plan.Now(() -> {
            client.skipNext();
            return Reply.OK;
          });
      default -> throw CommandException.syntax();
    };
  }

  private static Plan ack(Call call) {
    if (call.size() == 2) {
      return new Plan.Now(() -> Reply.bulk(lower(call.client().ack())));
    }
    Ack ack = choice(call, Ack.values());
    Keyspace keyspace = call.client().router().keyspace();
    keyspace
        .refuseMode(ack)
        .ifPresent(refusal -> {
          throw Errors.of(refusal);
        });
    if (!keyspace.isLeaderless() && !keyspace.durability().gives(ack)) {
      throw Errors.of(
          new Refusal.AckUnavailable(
              ack,
              "the durability of keyspace %s is %s and not sync"
                  .formatted(keyspace.name(), lower(keyspace.durability()))));
    }
    return new Plan.Now(() -> {
      call.client().setAck(ack);
      return Reply.OK;
    });
  }

  private static Plan read(Call call) {
    if (call.size() == 2) {
      return new Plan.Now(() -> Reply.bulk(lower(call.client().read())));
    }
    Consistency read = choice(call, Consistency.values());
    call.client()
        .router()
        .keyspace()
        .refuseMode(read)
        .ifPresent(refusal -> {
          throw Errors.of(refusal);
        });
    return new Plan.Now(() -> {
      call.client().setRead(read);
      return Reply.OK;
    });
  }

  private static Plan keyspace(Call call) {
    if (call.size() == 2) {
      return new Plan.Now(() -> Reply.bulk(call.client().router().keyspace().name()));
    }
    if (call.size() > 3) {
      throw CommandException.syntax();
    }
    if (call.client().watched().size() > 0) {
      throw new CommandException("ERR CLIENT KEYSPACE is not allowed while keys are watched");
    }
    GuardedRouter router =
        call.client()
            .node()
            .router(call.text(2))
            .orElseThrow(
                () -> new CommandException("ERR there is no keyspace '" + call.text(2) + "'"));
    return new Plan.Now(() -> {
      call.client().goTo(router);
      return Reply.OK;
    });
  }

  private static <E extends Enum<E>> E choice(Call call, E[] choices) {
    if (call.size() > 3) {
      throw CommandException.syntax();
    }
    for (E choice : choices) {
      if (choice.name().equals(call.option(2))) {
        return choice;
      }
    }
    throw CommandException.syntax();
  }

  private static String lower(Enum<?> choice) {
    return choice.name().toLowerCase(Locale.ROOT);
  }
}
