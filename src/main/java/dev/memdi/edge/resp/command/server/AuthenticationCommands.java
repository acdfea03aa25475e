package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Access;
import dev.memdi.access.Authentication;
import dev.memdi.access.Caller;
import dev.memdi.access.Need;
import dev.memdi.access.Secrets;
import dev.memdi.access.User;
import dev.memdi.access.UserRules;
import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code AUTH} and {@code HELLO}, which sign a client in. Secrets appear in no error. */
public final class AuthenticationCommands {
  /** The name of the anonymous user in Redis. */
  private static final String DEFAULT = UserRules.DEFAULT;

  private AuthenticationCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        server("hello", -1, AuthenticationCommands::hello).fast().noAuth().noMulti(),
        server("auth", -2, AuthenticationCommands::auth).fast().noAuth().noMulti());
  }

  private static Plan auth(Call call) {
    call.in().expectEnd(3);
    String user = call.size() == 2 ? DEFAULT : call.text(1);
    return authenticate(call, user, call.argument(call.size() - 1), new Plan.Now(() -> Reply.OK));
  }

  /** Authenticates before it creates the reply. */
  private static Plan authenticate(Call call, String user, Bytes secret, Plan.Now then) {
    Access access = call.backend().access();
    Client client = call.client();
    if (access.isWaiting() && !access.expectsAuthentication()) {
      return new Plan.Awaited(() ->
          access
              .afterWaiting()
              .thenApply(_ ->
                  () -> {
                    if (access.isWaiting()) {
                      throw new CommandException(User.NOT_KNOWN_YET);
                    }
                    return authenticate(call, user, secret, then);
                  }));
    }
    boolean hasUsers = !access.users().isEmpty();
    if (user.equals(DEFAULT)
        && !access.expectsAuthentication()
        && !(hasUsers && Secrets.isGenerated(secret))) {
      requireUserName(call);
      return new Plan.Now(() -> {
        client.authenticate(
            access.authenticateByDefault(
                access.anonymous(client.node().caller().origin()), Optional.of(secret)));
        return then.reply().get();
      });
    }
    if (!hasUsers) {
      client.node().recordFailedAuthentication();
      throw wrong();
    }
    return new Plan.Awaited(() ->
        checkSecret(access, client.node().caller(), user, secret)
            .thenApply(answer ->
                () -> {
                  // as in Redis, default has no password at a Sentinel that needs none
                  if (user.equals(DEFAULT)
                      && call.backend().sentinels().isOpen()
                      && !(answer instanceof Authentication.Accepted)) {
                    requireUserName(call);
                    client.authenticate(access.anonymous(client.node().caller().origin()));
                  } else {
                    client.authenticate(accepted(answer));
                  }
                  return then;
                }));
  }

  /** Redis takes any password for a user without one, but only together with the user's name. */
  private static void requireUserName(Call call) {
    if (call.size() == 2) {
      throw new CommandException(
          "ERR AUTH <password> called without any password configured for the default user."
              + " Are you sure your configuration is correct?");
    }
  }

  /**
   * Checks a secret. Some clients send it alone, or with the user {@code default}. Then it is
   * looked up among the secrets of all users, unless a user has that name.
   */
  private static CompletionStage<Authentication> checkSecret(
      Access access, Caller caller, String user, Bytes secret) {
    boolean named =
        !user.equals(DEFAULT)
            || access.users().stream().anyMatch(known -> known.name().equals(DEFAULT));
    return named
        ? access.authenticate(caller.origin(), user, secret)
        : access.authenticate(caller.origin(), secret);
  }

  private static Caller accepted(Authentication answer) {
    return switch (answer) {
      case Authentication.Accepted(Caller caller) -> caller;
      case Authentication.Rejected _ -> throw wrong();
      case Authentication.Busy(String message) -> throw new CommandException("BUSY " + message);
    };
  }

  private static CommandException wrong() {
    return new CommandException("WRONGPASS invalid username-password pair or user is disabled.");
  }

  private static Plan hello(Call call) {
    int version = call.size() > 1 ? version(call) : call.client().version();
    int name = 0; // its position
    int secret = 0; // its position
    int at = 2;
    while (at < call.size()) {
      String option = call.option(at);
      if (option.equals("AUTH") && at + 2 < call.size()) {
        secret = at + 2;
        at += 3;
      } else if (option.equals("SETNAME") && at + 1 < call.size()) {
        name = at + 1;
        at += 2;
      } else {
        // an argument after AUTH may be a part of a secret with a space in it
        throw new CommandException(
            "ERR Syntax error in HELLO option '%s'"
                .formatted(secret == 0 ? call.text(at) : "AUTH"));
      }
    }
    boolean anonymous =
        secret == 0 ? call.client().memory().isAnonymous() : call.backend().sentinels().isOwnPort();
    String chosen =
        name == 0
            ? call.client().name()
            : ClientCommands.checkedName(call.argument(name), anonymous);
    Plan.Now reply = new Plan.Now(() -> helloReply(call, version, chosen));
    return secret == 0
        ? reply
        : authenticate(call, call.text(secret - 1), call.argument(secret), reply);
  }

  private static int version(Call call) {
    String error = "ERR Protocol version is not an integer or out of range";
    long version = call.in().integer(1, Long.MIN_VALUE, Long.MAX_VALUE, error);
    if (version != 2 && version != 3) {
      throw new CommandException("NOPROTO unsupported protocol version");
    }
    return (int) version;
  }

  private static Reply helloReply(Call call, int version, String name) {
    if (!call.node().meets(Need.USER) && !call.backend().sentinels().isOpen()) {
      throw new CommandException(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " <proto> AUTH <user> <pass> option can be used to authenticate the client and"
              + " select the RESP protocol version at the same time");
    }
    call.client().setVersion(version);
    call.client().setName(name);
    Map<String, Reply> about = new LinkedHashMap<>();
    about.put("server", Reply.bulk("redis")); // client-side caches connect to no other
    about.put("version", Reply.bulk(ConnectionCommands.REDIS_VERSION));
    about.put("proto", Reply.integer(version));
    about.put("id", Reply.integer(call.client().id()));
    boolean isSentinel = call.backend().sentinels().isOwnPort();
    about.put("mode", Reply.bulk(isSentinel ? "sentinel" : call.backend().redirection().mode()));
    about.put("role", Reply.bulk(ReplicationRole.inHello(call.backend())));
    // memdi import reads a flattened reply, in which the list of modules ends the pairs
    about.put("memdi_version", Reply.bulk(call.backend().shared().version()));
    about.put("modules", isSentinel ? Reply.array() : BuiltInModule.list());
    String zone = call.backend().settings().node().zone();
    if (!zone.isEmpty()) {
      about.put("availability_zone", Reply.bulk(zone));
    }
    return Reply.map(about);
  }
}
