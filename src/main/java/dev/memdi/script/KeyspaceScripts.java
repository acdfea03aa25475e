package dev.memdi.script;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.Scripts;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.command.scan.ScanCommands;
import dev.memdi.search.StoredIndex;
import java.util.List;
import java.util.Optional;

/**
 * Executes each {@link ScriptCommand} for the coordinators of a keyspace. The texts are keys, so
 * loading and flushing are part of the transaction, and hold on all nodes at once.
 */
public final class KeyspaceScripts implements Scripts {
  private static final int SHA_LENGTH = 40;

  private final LuaScripts lua;
  private final int shards;
  private final ScriptTexts scripts;
  private final FunctionTexts functions;
  private final List<Bytes> indexPrefixes;

  private record Parsed(Step.Script.Allowed allowed, ScriptPermissions permissions) {}

  /** Consecutive scripts mostly have the same user. */
  private volatile Parsed last = new Parsed(Step.Script.Allowed.ALL, ScriptPermissions.ALL);

  public KeyspaceScripts(LuaScripts lua, int shards) {
    this.lua = lua;
    this.shards = shards;
    this.scripts = new ScriptTexts(lua, shards);
    this.functions = new FunctionTexts(lua, shards);
    this.indexPrefixes = StoredIndex.prefixes(shards);
  }

  @Override
  public Outcome run(Step.Script step, ScriptKeys keys) {
    try {
      ScriptCommand command = ScriptCommand.of(step.words()).orElse(null);
      if (command == null) {
        return runOther(step, keys);
      }
      command.checkArity(step.words());
      switch (command) {
        case EVAL, EVAL_RO, EVALSHA, EVALSHA_RO -> {}
        default -> requireOffLoop(keys);
      }
      return execute(command, step, keys);
    } catch (CommandException e) {
      return new Outcome.Refused(e.refusal());
    }
  }

  @Override
  public int level() {
    return lua.host.level();
  }

  @Override
  public boolean publishTooFast() {
    return lua.host.publishesTooFast();
  }

  @Override
  public void whenShared(Runnable answer) {
    lua.host.whenShared(answer);
  }

  /** A command that is no script's, but needs a coordinator too. */
  private Outcome runOther(Step.Script step, ScriptKeys keys) {
    Optional<String> plain = ScriptCommand.plainOf(step);
    if (plain.isPresent()) {
      return ScriptCommand.flushOf(step).isPresent()
          ? flushKeys(plain.get(), step, keys)
          : lua.command(step.words(), plainRequest(step), keys);
    }
    IndexCommand command = IndexCommand.of(step.words()).orElseThrow(CommandException::syntax);
    requireOffLoop(keys);
    var run =
        new IndexCommandRun(new IndexRegistry(keys, indexPrefixes), ScriptPermissions.of(step));
    return done(run.run(command, step.words()));
  }

  /** An event loop compiles no text but a request's own, and does little besides Lua steps. */
  static void requireOffLoop(ScriptKeys keys) {
    if (keys.isOnEventLoop()) {
      throw new CommandException("ERR this command must not run on an event loop");
    }
  }

  private Outcome execute(ScriptCommand command, Step.Script step, ScriptKeys keys) {
    var context = new CommandContext.InShard(step.database(), step.epochMillis(), step.seed());
    Arguments in = new Arguments(command.word(), step.words(), context);
    FunctionSubcommands function = new FunctionSubcommands(lua, functions, keys);
    return switch (command) {
      case EVAL, EVAL_RO -> eval(step, keys, false);
      case EVALSHA, EVALSHA_RO -> eval(step, keys, true);
      case FCALL, FCALL_RO -> call(step, keys);
      case SCRIPT_LOAD -> done(load(step, keys));
      case SCRIPT_EXISTS -> done(exists(step.words().subList(2, in.size()), keys));
      case SCRIPT_FLUSH -> flush(command, in, () -> scripts.flush(keys));
      case FUNCTION_FLUSH -> flush(command, in, () -> functions.flush(keys));
      case FUNCTION_LOAD -> done(function.load(in));
      case FUNCTION_DELETE -> done(function.delete(in));
      case FUNCTION_LIST -> done(function.list(in));
      case FUNCTION_STATS -> done(function.stats());
      case FUNCTION_DUMP -> done(function.dump());
      case FUNCTION_RESTORE -> done(function.restore(in));
      // It is in a transaction, so the scripts before it have ended. The router takes other kills.
      case SCRIPT_KILL, FUNCTION_KILL -> throw new CommandException(ScriptCommand.NOT_BUSY);
    };
  }

  private static Outcome flushKeys(String command, Step.Script step, ScriptKeys keys) {
    ScriptPermissions permissions = ScriptPermissions.of(step);
    if (!permissions.commands().allow(command)) {
      throw new CommandException(
          "NOPERM this user has no permissions to run the '" + command + "' command");
    }
    keys.flush(
        IndexRegistry.inFlush(
            ScanCommands.flushed(
                command.equals("flushall"), step.database(), permissions.changeable())));
    return done(ReplyValue.OK);
  }

  /** The text is kept after the run: a write before it would let the script ignore full memory. */
  private Outcome eval(Step.Script step, ScriptKeys keys, boolean bySha) {
    ScriptRequest request = request(step);
    Bytes argument = step.words().get(1);
    int home = homeOf(step.keys());
    Optional<String> named = bySha ? sha(argument) : Optional.empty();
    Optional<Long> renewedAt = named.flatMap(sha -> scripts.renewedAt(keys, sha, home));
    CompiledScript script =
        bySha
            ? named
                .flatMap(sha -> scripts.find(keys, sha, home, renewedAt.isPresent()))
                .orElseThrow(
                    () -> new CommandException("NOSCRIPT No matching script. Please use EVAL."))
            : lua.compile(argument);
    Outcome outcome = lua.eval(script, request, keys);
    if (outcome instanceof Outcome.Done
        && (renewedAt.isEmpty() || ScriptTexts.isRenewalDue(renewedAt.get(), step.epochMillis()))) {
      scripts.used(keys, script, home, step.epochMillis());
    }
    return outcome;
  }

  private Outcome call(Step.Script step, ScriptKeys keys) {
    String name = Arguments.latin1(step.words().get(1));
    int home = homeOf(step.keys());
    FunctionLibrary library =
        functions
            .find(keys, name, home)
            .orElseThrow(() -> new CommandException("ERR Function not found"));
    Outcome outcome = lua.call(library, name, request(step), keys);
    if (outcome instanceof Outcome.Done) {
      functions.used(keys, library, name, home);
    }
    return outcome;
  }

  /** A user who may write nothing gets no memory for good, and nobody does while it is full. */
  private ReplyValue load(Step.Script step, ScriptKeys keys) {
    CompiledScript script = lua.compile(step.words().get(2));
    if (ScriptPermissions.of(step).write().isEmpty()
        || !scripts.load(keys, script, step.epochMillis())) {
      scripts.used(keys, script, 0, step.epochMillis());
    }
    return ReplyValue.text(script.sha());
  }

  private ReplyValue exists(List<Bytes> arguments, ScriptKeys keys) {
    return ReplyValue.array(
        arguments.stream()
            .map(argument -> sha(argument).filter(sha -> scripts.exists(keys, sha)).isPresent())
            .map(ReplyValue::flag)
            .toList());
  }

  private static Outcome flush(ScriptCommand command, Arguments in, Runnable flush) {
    command.checkFlush(in);
    flush.run();
    return done(ReplyValue.OK);
  }

  private static Optional<String> sha(Bytes argument) {
    return argument.length() == SHA_LENGTH
        ? Optional.of(Arguments.lower(argument))
        : Optional.empty();
  }

  /** The shard to which the router sends a script with these keys. */
  private int homeOf(List<Key> keys) {
    int home = keys.isEmpty() ? 0 : HashSlot.shardOf(keys.getFirst(), shards);
    for (int i = 1; home != 0 && i < keys.size(); i++) {
      home = HashSlot.shardOf(keys.get(i), shards) == home ? home : 0;
    }
    return home;
  }

  private ScriptRequest request(Step.Script step) {
    Parsed parsed = last;
    if (!parsed.allowed.equals(step.allowed())
        || parsed.permissions.lacksReplicas() != step.lacksReplicas()) {
      parsed = new Parsed(step.allowed(), ScriptPermissions.of(step));
      last = parsed;
    }
    return ScriptRequest.of(
        step.words(), step.database(), step.epochMillis(), step.seed(), parsed.permissions);
  }

  private static ScriptRequest plainRequest(Step.Script step) {
    return new ScriptRequest(
        List.of(),
        List.of(),
        true,
        step.database(),
        step.epochMillis(),
        step.seed(),
        ScriptPermissions.of(step));
  }

  private static Outcome done(ReplyValue reply) {
    return new Outcome.Done(new Result.Replied(reply), new Assurance.Linearizable());
  }
}
