package dev.memdi.script;

import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.OwnRefusals;
import dev.memdi.command.Words;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.script.ScriptRights.Denial;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds, checks and runs the commands of a script. */
final class ScriptCommands {
  private enum Need {
    NOTHING,
    LISTING,
    KEY,
    FLUSHING,
    CHANNEL,
    SOME_SUBSCRIPTION,
    SUBSCRIPTIONS
  }

  private interface Action {
    ReplyValue run(ScriptRun run, Words in);
  }

  /** A command that is not among the {@link DataCommands}. */
  private record Row(int arity, Need need, Action action) {}

  private static final int LONGEST_NAME = 32;

  /**
   * Messages stay in memory until the commit. So they use up the steps that the scripts of one
   * request share, and a pipeline is split after 25 MB of them.
   */
  private static final int STEPS_PER_PUBLISHED_BYTE = 8;

  private static final Map<String, Row> ROWS = new HashMap<>();

  /** The commands of Redis and memdi that concern a connection or a server. */
  private static final Set<String> FORBIDDEN =
      Set.of(
          ("acl asking auth bgrewriteaof bgsave client cluster command config debug discard eval"
                  + " eval_ro evalsha evalsha_ro exec failover fcall fcall_ro function hello lastsave"
                  + " latency module monitor multi psubscribe psync punsubscribe quit readonly"
                  + " readwrite replconf replicaof reset role save script shutdown slaveof slowlog"
                  + " ssubscribe subscribe sunsubscribe swapdb sync unsubscribe unwatch waitaof watch")
              .split(" "));

  /** Redis 7.4 runs these in scripts, and the {@code HELP} of {@link #WITH_HELP}. */
  private static final Set<String> ONLY_IN_REDIS =
      Set.of(
          ("asking cluster command lastsave lolwut memory|doctor memory|malloc-stats memory|purge"
                  + " memory|stats migrate pfdebug pfselftest readonly readwrite restore-asking"
                  + " slowlog swapdb waitaof")
              .split(" "));

  private static final Set<String> WITH_HELP =
      Set.of(
          "acl client config function latency memory module object pubsub script xgroup xinfo"
              .split(" "));

  static {
    ROWS.put("ping", new Row(-1, Need.NOTHING, (_, in) -> ping(in)));
    ROWS.put("echo", new Row(2, Need.NOTHING, (_, in) -> ReplyValue.bulk(in.word(1))));
    ROWS.put("time", new Row(1, Need.NOTHING, (_, in) -> time(in.epochMillis())));
    ROWS.put("select", new Row(2, Need.NOTHING, ScriptCommands::select));
    ROWS.put("info", new Row(-1, Need.NOTHING, (_, _) -> info()));
    ROWS.put("wait", new Row(3, Need.NOTHING, (_, in) -> waitForReplicas(in)));
    ROWS.put("publish", new Row(3, Need.CHANNEL, (run, in) -> publish(run, in, false)));
    ROWS.put("spublish", new Row(3, Need.CHANNEL, (run, in) -> publish(run, in, true)));
    ROWS.put("pubsub|channels", channelQuery(ScriptHost.Subscribed.CHANNELS));
    ROWS.put("pubsub|shardchannels", channelQuery(ScriptHost.Subscribed.SHARD_CHANNELS));
    ROWS.put("pubsub|numsub", subscriberQuery(ScriptHost.Subscribed.CHANNELS));
    ROWS.put("pubsub|shardnumsub", subscriberQuery(ScriptHost.Subscribed.SHARD_CHANNELS));
    ROWS.put("pubsub|numpat", new Row(2, Need.NOTHING, (run, _) -> ScriptChannels.patterns(run)));
    ROWS.put("keys", new Row(2, Need.LISTING, (run, in) -> new ScriptScans(run).keys(in)));
    ROWS.put("scan", new Row(-2, Need.LISTING, (run, in) -> new ScriptScans(run).scan(in)));
    ROWS.put("dbsize", new Row(1, Need.LISTING, (run, _) -> new ScriptScans(run).size()));
    ROWS.put("randomkey", new Row(1, Need.LISTING, (run, _) -> new ScriptScans(run).randomKey()));
    ROWS.put("flushdb", new Row(-1, Need.FLUSHING, (run, in) -> new ScriptScans(run).flush(in)));
    ROWS.put("flushall", new Row(-1, Need.FLUSHING, (run, in) -> new ScriptScans(run).flush(in)));
    ROWS.put("hscan", elementScan(CollectionType.HASH));
    ROWS.put("sscan", elementScan(CollectionType.SET));
    ROWS.put("zscan", elementScan(CollectionType.SORTED_SET));
  }

  private ScriptCommands() {}

  private static Row channelQuery(ScriptHost.Subscribed kind) {
    return new Row(-2, Need.SOME_SUBSCRIPTION, (run, in) -> ScriptChannels.names(run, in, kind));
  }

  private static Row subscriberQuery(ScriptHost.Subscribed kind) {
    return new Row(-2, Need.SUBSCRIPTIONS, (run, in) -> ScriptChannels.subscribers(run, in, kind));
  }

  private static Row elementScan(CollectionType type) {
    return new Row(-3, Need.KEY, (run, in) -> new ScriptScans(run).elements(in, type));
  }

  /** Throws {@link CommandException} for an error that the script may catch. */
  static ReplyValue run(ScriptRun run, List<Bytes> words) {
    run.lua.step(50);
    String name = name(words);
    Row row = ROWS.get(name);
    if (row == null) {
      return onKeys(run, name, words);
    }
    ScriptTally.Calls calls = run.tally.tried(name);
    checkArity(row.arity(), words);
    checkCommand(run, name);
    checkRights(run, refuse(run.request.rights(), row.need(), words));
    checkWrite(run, row.need() == Need.CHANNEL || row.need() == Need.FLUSHING, words);
    if (row.need() == Need.FLUSHING) {
      run.requireReplicas();
    }
    var context = new CommandContext.InShard(run.database, run.request.epochMillis(), 0);
    calls.started++;
    ReplyValue reply = row.action().run(run, new Words(name, words, context));
    calls.done++;
    return reply;
  }

  /** For {@code acl_check_cmd}. Words that name no key need no right. */
  static boolean isAllowed(ScriptRun run, List<Bytes> words) {
    run.lua.step(100);
    String name = name(words);
    Row row = ROWS.get(name);
    if (row != null || FORBIDDEN.contains(name)) {
      return row != null
          && run.request.rights().commands().allow(name)
          && refuse(run.request.rights(), row.need(), words).isEmpty();
    }
    DataCommand command = find(words);
    if (!run.request.rights().commands().allow(command.name())) {
      return false;
    }
    List<Integer> positions =
        command.keys().find(words).stream().map(use -> use.position()).toList();
    return positions.isEmpty()
        || run.request
            .rights()
            .refuse(new CommandCall(words, positions, run.database, 0, 0, 0))
            .isEmpty();
  }

  private static ReplyValue onKeys(ScriptRun run, String name, List<Bytes> words) {
    DataCommand command;
    try {
      command = DataCommands.of(words);
    } catch (CommandException unknown) {
      throw notInScripts(name, words);
    }
    ScriptTally.Calls calls = run.tally.tried(command.name());
    checkArity(command.arity(), words);
    checkCommand(run, command.name());
    Step.Call step =
        command.step(words, run.database, run.request.epochMillis(), run.random.nextLong());
    checkRights(run, run.request.rights().refuse(step.call()));
    checkWrite(run, step.writes(), words);
    if (step.writes()) {
      run.requireReplicas();
    }
    if (command.has(DataCommand.Trait.DENYOOM)) {
      run.requireRoom();
    }
    calls.started++;
    if (name.startsWith("xread")) {
      checkNoBlock(words);
    }
    ReplyValue reply = run.step(step).replied(0);
    if (step.writes() && run.audit.includesWrites()) {
      DataCommands.uses(step.call()).stream()
          .filter(use -> use.access() != KeySpec.Access.READ)
          .forEach(use -> run.audit.wrote(words.get(use.position())));
    }
    calls.done++;
    return reply;
  }

  /** A script expects no error from a command that Redis runs, so it is undone. */
  private static RuntimeException notInScripts(String name, List<Bytes> words) {
    String first = name(words.subList(0, 1));
    String second = words.size() > 1 ? name(words.subList(1, 2)) : "";
    if (ONLY_IN_REDIS.contains(first)
        || ONLY_IN_REDIS.contains(first + "|" + second)
        || (WITH_HELP.contains(first) && second.equals("help"))) {
      return new ScriptAbort(
          Refusal.Invalid.ofCommand(
              "ERR the script calls '%s', which memdi does not run in scripts%s"
                  .formatted(name, OwnRefusals.SCRIPT_LIMIT)));
    }
    return new CommandException(
        FORBIDDEN.contains(name)
            ? "ERR This Redis command is not allowed from script"
            : "ERR Unknown Redis command called from script");
  }

  private static String name(List<Bytes> words) {
    String name =
        words.getFirst().length() > LONGEST_NAME
            ? ""
            : Words.latin1(words.getFirst()).toLowerCase(Locale.ROOT);
    return name.equals("pubsub") && words.size() > 1
        ? name + "|" + name(words.subList(1, 2))
        : name.replace('|', ' ');
  }

  private static DataCommand find(List<Bytes> words) {
    try {
      return DataCommands.of(words);
    } catch (CommandException e) {
      throw new CommandException("ERR Invalid command passed to redis.acl_check_cmd()");
    }
  }

  private static Optional<Denial> refuse(ScriptRights rights, Need need, List<Bytes> words) {
    return switch (need) {
      case NOTHING -> Optional.empty();
      case LISTING -> needsAny(Verb.READ, rights.read().inOrder());
      case FLUSHING -> needsAny(Verb.WRITE, rights.changeable());
      case KEY -> words.size() < 2 ? Optional.empty() : rights.refuse(Verb.READ, words.get(1));
      case CHANNEL ->
          words.size() < 2 ? Optional.empty() : rights.refuse(Verb.PUBLISH, words.get(1));
      case SOME_SUBSCRIPTION -> needsAny(Verb.SUBSCRIBE, rights.terms().subscribe().inOrder());
      case SUBSCRIPTIONS ->
          words.stream()
              .skip(2)
              .flatMap(name -> rights.refuse(Verb.SUBSCRIBE, name).stream())
              .findFirst();
    };
  }

  private static Optional<Denial> needsAny(Verb verb, List<Bytes> prefixes) {
    return prefixes.isEmpty() ? Optional.of(new Denial(verb, Bytes.utf8("*"))) : Optional.empty();
  }

  private static void checkArity(int arity, List<Bytes> words) {
    if (arity >= 0 ? words.size() != arity : words.size() < -arity) {
      throw new CommandException("ERR Wrong number of args calling Redis command from script");
    }
  }

  private static void checkCommand(ScriptRun run, String name) {
    if (!run.request.rights().commands().allow(name)) {
      run.audit.denied(name, Bytes.EMPTY);
      throw new CommandException(
          "ERR ACL failure in script: this user has no permissions to run the '"
              + name
              + "' command");
    }
  }

  private static void checkRights(ScriptRun run, Optional<Denial> denial) {
    if (denial.orElse(null) instanceof Denial(Verb verb, Bytes name)) {
      run.audit.denied(verb.word(), name);
      String target = verb == Verb.READ || verb == Verb.WRITE ? "key" : "channel";
      throw new CommandException("ERR ACL failure in script: No permissions to access a " + target);
    }
  }

  private static void checkWrite(ScriptRun run, boolean writes, List<Bytes> words) {
    if (writes && run.isReadOnly) {
      throw new CommandException("ERR Write commands are not allowed from read-only scripts.");
    } else if (writes) {
      run.retain(words);
    }
  }

  private static void checkNoBlock(List<Bytes> words) {
    for (int at = 1; at < words.size(); at++) {
      switch (name(words.subList(at, at + 1))) {
        case "group" -> at += 2;
        case "streams" -> at = words.size();
        case "block" ->
            throw new CommandException(
                "ERR "
                    + words.getFirst().utf8()
                    + " command is not allowed with BLOCK option from scripts");
        default -> {}
      }
    }
  }

  private static ReplyValue ping(Words in) {
    if (in.size() > 2) {
      throw CommandException.arity("ping");
    }
    return in.size() == 1 ? new ReplyValue.Simple("PONG") : ReplyValue.bulk(in.word(1));
  }

  private static ReplyValue time(long millis) {
    return ReplyValue.array(
        ReplyValue.text(Long.toString(millis / 1000)),
        ReplyValue.text(Long.toString(millis % 1000 * 1000)));
  }

  private static ReplyValue select(ScriptRun run, Words in) {
    run.database = in.database(1, "SELECT");
    return ReplyValue.OK;
  }

  private static ReplyValue info() {
    String text =
        "# Server\r\nredis_version:"
            + RedisLibrary.VERSION
            + "\r\n\r\n# Replication\r\nrole:master\r\n";
    return new ReplyValue.Verbatim(Bytes.utf8("txt"), Bytes.utf8(text));
  }

  /** No replica has the writes of a script before it ends. */
  private static ReplyValue waitForReplicas(Words in) {
    var _ = in.integer(1);
    var _ = in.integer(2, 0, Long.MAX_VALUE, "ERR timeout is negative");
    return ReplyValue.integer(0);
  }

  private static ReplyValue publish(ScriptRun run, Words in, boolean sharded) {
    ScriptHost host = run.scripts.host;
    run.keys.countSteps((long) STEPS_PER_PUBLISHED_BYTE * in.word(2).length());
    run.keys.afterCommit(() -> host.publish(sharded, in.word(1), in.word(2)));
    return ReplyValue.integer(run.charged(() -> host.subscribers(sharded, in.word(1))));
  }
}
