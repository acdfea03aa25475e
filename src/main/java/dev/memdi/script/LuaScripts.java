package dev.memdi.script;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.jdk.Digests;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaLimitException;
import dev.memdi.lua.LuaLimits;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import dev.memdi.lua.library.StandardLibrary;
import dev.memdi.memory.MemoryAccount;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Compiles and runs the scripts and functions of one node. Thread-safe. A thread that runs one
 * needs the stack that the limits name.
 */
public final class LuaScripts {
  /** The bytes of text in each cache. A syntax tree takes 10 to 48 times as much. */
  private static final long CACHED_BYTES =
      Math.min(4 << 20, Runtime.getRuntime().maxMemory() / 256);

  private static final int BYTES_OF_ENTRY = 128;
  static final int STACK_OF_ANY_THREAD = 1 << 20;

  private static final ThreadLocal<MessageDigest> SHA_1 = ThreadLocal.withInitial(Digests::sha1);

  final ScriptHost host;
  private final long replyBytes;

  private final RecentValues<CompiledScript> scripts;
  private final RecentValues<FunctionLibrary> libraries;
  private final LongScripts longScripts;
  private final String keyspace;
  private final LuaLimits limits;

  /**
   * {@code replyBytes} bounds a reply, as {@link SizeEstimate} counts it. For a run, the {@link
   * ScriptKeys#bounds} of its request replace that and the limit on memory.
   */
  public LuaScripts(LuaLimits limits, long replyBytes, ScriptHost host) {
    this.limits = limits;
    this.replyBytes = replyBytes;
    this.host = host;
    this.scripts = new RecentValues<>(CACHED_BYTES);
    this.libraries = new RecentValues<>(CACHED_BYTES);
    this.longScripts = new LongScripts();
    this.keyspace = "";
  }

  private LuaScripts(LuaScripts node, String keyspace) {
    this.limits = node.limits;
    this.replyBytes = node.replyBytes;
    this.host = node.host;
    this.scripts = node.scripts;
    this.libraries = node.libraries;
    this.longScripts = node.longScripts;
    this.keyspace = keyspace;
  }

  /** These scripts for one keyspace, whose name a kill of {@link #longScripts} takes. */
  public LuaScripts in(String name) {
    return new LuaScripts(this, name);
  }

  public LongScripts longScripts() {
    return longScripts;
  }

  /** The name of a text: its SHA-1 in lower case. */
  public static String sha(Bytes text) {
    return HexFormat.of().formatHex(SHA_1.get().digest(text.array()));
  }

  /** A script that was compiled lately. That does not tell whether it is loaded. */
  public Optional<CompiledScript> cached(String sha) {
    return scripts.get(sha);
  }

  Optional<FunctionLibrary> cachedLibrary(String sha) {
    return libraries.get(sha);
  }

  /** Throws {@link CommandException} for an invalid text. */
  public CompiledScript compile(Bytes text) {
    String sha = sha(text);
    return scripts
        .get(sha)
        .filter(known -> known.text().equals(text)) // SHA-1 has collisions
        .orElseGet(() ->
            scripts.put(
                sha, CompiledScript.of(sha, text, limits), (long) BYTES_OF_ENTRY + text.length()));
  }

  /** Runs a library's text to learn its functions. Throws {@link CommandException}. */
  public FunctionLibrary library(Bytes text) {
    String sha = sha(text);
    return libraries
        .get(sha)
        .filter(known -> known.text().equals(text))
        .orElseGet(() -> {
          FunctionLibrary library =
              FunctionLibrary.of(text, limits.withStackBytes(STACK_OF_ANY_THREAD));
          long entries =
              library.functions().stream()
                  .mapToLong(entry ->
                      (long) BYTES_OF_ENTRY
                          + entry.name().length()
                          + entry.description().map(Bytes::length).orElse(0))
                  .sum();
          return libraries.put(sha, library, text.length() + entries);
        });
  }

  public Outcome eval(CompiledScript script, ScriptRequest request, ScriptKeys keys) {
    return execute(
        RedisLibrary.OF_SCRIPTS,
        script.sha(),
        request,
        keys,
        run -> {
          run.begin(script.declaresFlags(), script.flags());
          run.lua.setGlobal("KEYS", run.strings(request.keys()));
          run.lua.setGlobal("ARGV", run.strings(request.args()));
          return run.lua.call(script.chunk().function());
        });
  }

  public Outcome call(
      FunctionLibrary library, String function, ScriptRequest request, ScriptKeys keys) {
    return execute(
        RedisLibrary.OF_LOADING,
        function,
        request,
        keys,
        run -> {
          FunctionRegistry registry = FunctionRegistry.load(run.lua, library.chunk());
          FunctionLibrary.Entry entry = registry.entry(function);
          if (entry == null) {
            throw new CommandException("ERR Function not found");
          }
          run.begin(true, entry.flags());
          run.lua.setGlobals(RedisLibrary.OF_FUNCTIONS);
          return run.lua.call(
              registry.callback(entry), run.strings(request.keys()), run.strings(request.args()));
        });
  }

  /** Runs one command of a transaction that only a script's way to the keys can answer. */
  Outcome command(List<Bytes> arguments, ScriptRequest request, ScriptKeys keys) {
    return execute(
        RedisLibrary.OF_LOADING, "", request, keys, run -> ScriptCommands.run(run, arguments));
  }

  private interface Body {
    /** Returns values of Lua, or the reply of a command. */
    @Nullable Object run(ScriptRun run);
  }

  private Outcome execute(
      LuaTable globals, String name, ScriptRequest request, ScriptKeys keys, Body body) {
    OptionalLong stepsLeft = keys.stepsLeft();
    Optional<WriteBounds> bounds = keys.bounds();
    LuaLimits own = bounds.isEmpty() ? limits : limits.withBytes(bounds.get().memory());
    own = stepsLeft.isEmpty() ? own : own.withAtMostSteps(stepsLeft.getAsLong());
    own = keys.isOnEventLoop() ? own.withStackBytes(STACK_OF_ANY_THREAD) : own;
    LuaState lua = StandardLibrary.newState(globals, own);
    long limit = own.bytes();
    lua.countTextsBy(length -> host.account().sizeInCommand(length, limit));
    ScriptMemory memory = new ScriptMemory(host.account(), request);
    if (!keys.isOnEventLoop()) { // where it must not wait, and has too few steps to need much
      lua.payBy(memory::resize);
    }
    long maxBytes = bounds.isEmpty() ? replyBytes : bounds.get().operation();
    ScriptRun run = new ScriptRun(lua, request, keys, this, maxBytes);
    var id = new LongScripts.Request(keyspace, request.epochMillis(), request.seed());
    lua.watch(() -> {
      keys.lapEnded();
      longScripts.check(id, lua.stepsUsed());
    });
    try (memory) {
      ReplyValue reply;
      try {
        Object result = body.run(run);
        if (result instanceof ReplyValue ofCommand) { // the requesting node counts it
          return new Outcome.Done(new Result.Replied(ofCommand), new Assurance.Linearizable());
        }
        reply = new ScriptReplies(lua, run.isResp3, maxBytes).of(LuaValues.first(result));
      } catch (LuaError e) {
        reply = new ScriptReplies(lua, run.isResp3, maxBytes).failure(e.value(), name);
      }
      ScriptTally tally = run.tally; // the batch must not keep the whole run
      tally.replied(reply);
      keys.countAfterCommit(() -> tally.report(host));
      return new Outcome.Done(
          run.audit.attachTo(new Result.Replied(reply)), new Assurance.Linearizable());
    } catch (CommandException e) {
      return new Outcome.Refused(e.refusal());
    } catch (ScriptAbort e) {
      return new Outcome.Refused(e.refusal);
    } catch (LuaLimitException e) {
      boolean lacksLoan = e.kind() == LuaLimitException.Kind.MEMORY && host.account().isLending();
      return new Outcome.Refused(
          e.kind() == LuaLimitException.Kind.UNPAID
              ? ScriptMemory.FULL
              : lacksLoan
                  ? MemoryAccount.LENT
                  : Refusal.Invalid.ofCommand("ERR " + advice(e) + OwnRefusals.SCRIPT_LIMIT));
    } finally {
      keys.countSteps(lua.stepsUsed());
      longScripts.ended(id, lua.stepsUsed());
    }
  }

  /** The message with the setting of its limit. */
  static String advice(LuaLimitException e) {
    return e.getMessage()
        + switch (e.kind()) {
          case STEPS -> OwnRefusals.RAISE + "scripts.max-steps";
          case MEMORY -> OwnRefusals.RAISE + "limits.command-memory";
          case UNPAID, SIZE, DEPTH -> "";
        };
  }
}
