package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;
import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.access.Access;
import dev.memdi.access.AuditLog;
import dev.memdi.access.Caller;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Need;
import dev.memdi.access.RuleWords;
import dev.memdi.access.User;
import dev.memdi.access.UserRules;
import dev.memdi.api.Bytes;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.api.jdk.Futures;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.config.AccessSettings;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.PushedAnswers;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandDispatcher;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.routing.Administration.Verdict;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code ACL}: changes the cluster's users, and shows them and those of the file as Redis does. */
public final class AclCommands {
  private static final int USUAL_BITS = 256;
  private static final int MAX_BITS = 4096;
  private static final int USUAL_ENTRIES = 10;

  private AclCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("acl"),
        server("acl|cat", -2, AclCommands::categories).noScript(),
        server("acl|whoami", 2, AclCommands::whoAmI).noScript(),
        server("acl|users", 2, call -> eachUser(call, User::redisName)).admin(Need.MANAGE),
        server("acl|list", 2, AclCommands::list).admin(Need.MANAGE),
        server("acl|getuser", 3, AclCommands::getUser).admin(Need.MANAGE),
        server("acl|dryrun", -4, AclCommands::dryRun).admin(Need.MANAGE),
        server("acl|log", -2, AclCommands::log).admin(Need.MANAGE),
        server("acl|genpass", -2, AclCommands::randomDigits).noScript(),
        server("acl|load", 2, AclCommands::load).admin(Need.MANAGE),
        server("acl|save", 2, ConfigCommands::confirmSaved).admin(Need.MANAGE),
        server("acl|setuser", -3, AclCommands::setUser).admin(Need.MANAGE).alone(),
        server("acl|deluser", -3, AclCommands::deleteUsers).admin(Need.MANAGE).alone(),
        help("acl"));
  }

  private static Plan whoAmI(Call call) {
    return Plan.now(Reply.bulk(call.node().user().redisName()));
  }

  private static Plan list(Call call) {
    return eachUser(call, user -> rules(call, user).line());
  }

  private static Plan eachUser(Call call, Function<User, String> line) {
    return Plan.now(Reply.arrayOf(users(call), line.andThen(Reply::bulk)));
  }

  private static Plan setUser(Call call) {
    List<String> rules = RuleWords.withoutPasswords(call.words().subList(3, call.size()));
    return change(call, call.text(2), rules);
  }

  static Plan change(Call call, String name, List<String> rules) {
    try {
      var _ = call.backend().access().check(name, rules); // before EXEC writes
    } catch (IllegalArgumentException e) {
      throw wrongRules(e.getMessage());
    }
    return new Plan.Later(whenDone ->
        new ClusterChange(call, new ChangeUser(name, rules, ChangeUser.Expected.ANY))
            .run(verdict ->
                whenDone.accept(
                    verdict instanceof Verdict.Impossible(String why)
                        ? Reply.error(wrongRules(why).line())
                        : Reply.OK)));
  }

  private static CommandException wrongRules(@Nullable String why) {
    return CommandException.own("Error in ACL SETUSER: " + why);
  }

  private static Plan deleteUsers(Call call) {
    Access access = call.backend().access();
    List<String> names = IntStream.range(2, call.size()).mapToObj(call::text).distinct().toList();
    refuseIf(names.contains(UserRules.DEFAULT), "The 'default' user cannot be removed");
    if (names.size() > UserRules.MAX_USERS) {
      throw CommandException.own("name at most " + UserRules.MAX_USERS + " users");
    }
    for (User user : access.users()) {
      if (names.contains(user.name()) && access.rules(user.name()).isEmpty()) {
        throw CommandException.own(
            "%s is in %s: remove it there"
                .formatted(user.name(), call.backend().settings().access().file()));
      }
    }
    return new Plan.Later(whenDone -> delete(call, names, whenDone));
  }

  private static void delete(Call call, List<String> names, Consumer<Reply> whenDone) {
    Stream<CompletableFuture<Verdict>> verdicts =
        names.stream()
            .map(name ->
                Futures.of(new ClusterChange(call, new AdminCommand.RemoveUser(name))::run));
    var _ = Futures.all(verdicts).thenApply(AclCommands::deleted).thenAccept(whenDone);
  }

  private static Reply deleted(List<Verdict> verdicts) {
    for (Verdict verdict : verdicts.reversed()) {
      if (verdict instanceof Verdict.Impossible(String why)) {
        return Reply.error(CommandException.own("Error in ACL DELUSER: " + why).line());
      }
    }
    return Reply.integer(verdicts.stream().filter(Verdict.Accepted.class::isInstance).count());
  }

  /** All users by name, and the anonymous user unless there is one named {@code default}. */
  private static List<User> users(Call call) {
    Access access = call.backend().access();
    List<User> users = new ArrayList<>(access.users());
    if (users.stream().noneMatch(user -> user.name().equals(UserRules.DEFAULT))) {
      users.add(access.anonymous(call.node().caller().origin()).user());
    }
    users.sort(Comparator.comparing(User::redisName));
    return users;
  }

  private static Optional<User> user(Call call) {
    String name = call.text(2);
    return users(call).stream().filter(user -> user.redisName().equals(name)).findFirst();
  }

  private static AclRules rules(Call call, User user) {
    Access access = call.backend().access();
    AccessSettings settings = call.backend().settings().access();
    boolean isConfigured =
        user.isAnonymous()
            && settings.isLimited()
            && !settings.anonymous().equals(AccessSettings.ADMIN);
    return access
        .rules(user.redisName())
        .filter(_ -> !isConfigured)
        .map(given -> new AclRules(user.redisName(), given, true))
        .orElseGet(() -> AclRules.ofGrants(user));
  }

  private static Plan getUser(Call call) {
    Optional<User> user = user(call);
    if (user.isEmpty()) {
      return Plan.now(Reply.NULL);
    }
    AclRules rules = rules(call, user.get());
    Map<String, Reply> about = new LinkedHashMap<>();
    about.put("flags", Reply.set(rules.flags().stream().map(Reply::bulk).toList()));
    about.put("passwords", Reply.arrayOf(rules.rules().hashes(), Reply::bulk));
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
    List<Bytes> arguments = call.words().subList(3, call.size());
    Command command =
        call.backend()
            .commands()
            .find(arguments)
            .orElseThrow(
                () -> new CommandException("ERR Command '%s' not found".formatted(shown(call, 3))));
    if (!command.takes(arguments.size())) {
      throw CommandException.arity(command.name());
    }
    return Plan.now(refusal(call, user, command, arguments).map(Reply::bulk).orElse(Reply.OK));
  }

  private static String shown(Call call, int at) {
    return WireRequest.shortened(call.argument(at));
  }

  private static Plan randomDigits(Call call) {
    call.checkAtMostOneArgument();
    long bits = call.size() == 3 ? call.integer(2) : USUAL_BITS;
    if (bits < 1 || bits > MAX_BITS) {
      throw new CommandException(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to "
              + MAX_BITS);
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
      return Plan.now(Reply.arrayOf(List.of(Category.values()), it -> Reply.bulk(it.text())));
    }
    Category wanted =
        Category.named(Arguments.latin1(call.argument(2)))
            .orElseThrow(
                () -> new CommandException("ERR Unknown category '%s'".formatted(shown(call, 2))));
    return Plan.now(CommandCommands.names(call, command -> command.isIn(wanted)));
  }

  /**
   * {@code ACL LOG}: the last denials and failed authentication attempts, with the fields of Redis.
   */
  private static Plan log(Call call) {
    call.checkAtMostOneArgument();
    if (call.size() == 3 && call.option(2).equals("RESET")) {
      return Plan.ok(() -> call.backend().shared().denials().reset());
    }
    long limit = call.size() == 3 ? Math.max(call.integer(2), 0) : USUAL_ENTRIES;
    return new Plan.Now(() -> {
      long now = call.backend().clock().epochMillis();
      List<AuditLog.Entry> entries = call.backend().shared().denials().entries();
      return Reply.array(entries.stream().limit(limit).map(entry -> describe(entry, now)).toList());
    });
  }

  private static Reply describe(AuditLog.Entry entry, long now) {
    String user = entry.user().isEmpty() ? UserRules.DEFAULT : entry.user();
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
      Call asked, User user, Command command, List<Bytes> arguments) {
    Client client = asked.client();
    LastDenial denial = new LastDenial();
    Client tried =
        new Client(
            client.id(),
            client.address(),
            client.local(),
            new ClientStats(client.stats().connection(), asked.backend().clock().epochMillis()),
            client.node().forDryRun(user, denial),
            client.router().keyspace().name(),
            asked.backend().live(),
            Runnable::run,
            _ -> {},
            new PushedAnswers(0, () -> {}),
            () -> {},
            client.memory());
    Call call = new Call(command, arguments, tried, asked.backend());
    try {
      call.checkPermissions();
    } catch (CommandException e) {
      return Optional.of(denial.explain(call, e));
    }
    if (command.name().equals(asked.command().name())) {
      return Optional.empty(); // its plan would be another dry run, to any depth
    }
    try {
      var _ = CommandDispatcher.planIfAllowed(call);
      return Optional.empty();
    } catch (CommandException e) {
      return e.isDenial() ? Optional.of(denial.explain(call, e)) : Optional.empty();
    }
  }

  /**
   * Notes what a dry run was denied, to explain it in Redis' wording to a user with Redis' rules.
   */
  private static final class LastDenial implements AuditLog {
    private String action = "";
    private String target = "";

    @Override
    public void record(Caller caller, String action, String target, Outcome outcome) {
      this.action = action;
      this.target = target;
    }

    @Override
    public List<Entry> denials() {
      return List.of();
    }

    String explain(Call call, CommandException denial) {
      User user = call.node().user();
      CommandPermissions commands = user.grants().commands();
      Command command = call.command();
      if (!commands.areStated()) {
        return denial.line();
      }
      boolean ofChannel = command.isIn(Category.PUBSUB);
      Optional<String> name =
          switch (action) {
            case "read", "write" -> Optional.of(target.substring(target.indexOf('/') + 1));
            case "publish", "subscribe" -> Optional.of(target).filter(it -> !it.isEmpty());
            default -> Optional.empty();
          };
      Stream<Bytes> named = ofChannel ? call.words().stream().skip(1) : call.keys().stream();
      return name.or(() -> named.findFirst().map(Bytes::utf8))
          .filter(_ -> commands.allow(command.name()))
          .map(it ->
              "User %s has no permissions to access the '%s' %s"
                  .formatted(user.redisName(), it, ofChannel ? "channel" : "key"))
          .orElseGet(() -> user.lacksCommand(command.name()));
    }
  }
}
