package dev.memdi.edge.resp.command.server;

import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.function.Predicate;

/** {@code CLIENT KILL}: closes the connections that match an address or all of several filters. */
final class ClientKill {
  private ClientKill() {}

  static Plan plan(Call call) {
    if (call.size() == 3) {
      String address = call.text(2);
      return new Plan.Now(() -> {
        if (kill(call, client -> client.address().equals(address)) == 0) {
          throw new CommandException("ERR No such client");
        }
        return Reply.OK;
      });
    }
    Predicate<Client> wanted = conditions(call);
    return new Plan.Now(() -> Reply.integer(kill(call, wanted)));
  }

  private static Predicate<Client> conditions(Call call) {
    if (call.size() % 2 == 1) {
      throw CommandException.syntax();
    }
    boolean skipMe = true;
    Predicate<Client> wanted = client -> true;
    for (int at = 2; at < call.size(); at += 2) {
      String value = call.text(at + 1);
      switch (call.option(at)) {
        case "ID" -> {
          long id =
              Numbers.integer(call.word(at + 1))
                  .filter(number -> number > 0)
                  .orElseThrow(
                      () -> new CommandException("ERR client-id should be greater than 0"));
          wanted = wanted.and(client -> client.id() == id);
        }
        case "ADDR" -> wanted = wanted.and(client -> client.address().equals(value));
        case "LADDR" -> wanted = wanted.and(client -> client.local().equals(value));
        case "TYPE" -> wanted = wanted.and(ClientList.ofType(value));
        case "USER" -> {
          if (!isUser(call, value)) {
            throw new CommandException("ERR No such user '" + value + "'");
          }
          wanted = wanted.and(client -> AclRules.nameOf(client.node().user()).equals(value));
        }
        case "SKIPME" ->
            skipMe =
                switch (call.option(at + 1)) {
                  case "YES" -> true;
                  case "NO" -> false;
                  default -> throw CommandException.syntax();
                };
        default -> throw CommandException.syntax();
      }
    }
    boolean mine = !skipMe;
    return wanted.and(client -> mine || client.id() != call.client().id());
  }

  private static boolean isUser(Call call, String name) {
    return name.equals(SignInCommands.DEFAULT)
        || call.backend().users().stream().anyMatch(user -> user.name().equals(name));
  }

  private static int kill(Call call, Predicate<Client> wanted) {
    List<Client> found = call.backend().clients().open().stream().filter(wanted).toList();
    for (Client client : found) {
      if (client.id() == call.client().id()) {
        client.closeSoon(); // after the reply to this command
      } else {
        client.close();
      }
    }
    return found.size();
  }
}
