package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Access;
import dev.memdi.access.AuditLog;
import dev.memdi.access.Need;
import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.Words;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.PushedAnswers;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.AclUsers;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandDispatcher;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * {@code ACL}: shows the users and their grants as Redis does. Only a node without a file of users
 * lets it change them.
 */
public final class AclCommands {
  private static final int USUAL_BITS = 256;
  private static final int MOST_BITS = 4096;
  private static final int USUAL_ENTRIES = 10;

  private AclCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("acl"),
        server("acl|cat", -2, AclCommands::categories).noScript(),
        server("acl|whoami", 2, AclCommands::whoAmI).noScript(),
        server("acl|users", 2, call -> eachUser(call, AclRules::nameOf)).admin(Need.MANAGE),
        server("acl|list", 2, AclCommands::list).admin(Need.MANAGE),
        server("acl|getuser", 3, AclCommands::getUser).admin(Need.MANAGE),
        server("acl|dryrun", -4, AclCommands::dryRun).admin(Need.MANAGE),
        server("acl|log", -2, AclCommands::log).admin(Need.MANAGE),
        server("acl|genpass", -2, AclCommands::randomDigits).noScript(),
        server("acl|load", 2, AclCommands::load).admin(Need.MANAGE),
        server("acl|save", 2, AclCommands::unsupported).admin(Need.MANAGE),
        server("acl|setuser", -3, AclCommands::setUser).admin(Need.MANAGE).alone(),
        server("acl|deluser", -3, AclCommands::deleteUsers).admin(Need.MANAGE).alone(),
        help("acl"));
  }

  private static Plan whoAmI(Call call) {
    return Plan.now(Reply.bulk(AclRules.nameOf(call.client().node().user())));
  }

  private static Plan list(Call call) {
    return eachUser(call, user -> rules(call, user).line());
  }

  private static Plan eachUser(Call call, Function<User, String> line) {
    return Plan.now(Reply.array(users(call).stream().map(line).map(Reply::bulk).toList()));
  }

  private static Plan setUser(Call call) {
    if (!call.backend().settings().access().file().isEmpty()) {
      return unsupported(call);
    }
    String name = changeableUser(call, 2);
    AclUsers users = call.backend().aclUsers();
    List<Bytes> rules = call.words().subList(3, call.size());
    checked(() -> users.changed(name, rules, call.backend().commands())); // before EXEC writes
    return Plan.ok(() -> checked(() -> users.set(name, rules, call.backend().commands())));
  }

  private static void checked(Runnable change) {
    try {
      change.run();
    } catch (IllegalArgumentException e) {
      throw CommandException.own("Error in ACL SETUSER: " + e.getMessage());
    }
  }

  private static Plan deleteUsers(Call call) {
    if (!call.backend().settings().access().file().isEmpty()) {
      return unsupported(call);
    }
    List<String> names =
        IntStream.range(2, call.size()).mapToObj(at -> changeableUser(call, at)).toList();
    return new Plan.Now(
        () -> Reply.integer(names.stream().filter(call.backend().aclUsers()::delete).count()));
  }

  /** A password for {@code default} would leave the other ports and nodes open. */
  private static String changeableUser(Call call, int at) {
    String name = call.text(at);
    if (name.equals(SignInCommands.DEFAULT)) {
      throw CommandException.own(
          "the user 'default' can't be changed: to make clients sign in, name a file of users"
              + " in memdi.access.file");
    }
    if (!name.matches("[^\\s\\p{Cntrl}\\uFFFD]{1,128}")) {
      throw CommandException.own("a user's name has 1 to 128 characters of UTF-8, without spaces");
    }
    return name;
  }

  private static Plan unsupported(Call call) {
    String file = call.backend().settings().access().file();
    throw CommandException.own(
        file.isEmpty()
            ? "this node has no file of users: name one in memdi.access.file"
            : "users are in %s: change them there".formatted(file));
  }

  /** All users by name, and the anonymous user unless there is one named {@code default}. */
  private static List<User> users(Call call) {
    Access access = call.backend().access();
    List<User> users = new ArrayList<>(call.backend().users());
    if (users.stream().noneMatch(user -> user.name().equals(SignInCommands.DEFAULT))) {
      users.add(access.anonymous(call.client().node().caller().origin()).user());
    }
    return users;
  }

  private static Optional<User> user(Call call) {
    String name = call.text(2);
    return users(call).stream().filter(user -> AclRules.nameOf(user).equals(name)).findFirst();
  }

  private static AclRules rules(Call call, User user) {
    return new AclRules(
        user,
        call.client().router().keyspace().name(),
        call.backend().aclUsers().rules(user.name()));
  }

  private static Plan getUser(Call call) {
    Optional<User> user = user(call);
    if (user.isEmpty()) {
      return Plan.now(Reply.NULL);
    }
    AclRules rules = rules(call, user.get());
    Map<String, Reply> about = new LinkedHashMap<>();
    about.put("flags", Reply.set(rules.flags().stream().map(Reply::bulk).toList()));
    about.put("passwords", Reply.array());
    about.put("commands", Reply.bulk(rules.commands()));
    about.put("keys", Reply.bulk(rules.keys()));
    about.put("channels", Reply.bulk(rules.channels()));
    about.put("selectors", Reply.array());
    return Plan.now(Reply.map(about));
  }

  private static Plan dryRun(Call call) {
    User user =
        user(call)
            .orElseThrow(
                () -> new CommandException("ERR User '%s' not found".formatted(shown(call, 2))));
    List<Bytes> words = call.words().subList(3, call.size());
    Command command =
        call.backend()
            .commands()
            .find(words)
            .orElseThrow(
                () -> new CommandException("ERR Command '%s' not found".formatted(shown(call, 3))));
    if (!command.takes(words.size())) {
      throw CommandException.arity(command.name());
    }
    return Plan.now(refusal(call, user, command, words).map(Reply::bulk).orElse(Reply.OK));
  }

  private static String shown(Call call, int at) {
    return WireRequest.shortened(call.word(at));
  }

  private static Plan randomDigits(Call call) {
    call.checkAtMostOneArgument();
    long bits = call.size() == 3 ? call.integer(2) : USUAL_BITS;
    if (bits < 1 || bits > MOST_BITS) {
      throw new CommandException(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to "
              + MOST_BITS);
    }
    int digits = (int) (bits + 3) / 4;
    byte[] random = new byte[(digits + 1) / 2];
    new SecureRandom().nextBytes(random);
    return Plan.now(Reply.bulk(HexFormat.of().formatHex(random).substring(0, digits)));
  }

  private static Plan load(Call call) {
    return new Plan.Now(() ->
        call.backend()
            .access()
            .reload()
            .map(wrong -> Reply.error("ERR " + wrong))
            .orElse(Reply.OK));
  }

  private static Plan categories(Call call) {
    call.checkAtMostOneArgument();
    if (call.size() == 2) {
      return Plan.now(
          Reply.array(
              Arrays.stream(Category.values())
                  .map(category -> Reply.bulk(category.text()))
                  .toList()));
    }
    Category wanted =
        Category.named(Words.latin1(call.word(2)))
            .orElseThrow(() ->
                new CommandException(
                    "ERR Unknown category '%s'".formatted(WireRequest.shortened(call.word(2)))));
    return Plan.now(CommandCommands.names(call, command -> command.isIn(wanted)));
  }

  /** {@code ACL LOG}: the last denials and failed attempts to sign in, with the fields of Redis. */
  private static Plan log(Call call) {
    call.checkAtMostOneArgument();
    if (call.size() == 3 && call.option(2).equals("RESET")) {
      return Plan.ok(() -> call.backend().denials().reset());
    }
    long limit = call.size() == 3 ? Math.max(call.integer(2), 0) : USUAL_ENTRIES;
    return new Plan.Now(() -> {
      long now = call.backend().clock().epochMillis();
      List<AuditLog.Entry> entries = call.backend().denials().entries();
      return Reply.array(entries.stream().limit(limit).map(entry -> describe(entry, now)).toList());
    });
  }

  private static Reply describe(AuditLog.Entry entry, long now) {
    String user = entry.user().isEmpty() ? SignInCommands.DEFAULT : entry.user();
    Reply time = Reply.integer(entry.epochMillis());
    Map<String, Reply> about = new LinkedHashMap<>();
    about.put("count", Reply.integer(1));
    about.put("reason", Reply.bulk(reason(entry)));
    about.put("context", Reply.bulk(entry.origin().isScript() ? "lua" : "toplevel"));
    about.put("object", Reply.bulk(entry.target().isEmpty() ? entry.action() : entry.target()));
    about.put("username", Reply.bulk(user));
    about.put(
        "age-seconds",
        Reply.bulk(String.format(Locale.ROOT, "%.3f", (now - entry.epochMillis()) / 1000.0)));
    about.put(
        "client-info",
        Reply.bulk(
            "addr=%s cmd=%s user=%s".formatted(entry.origin().address(), entry.action(), user)));
    about.put("entry-id", time); // the entries have no numbers
    about.put("timestamp-created", time);
    about.put("timestamp-last-updated", time);
    return Reply.map(about);
  }

  private static String reason(AuditLog.Entry entry) {
    return switch (entry.action()) {
      case "read", "write" -> "key";
      case "publish", "subscribe" -> "channel";
      case "sign-in" -> "auth";
      default -> "command";
    };
  }

  /**
   * Plans a command as another user would, without executing it. Returns why the user may not
   * execute it, or empty if it may. Other errors are ignored.
   */
  private static Optional<String> refusal(
      Call asked, User user, Command command, List<Bytes> words) {
    Client client = asked.client();
    Client tried =
        new Client(
            client.id(),
            client.address(),
            client.local(),
            new ClientStats(client.stats().connection(), asked.backend().clock().epochMillis()),
            client.node().forDryRun(user),
            client.router().keyspace().name(),
            asked.backend().live(),
            _ -> {},
            new PushedAnswers(0, () -> {}),
            () -> {});
    Call call = new Call(command, words, tried, asked.backend());
    try {
      call.checkRights();
    } catch (CommandException e) {
      return Optional.of(e.line());
    }
    try {
      var _ = CommandDispatcher.planIfAllowed(call);
      return Optional.empty();
    } catch (CommandException e) {
      return Optional.of(e.line()).filter(_ -> e.isDenial());
    }
  }
}
