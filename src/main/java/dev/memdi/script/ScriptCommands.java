package dev.memdi.script;

import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.CommandInfo;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.ReservedChannels;
import dev.memdi.command.Subscribed;
import dev.memdi.command.key.MemoryCommands;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.scan.ScanCommands;
import dev.memdi.command.set.IntegerOrder;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.script.ScriptPermissions.Denial;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds, checks and runs the commands of a script. */
final class ScriptCommands {
  /** What a command for connections does in a script. Its row is in the node's table. */
  private interface Handler {
    ReplyValue run(ScriptRun run, Arguments in);
  }

  private static final int MAX_NAME = 32;
  private static final String WRONG_ARITY =
      "ERR Wrong number of args calling Redis command from script";

  /**
   * Messages stay in memory until the commit. So they use up the steps that the scripts of one
   * request share, and a pipeline is split after 25 MB of them.
   */
  private static final int STEPS_PER_PUBLISHED_BYTE = 8;

  private static final long HEAP_OF_MESSAGE = 128;

  private static final int STEPS_OF_INFO = 20_000;

  /** Redis 7.4 runs these in scripts, and no row of memdi has its flags for them. */
  private static final Set<String> ONLY_IN_REDIS =
      Set.of(
          ("asking cluster lolwut memory|doctor memory|malloc-stats memory|purge"
                  + " migrate pfdebug pfselftest restore-asking")
              .split(" "));

  /** Redis forbids these in scripts, and memdi has no row for them. */
  private static final Set<String> FORBIDDEN_IN_REDIS =
      Set.of("debug failover module psync replconf replicaof shutdown slaveof sync".split(" "));

  /** The very objects by which {@link DataCommands} finds its rows, so no lookup compares bytes. */
  private static final Map<String, Bytes> NAMES =
      DataCommands.names().stream().collect(Collectors.toMap(Arguments::latin1, name -> name));

  private ScriptCommands() {}

  /** The first argument of a command. */
  static Bytes name(String text) {
    Bytes known = text.length() > MAX_NAME ? null : NAMES.get(text);
    return known == null ? ScriptReplies.bytes(text) : known;
  }

  private static @Nullable Handler handler(String name) {
    return switch (name) {
      case "ping" -> (_, in) -> ping(in);
      case "echo" -> (_, in) -> ReplyValue.bulk(in.argument(1));
      case "time" -> (run, _) -> time(run);
      case "select" -> ScriptCommands::select;
      case "info" -> ScriptCommands::info;
      case "memory|stats" -> (run, _) -> memoryStats(run);
      case "command|count" -> (run, _) -> ReplyValue.integer(run.scripts.host.commandCount());
      case "wait" -> (_, in) -> waitForReplicas(in);
      case "waitaof" -> (_, in) -> waitForDisks(in);
      case "publish" -> (run, in) -> publish(run, in, false);
      case "spublish" -> (run, in) -> publish(run, in, true);
      case "pubsub|channels" -> (run, in) -> ScriptChannels.names(run, in, Subscribed.CHANNELS);
      case "pubsub|shardchannels" ->
          (run, in) -> ScriptChannels.names(run, in, Subscribed.SHARD_CHANNELS);
      case "pubsub|numsub" -> (run, in) -> ScriptChannels.subscribers(run, in, Subscribed.CHANNELS);
      case "pubsub|shardnumsub" ->
          (run, in) -> ScriptChannels.subscribers(run, in, Subscribed.SHARD_CHANNELS);
      case "pubsub|numpat" -> (run, _) -> ReplyValue.integer(run.scripts.host.countPatterns());
      default -> null;
    };
  }

  /** Throws {@link CommandException} for an error that the script may catch. */
  static ReplyValue run(ScriptRun run, List<Bytes> arguments) {
    run.lua.step(50);
    CommandInfo row = find(run, arguments);
    if (row instanceof DataCommand command) {
      return command.action() instanceof ScanCommands.Paged paged
          ? outsideShards(run, row, arguments, (_, in) -> new ScriptPages(run, in).run(paged))
          : onKeys(run, command, arguments);
    }
    Handler handler = row == null ? null : handler(row.name());
    if (row == null || handler == null) {
      throw notInScripts(row, arguments);
    }
    return outsideShards(run, row, arguments, handler);
  }

  /** For {@code acl_check_cmd}. Arguments that name no key need no permission. */
  static boolean isAllowed(ScriptRun run, List<Bytes> arguments) {
    run.lua.step(100);
    CommandInfo row = find(run, arguments);
    if (row == null && FORBIDDEN_IN_REDIS.contains(lower(arguments.getFirst()))) {
      return false;
    }
    if (row == null) {
      throw new CommandException("ERR Invalid command passed to redis.acl_check_cmd()");
    }
    return (row instanceof DataCommand || handler(row.name()) != null)
        && run.request.permissions().commands().allow(row.name())
        && refuse(run, row, arguments).isEmpty();
  }

  private static @Nullable CommandInfo find(ScriptRun run, List<Bytes> arguments) {
    if (arguments.getFirst().length() > MAX_NAME) {
      return null;
    }
    // no subcommand is long, and looking for one would cost more than the script pays
    List<Bytes> name =
        arguments.size() > 1 && arguments.get(1).length() > MAX_NAME
            ? List.of(arguments.getFirst(), Bytes.EMPTY)
            : arguments;
    DataCommand command = DataCommands.find(name);
    return command != null ? command : run.scripts.host.command(name).orElse(null);
  }

  private static ReplyValue outsideShards(
      ScriptRun run, CommandInfo row, List<Bytes> arguments, Handler handler) {
    ScriptTally.Calls calls = admit(run, row, arguments);
    checkPermissions(run, refuse(run, row, arguments));
    boolean flushes = row instanceof DataCommand command && command.has(DataCommand.Trait.WRITE);
    checkWrite(run, flushes || row.name().endsWith("publish"));
    if (flushes) {
      run.requireReplicas();
    }
    long seed = row.name().equals("randomkey") ? run.random.nextLong() : 0;
    var context = new CommandContext.InShard(run.database, run.epochMillis, seed);
    calls.started++;
    run.keys.starts(run.database, arguments);
    ReplyValue reply = handler.run(run, new Arguments(row.name(), arguments, context));
    calls.done++;
    return reply;
  }

  private static ReplyValue onKeys(ScriptRun run, DataCommand command, List<Bytes> arguments) {
    ScriptTally.Calls calls = admit(run, command, arguments);
    Step.Call step =
        command.step(
            arguments,
            run.database,
            run.epochMillis,
            run.random.nextLong(),
            run.scripts.host.level());
    checkPermissions(run, run.request.permissions().refuse(step.call()));
    checkWrite(run, step.writes());
    if (step.writes()) {
      run.requireReplicas();
    }
    if (command.has(DataCommand.Trait.DENYOOM)) {
      run.requireCapacity();
    }
    calls.started++;
    run.keys.starts(run.database, arguments);
    ReplyValue reply = IntegerOrder.of(command, arguments, run.step(step).replied(0));
    if (step.writes() && run.audit.includesWrites()) {
      KeyUses.find(
          step,
          (key, use) -> {
            if (use == KeyUses.Use.WRITE) {
              run.audit.wrote(Database.name(key));
            }
            return null;
          });
    }
    calls.done++;
    return run.isResp3 && command.action() instanceof DataCommand.DiffersInResp3 action
        ? action.inResp3(arguments, reply)
        : reply;
  }

  /** A script expects no error from a command that Redis runs, so it is undone. */
  private static RuntimeException notInScripts(@Nullable CommandInfo row, List<Bytes> arguments) {
    String first = lower(arguments.getFirst());
    String second = arguments.size() > 1 ? lower(arguments.get(1)) : "";
    if (ONLY_IN_REDIS.contains(first)
        || ONLY_IN_REDIS.contains(first + "|" + second)
        || (row != null && !row.isNoScript() && row.takes(arguments.size()))) {
      return new ScriptAbort(
          Refusal.Invalid.ofCommand(
              OwnRefusals.NOT_IN_SCRIPTS
                  + "%s', which memdi does not run in scripts%s"
                      .formatted(first, OwnRefusals.SCRIPT_LIMIT)));
    }
    if (row == null ? FORBIDDEN_IN_REDIS.contains(first) : row.isNoScript()) {
      return new CommandException("ERR This Redis command is not allowed from script");
    }
    return new CommandException(
        row == null ? "ERR Unknown Redis command called from script" : WRONG_ARITY);
  }

  private static String lower(Bytes argument) {
    return argument.length() > MAX_NAME ? "" : Arguments.lower(argument);
  }

  private static Optional<Denial> refuse(ScriptRun run, CommandInfo row, List<Bytes> arguments) {
    ScriptPermissions permissions = run.request.permissions();
    Predicate<Denial> unlessRules = _ -> !permissions.terms().areRedisRules();
    if (row instanceof DataCommand command) {
      if (command.action() instanceof ScanCommands.OfKeys) {
        return command.has(DataCommand.Trait.WRITE)
            ? needsAny(Verb.WRITE, permissions.changeable())
            : needsAny(Verb.READ, permissions.read().ranges(Bytes.EMPTY)).filter(unlessRules);
      }
      if (command.action() instanceof ScanCommands.OfElements) {
        return needsEach(permissions, Verb.READ, command.keys().of(arguments).stream());
      }
      List<Integer> keys =
          command.keys().find(arguments).stream().map(KeySpec.Use::position).toList();
      return keys.isEmpty()
          ? Optional.empty()
          : permissions.refuse(new CommandCall(arguments, keys, run.database, 0, 0, 0));
    }
    return switch (row.name()) {
      case "publish", "spublish" ->
          needsEach(permissions, Verb.PUBLISH, arguments.stream().skip(1).limit(1));
      case "pubsub|numsub", "pubsub|shardnumsub" ->
          needsEach(permissions, Verb.SUBSCRIBE, arguments.stream().skip(2)).filter(unlessRules);
      case "pubsub|channels", "pubsub|shardchannels" ->
          needsAny(Verb.SUBSCRIBE, permissions.terms().subscribe().ranges(Bytes.EMPTY))
              .filter(unlessRules);
      default -> Optional.empty();
    };
  }

  private static Optional<Denial> needsEach(
      ScriptPermissions permissions, Verb verb, Stream<Bytes> names) {
    return names.flatMap(name -> permissions.refuse(verb, name).stream()).findFirst();
  }

  private static Optional<Denial> needsAny(Verb verb, List<Bytes> prefixes) {
    return prefixes.isEmpty() ? Optional.of(new Denial(verb, Bytes.utf8("*"))) : Optional.empty();
  }

  /** Counts a command, and checks its number of arguments and the user's permission to run it. */
  private static ScriptTally.Calls admit(ScriptRun run, CommandInfo row, List<Bytes> arguments) {
    String name = row.name();
    ScriptTally.Calls calls = run.tally.tried(name);
    if (!row.takes(arguments.size())) {
      throw new CommandException(WRONG_ARITY);
    }
    calls.isPermitted = calls.isPermitted || run.request.permissions().commands().allow(name);
    if (!calls.isPermitted) {
      run.audit.denied(name, Bytes.EMPTY);
      throw new CommandException(
          "ERR ACL failure in script: this user has no permissions to run the '"
              + name
              + "' command");
    }
    return calls;
  }

  private static void checkPermissions(ScriptRun run, Optional<Denial> denial) {
    if (denial.orElse(null) instanceof Denial(Verb verb, Bytes name)) {
      run.audit.denied(verb.word(), name);
      String target = verb == Verb.READ || verb == Verb.WRITE ? "key" : "channel";
      throw new CommandException("ERR ACL failure in script: No permissions to access a " + target);
    }
  }

  private static void checkWrite(ScriptRun run, boolean writes) {
    if (writes && run.isReadOnly) {
      throw new CommandException("ERR Write commands are not allowed from read-only scripts.");
    }
  }

  private static ReplyValue ping(Arguments in) {
    if (in.size() > 2) {
      throw CommandException.arity("ping");
    }
    return in.size() == 1 ? new ReplyValue.Simple("PONG") : ReplyValue.bulk(in.argument(1));
  }

  private static ReplyValue time(ScriptRun run) {
    long micros = run.keys.epochMicros();
    run.epochMillis = micros / 1000;
    return ReplyValue.array(
        ReplyValue.text(Long.toString(micros / 1_000_000)),
        ReplyValue.text(Long.toString(micros % 1_000_000)));
  }

  private static ReplyValue select(ScriptRun run, Arguments in) {
    run.database = in.database(1, "SELECT");
    return ReplyValue.OK;
  }

  /**
   * A script does not carry the permission {@code status}, so the permission to all keys stands in
   * for it.
   */
  private static ReplyValue info(ScriptRun run, Arguments in) {
    run.lua.step(STEPS_OF_INFO);
    ScriptPermissions permissions = run.request.permissions();
    boolean detailed = permissions.read().isAll() && permissions.write().isAll();
    String text =
        run.charged(() -> run.scripts.host.info(in.all(), detailed))
            .orElse(
                "# Server\r\nredis_version:"
                    + RedisLibrary.VERSION
                    + "\r\n\r\n# Replication\r\nrole:master\r\n");
    return new ReplyValue.Verbatim(Bytes.utf8("txt"), Bytes.utf8(text));
  }

  private static ReplyValue memoryStats(ScriptRun run) {
    if (!run.request.permissions().read().isAll() || !run.request.permissions().write().isAll()) {
      checkPermissions(run, Optional.of(new Denial(Verb.READ, Bytes.utf8("*"))));
    }
    run.lua.step(STEPS_OF_INFO);
    List<Bytes> arguments = List.of(Bytes.utf8("info"), Bytes.utf8("memory"));
    long keys = 0;
    for (int database = 0; database < Database.COUNT; database++) {
      Bytes prefix = Database.prefix(database);
      keys += run.charged(() -> run.keys.count(prefix));
    }
    return MemoryCommands.stats(run.scripts.host.info(arguments, true).orElse(""), keys);
  }

  /** No replica has the writes of a script before it ends. */
  private static ReplyValue waitForReplicas(Arguments in) {
    var _ = in.integer(1);
    var _ = in.integer(2, 0, Long.MAX_VALUE, "ERR timeout is negative");
    return ReplyValue.integer(0);
  }

  /** No disk has the writes of a script before it ends. */
  private static ReplyValue waitForDisks(Arguments in) {
    var _ = in.integer(1, 0, 1, "ERR value is out of range, value must between 0 and 1");
    var _ = in.integer(2, 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
    var _ = in.integer(3, 0, Long.MAX_VALUE, "ERR timeout is negative");
    return ReplyValue.array(ReplyValue.integer(0), ReplyValue.integer(0));
  }

  private static ReplyValue publish(ScriptRun run, Arguments in, boolean sharded) {
    ReservedChannels.checkPublish(in.argument(1));
    ScriptHost host = run.scripts.host;

    Bytes channel = in.argument(1);
    Bytes message = in.argument(2);
    if (host.account().hasLentMemoryForPublishing(message.length())) {
      throw new ScriptAbort(MemoryAccount.LENT);
    }
    run.keys.countSteps(STEPS_PER_PUBLISHED_BYTE * ((long) channel.length() + message.length()));
    run.keys.hold(HEAP_OF_MESSAGE + channel.length() + message.length());
    run.keys.afterCommit(() -> host.publish(sharded, channel, message));
    return ReplyValue.integer(run.charged(() -> host.subscribers(sharded, channel)));
  }
}
