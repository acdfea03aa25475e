package dev.memdi.script;

import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.CommandInfo;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.OwnRefusals;
import dev.memdi.command.ReservedChannels;
import dev.memdi.command.Subscribed;
import dev.memdi.command.Words;
import dev.memdi.command.key.MemoryCommands;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.scan.ScanCommands;
import dev.memdi.command.set.IntegerOrder;
import dev.memdi.script.ScriptRights.Denial;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds, checks and runs the commands of a script. */
final class ScriptCommands {
  /** What a command for connections does in a script. Its row is in the node's table. */
  private interface Handler {
    ReplyValue run(ScriptRun run, Words in);
  }

  private static final int LONGEST_NAME = 32;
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
      Set.of(
          "bgrewriteaof debug failover module psync replconf replicaof shutdown slaveof sync"
              .split(" "));

  private ScriptCommands() {}

  private static @Nullable Handler handler(String name) {
    return switch (name) {
      case "ping" -> (_, in) -> ping(in);
      case "echo" -> (_, in) -> ReplyValue.bulk(in.word(1));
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
      case "pubsub|numpat" -> (run, _) -> ScriptChannels.patterns(run);
      default -> null;
    };
  }

  /** Throws {@link CommandException} for an error that the script may catch. */
  static ReplyValue run(ScriptRun run, List<Bytes> words) {
    run.lua.step(50);
    CommandInfo row = find(run, words);
    if (row instanceof DataCommand command) {
      return command.action() instanceof ScanCommands.Paged paged
          ? outsideShards(run, row, words, (_, in) -> new ScriptPages(run, in).run(paged))
          : onKeys(run, command, words);
    }
    Handler handler = row == null ? null : handler(row.name());
    if (row == null || handler == null) {
      throw notInScripts(row, words);
    }
    return outsideShards(run, row, words, handler);
  }

  /** For {@code acl_check_cmd}. Arguments that name no key need no permission. */
  static boolean isAllowed(ScriptRun run, List<Bytes> words) {
    run.lua.step(100);
    CommandInfo row = find(run, words);
    if (row == null && FORBIDDEN_IN_REDIS.contains(lower(words.getFirst()))) {
      return false;
    }
    if (row == null) {
      throw new CommandException("ERR Invalid command passed to redis.acl_check_cmd()");
    }
    return (row instanceof DataCommand || handler(row.name()) != null)
        && run.request.rights().commands().allow(row.name())
        && refuse(run, row, words).isEmpty();
  }

  private static @Nullable CommandInfo find(ScriptRun run, List<Bytes> words) {
    if (words.getFirst().length() > LONGEST_NAME) {
      return null;
    }
    // no subcommand is long, and looking for one would cost more than the script pays
    List<Bytes> name =
        words.size() > 1 && words.get(1).length() > LONGEST_NAME
            ? List.of(words.getFirst(), Bytes.EMPTY)
            : words;
    DataCommand command = DataCommands.find(name);
    return command != null ? command : run.scripts.host.command(name).orElse(null);
  }

  private static ReplyValue outsideShards(
      ScriptRun run, CommandInfo row, List<Bytes> words, Handler handler) {
    ScriptTally.Calls calls = admit(run, row, words);
    checkRights(run, refuse(run, row, words));
    boolean flushes = row instanceof DataCommand command && command.has(DataCommand.Trait.WRITE);
    checkWrite(run, flushes || row.name().endsWith("publish"));
    if (flushes) {
      run.requireReplicas();
    }
    // scans have no seed, so all runs share the cursor of a page
    long seed = row.name().equals("randomkey") ? run.random.nextLong() : 0;
    var context = new CommandContext.InShard(run.database, run.epochMillis, seed);
    calls.started++;
    run.keys.starts(run.database, words);
    ReplyValue reply = handler.run(run, new Words(row.name(), words, context));
    calls.done++;
    return reply;
  }

  private static ReplyValue onKeys(ScriptRun run, DataCommand command, List<Bytes> words) {
    ScriptTally.Calls calls = admit(run, command, words);
    Step.Call step = command.step(words, run.database, run.epochMillis, run.random.nextLong());
    checkRights(run, run.request.rights().refuse(step.call()));
    checkWrite(run, step.writes());
    if (step.writes()) {
      run.requireReplicas();
    }
    if (command.has(DataCommand.Trait.DENYOOM)) {
      run.requireRoom();
    }
    calls.started++;
    run.keys.starts(run.database, words);
    ReplyValue reply = IntegerOrder.of(command, words, run.step(step).replied(0));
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
    return reply;
  }

  /** A script expects no error from a command that Redis runs, so it is undone. */
  private static RuntimeException notInScripts(@Nullable CommandInfo row, List<Bytes> words) {
    String first = lower(words.getFirst());
    String second = words.size() > 1 ? lower(words.get(1)) : "";
    if (ONLY_IN_REDIS.contains(first)
        || ONLY_IN_REDIS.contains(first + "|" + second)
        || (row != null && !row.isNoScript() && row.takes(words.size()))) {
      return new ScriptAbort(
          Refusal.Invalid.ofCommand(
              "ERR the script calls '%s', which memdi does not run in scripts%s"
                  .formatted(first, OwnRefusals.SCRIPT_LIMIT)));
    }
    if (row == null ? FORBIDDEN_IN_REDIS.contains(first) : row.isNoScript()) {
      return new CommandException("ERR This Redis command is not allowed from script");
    }
    return new CommandException(
        row == null ? "ERR Unknown Redis command called from script" : WRONG_ARITY);
  }

  private static String lower(Bytes word) {
    return word.length() > LONGEST_NAME ? "" : Words.lower(word);
  }

  private static Optional<Denial> refuse(ScriptRun run, CommandInfo row, List<Bytes> words) {
    ScriptRights rights = run.request.rights();
    Predicate<Denial> unlessRules = _ -> !rights.terms().areRedisRules();
    if (row instanceof DataCommand command) {
      if (command.action() instanceof ScanCommands.OfKeys) {
        return command.has(DataCommand.Trait.WRITE)
            ? needsAny(Verb.WRITE, rights.changeable())
            : needsAny(Verb.READ, rights.read().ranges(Bytes.EMPTY)).filter(unlessRules);
      }
      if (command.action() instanceof ScanCommands.OfElements) {
        return needsEach(rights, Verb.READ, command.keys().of(words).stream());
      }
      List<Integer> keys = command.keys().find(words).stream().map(KeySpec.Use::position).toList();
      return keys.isEmpty()
          ? Optional.empty()
          : rights.refuse(new CommandCall(words, keys, run.database, 0, 0, 0));
    }
    return switch (row.name()) {
      case "publish", "spublish" ->
          needsEach(rights, Verb.PUBLISH, words.stream().skip(1).limit(1));
      case "pubsub|numsub", "pubsub|shardnumsub" ->
          needsEach(rights, Verb.SUBSCRIBE, words.stream().skip(2)).filter(unlessRules);
      case "pubsub|channels", "pubsub|shardchannels" ->
          needsAny(Verb.SUBSCRIBE, rights.terms().subscribe().ranges(Bytes.EMPTY))
              .filter(unlessRules);
      default -> Optional.empty();
    };
  }

  private static Optional<Denial> needsEach(ScriptRights rights, Verb verb, Stream<Bytes> names) {
    return names.flatMap(name -> rights.refuse(verb, name).stream()).findFirst();
  }

  private static Optional<Denial> needsAny(Verb verb, List<Bytes> prefixes) {
    return prefixes.isEmpty() ? Optional.of(new Denial(verb, Bytes.utf8("*"))) : Optional.empty();
  }

  /** Counts a command, and checks its number of arguments and the user's permission to run it. */
  private static ScriptTally.Calls admit(ScriptRun run, CommandInfo row, List<Bytes> words) {
    String name = row.name();
    ScriptTally.Calls calls = run.tally.tried(name);
    if (!row.takes(words.size())) {
      throw new CommandException(WRONG_ARITY);
    }
    if (!run.request.rights().commands().allow(name)) {
      run.audit.denied(name, Bytes.EMPTY);
      throw new CommandException(
          "ERR ACL failure in script: this user has no permissions to run the '"
              + name
              + "' command");
    }
    return calls;
  }

  private static void checkRights(ScriptRun run, Optional<Denial> denial) {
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

  private static ReplyValue ping(Words in) {
    if (in.size() > 2) {
      throw CommandException.arity("ping");
    }
    return in.size() == 1 ? new ReplyValue.Simple("PONG") : ReplyValue.bulk(in.word(1));
  }

  private static ReplyValue time(ScriptRun run) {
    long micros = run.keys.epochMicros();
    run.epochMillis = micros / 1000;
    return ReplyValue.array(
        ReplyValue.text(Long.toString(micros / 1_000_000)),
        ReplyValue.text(Long.toString(micros % 1_000_000)));
  }

  private static ReplyValue select(ScriptRun run, Words in) {
    run.database = in.database(1, "SELECT");
    return ReplyValue.OK;
  }

  /**
   * A script does not carry the permission {@code status}, so the permission to all keys stands in
   * for it.
   */
  private static ReplyValue info(ScriptRun run, Words in) {
    run.lua.step(STEPS_OF_INFO);
    ScriptRights rights = run.request.rights();
    boolean detailed = rights.read().isAll() && rights.write().isAll();
    String text =
        run.charged(() -> run.scripts.host.info(in.all(), detailed))
            .orElse(
                "# Server\r\nredis_version:"
                    + RedisLibrary.VERSION
                    + "\r\n\r\n# Replication\r\nrole:master\r\n");
    return new ReplyValue.Verbatim(Bytes.utf8("txt"), Bytes.utf8(text));
  }

  private static ReplyValue memoryStats(ScriptRun run) {
    if (!run.request.rights().read().isAll() || !run.request.rights().write().isAll()) {
      checkRights(run, Optional.of(new Denial(Verb.READ, Bytes.utf8("*"))));
    }
    run.lua.step(STEPS_OF_INFO);
    List<Bytes> words = List.of(Bytes.utf8("info"), Bytes.utf8("memory"));
    long keys = 0;
    for (int database = 0; database < Database.COUNT; database++) {
      Bytes prefix = Database.prefix(database);
      keys += run.charged(() -> run.keys.count(prefix));
    }
    return MemoryCommands.stats(run.scripts.host.info(words, true).orElse(""), keys);
  }

  /** No replica has the writes of a script before it ends. */
  private static ReplyValue waitForReplicas(Words in) {
    var _ = in.integer(1);
    var _ = in.integer(2, 0, Long.MAX_VALUE, "ERR timeout is negative");
    return ReplyValue.integer(0);
  }

  /** No disk has the writes of a script before it ends. */
  private static ReplyValue waitForDisks(Words in) {
    var _ = in.integer(1, 0, 1, "ERR value is out of range, value must between 0 and 1");
    var _ = in.integer(2, 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
    var _ = in.integer(3, 0, Long.MAX_VALUE, "ERR timeout is negative");
    return ReplyValue.array(ReplyValue.integer(0), ReplyValue.integer(0));
  }

  private static ReplyValue publish(ScriptRun run, Words in, boolean sharded) {
    ReservedChannels.checkPublish(in.word(1));
    ScriptHost host = run.scripts.host;
    run.keys.countSteps((long) STEPS_PER_PUBLISHED_BYTE * in.word(2).length());
    Bytes channel = in.word(1);
    Bytes message = in.word(2);
    run.keys.hold(HEAP_OF_MESSAGE + channel.length() + message.length());
    run.keys.afterCommit(() -> host.publish(sharded, channel, message));
    return ReplyValue.integer(run.charged(() -> host.subscribers(sharded, channel)));
  }
}
