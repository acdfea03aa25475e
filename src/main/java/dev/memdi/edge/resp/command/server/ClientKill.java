package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.access.UserRules;
import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** {@code CLIENT KILL}: closes the connections that match an address or all of several filters. */
final class ClientKill {
  private ClientKill() {}

  static Plan plan(Call call) {
    Set<String> users = new HashSet<>(Set.of(UserRules.DEFAULT));
    call.backend().users().forEach(user -> users.add(user.name()));
    boolean revokes = filters(call.words(), users::contains).containsKey("user");
    Function<List<Bytes>, Reply> reply =
        answers -> {
          long killed = ClusterClients.sum(answers);
          return call.size() > 3
              ? Reply.integer(killed)
              : killed > 0 ? Reply.OK : Reply.error("ERR No such client");
        };
    // A connection that is left out would keep the permissions of a withdrawn password.
    return revokes && !call.redirects()
        ? ClusterClients.planForAll(call, ClusterClients.Question.KILL, reply)
        : ClusterClients.plan(call, ClusterClients.Question.KILL, reply);
  }

  /** Validates the filters. As in Redis, a repeated filter replaces the earlier one. */
  private static Map<String, Bytes> filters(List<Bytes> arguments, Predicate<String> isUser) {
    if (arguments.size() == 3) {
      return Map.of("addr", arguments.get(2), "skipme", Bytes.utf8("no"));
    }
    if (arguments.size() % 2 == 1) {
      throw CommandException.syntax();
    }
    Map<String, Bytes> filters = new HashMap<>(Map.of("skipme", Bytes.utf8("yes")));
    for (int at = 2; at < arguments.size(); at += 2) {
      String name = Arguments.lower(arguments.get(at));
      Bytes value = arguments.get(at + 1);
      var _ = condition(name, value, 0, 0);
      if (name.equals("user") && !isUser.test(value.utf8())) {
        throw new CommandException("ERR No such user '" + value.utf8() + "'");
      }
      filters.put(name, value);
    }
    return filters;
  }

  private static Predicate<Client> condition(String filter, Bytes value, long asker, long now) {
    String text = value.utf8();
    return switch (filter) {
      case "id" -> {
        long id =
            Numbers.integer(value)
                .filter(number -> number > 0)
                .orElseThrow(() -> new CommandException("ERR client-id should be greater than 0"));
        yield client -> client.id() == id;
      }
      case "maxage" -> {
        long seconds =
            Numbers.integer(value)
                .orElseThrow(
                    () -> new CommandException("ERR maxage is not an integer or out of range"));
        refuseIf(seconds <= 0, "maxage should be greater than 0");
        yield client -> client.stats().age(now) / 1000 >= seconds;
      }
      case "addr" -> client -> client.address().equals(text);
      case "laddr" -> client -> client.local().equals(text);
      case "type" -> ClientList.ofType(text);
      case "user" -> client -> client.node().user().redisName().equals(text);
      case "skipme" ->
          switch (Arguments.lower(value)) {
            case "yes" -> client -> client.id() != asker;
            case "no" -> _ -> true;
            default -> throw CommandException.syntax();
          };
      default -> throw CommandException.syntax();
    };
  }

  /** Runs a valid command on the clients of this node, and returns how many it has closed. */
  static int kill(List<Bytes> arguments, long asker, RespBackend backend) {
    Clients clients = backend.clients();
    long now = backend.clock().epochMillis();
    List<Client> found = new ArrayList<>(clients.open());
    filters(arguments, _ -> true)
        .forEach((name, value) -> found.removeIf(condition(name, value, asker, now).negate()));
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
