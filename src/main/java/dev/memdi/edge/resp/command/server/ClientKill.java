package dev.memdi.edge.resp.command.server;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.command.Words;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.function.Predicate;

/** {@code CLIENT KILL}: closes the connections that match an address or all of several filters. */
final class ClientKill {
  private ClientKill() {}

  static Plan plan(Call call) {
    var _ = conditions(call.words(), call.client().id(), name -> isUser(call, name));
    return ClusterClients.plan(
        call,
        ClusterClients.Question.KILL,
        answers -> {
          long killed = ClusterClients.sum(answers);
          return call.size() > 3
              ? Reply.integer(killed)
              : killed > 0 ? Reply.OK : Reply.error("ERR No such client");
        });
  }

  private static Predicate<Client> conditions(
      List<Bytes> words, long asker, Predicate<String> isUser) {
    if (words.size() == 3) {
      return client -> client.address().equals(words.get(2).utf8());
    }
    if (words.size() % 2 == 1) {
      throw CommandException.syntax();
    }
    boolean skipMe = true;
    Predicate<Client> wanted = client -> true;
    for (int at = 2; at < words.size(); at += 2) {
      String value = words.get(at + 1).utf8();
      switch (Words.lower(words.get(at))) {
        case "id" -> {
          long id =
              Numbers.integer(words.get(at + 1))
                  .filter(number -> number > 0)
                  .orElseThrow(
                      () -> new CommandException("ERR client-id should be greater than 0"));
          wanted = wanted.and(client -> client.id() == id);
        }
        case "addr" -> wanted = wanted.and(client -> client.address().equals(value));
        case "laddr" -> wanted = wanted.and(client -> client.local().equals(value));
        case "type" -> wanted = wanted.and(ClientList.ofType(value));
        case "user" -> {
          if (!isUser.test(value)) {
            throw new CommandException("ERR No such user '" + value + "'");
          }
          wanted = wanted.and(client -> AclRules.nameOf(client.node().user()).equals(value));
        }
        case "skipme" ->
            skipMe =
                switch (Words.lower(words.get(at + 1))) {
                  case "yes" -> true;
                  case "no" -> false;
                  default -> throw CommandException.syntax();
                };
        default -> throw CommandException.syntax();
      }
    }
    boolean mine = !skipMe;
    return wanted.and(client -> mine || client.id() != asker);
  }

  private static boolean isUser(Call call, String name) {
    return name.equals(SignInCommands.DEFAULT)
        || call.backend().users().stream().anyMatch(user -> user.name().equals(name));
  }

  /** Runs a valid command on the clients of this node, and returns how many it has closed. */
  static int kill(List<Bytes> words, long asker, Clients clients) {
    List<Client> found =
        clients.open().stream().filter(conditions(words, asker, _ -> true)).toList();
    for (Client client : found) {
      if (client.id() == asker) {
        client.closeSoon(); // after the reply to this command
      } else {
        clients.remove(client); // at once, so that the next command no longer finds it
        client.close();
      }
    }
    return found.size();
  }
}
