package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import dev.memdi.command.Doubles;
import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import dev.memdi.lua.extension.ExtensionLibraries;
import dev.memdi.lua.library.StandardLibrary;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The table {@code redis}, which Valkey calls {@code server}, and the globals that have it. */
final class RedisLibrary {
  static final String VERSION = "7.4.0";

  static final LuaTable OF_SCRIPTS =
      globals(
          running()
              .function("replicate_commands", (_, _) -> true)
              .function("breakpoint", (_, _) -> false) // there is no debugger
              .function("debug", (_, _) -> LuaValues.NONE),
          "KEYS",
          "ARGV");
  static final LuaTable OF_FUNCTIONS = globals(running());
  private static final LuaTable LOADING =
      always().function("register_function", FunctionRegistry::register).buildStrict();
  static final LuaTable OF_LOADING = named(new LuaLibrary(), LOADING).build();

  private static final String BAD_ARGUMENTS = "ERR wrong number or type of arguments";

  private RedisLibrary() {}

  /** Each run sets the globals {@code ofRun}. They get a place now, so its copy need not grow. */
  private static LuaTable globals(LuaLibrary redis, String... ofRun) {
    LuaLibrary all = named(ExtensionLibraries.addTo(StandardLibrary.globals()), redis.build());
    for (String name : ofRun) {
      all = all.value(name, false);
    }
    return all.build();
  }

  private static LuaLibrary named(LuaLibrary globals, LuaTable redis) {
    return globals.value("redis", redis).value("server", redis);
  }

  private static LuaLibrary always() {
    return new LuaLibrary()
        .function("log", RedisLibrary::log)
        .value("LOG_DEBUG", 0.0)
        .value("LOG_VERBOSE", 1.0)
        .value("LOG_NOTICE", 2.0)
        .value("LOG_WARNING", 3.0)
        .value("REDIS_VERSION", VERSION)
        .value("REDIS_VERSION_NUM", (double) 0x070400);
  }

  private static LuaLibrary running() {
    return always()
        .function("call", (lua, args) -> call(lua, args, true))
        .function("pcall", (lua, args) -> call(lua, args, false))
        .function("acl_check_cmd", RedisLibrary::checkPermissions)
        .function("error_reply", RedisLibrary::errorReply)
        .function(
            "status_reply",
            (lua, args) ->
                isOneString(args)
                    ? field(lua, "ok", args.string(1))
                    : field(lua, "err", BAD_ARGUMENTS))
        .function("undo", RedisLibrary::undo)
        .function("sha1hex", RedisLibrary::sha1)
        .function("setresp", RedisLibrary::setResp)
        .function("set_repl", RedisLibrary::setRepl)
        .value("REPL_NONE", 0.0)
        .value("REPL_AOF", 1.0)
        .value("REPL_SLAVE", 2.0)
        .value("REPL_REPLICA", 2.0)
        .value("REPL_ALL", 3.0);
  }

  private static ScriptRun run(LuaState lua) {
    return (ScriptRun) Objects.requireNonNull(lua.host());
  }

  private static @Nullable Object call(LuaState lua, LuaArgs args, boolean raises) {
    ScriptRun run = run(lua);
    try {
      return run.values().of(ScriptCommands.run(run, arguments(lua, args)));
    } catch (CommandException e) {
      // The quota is Redis' maxmemory, and scripts compare the text.
      String line =
          e.refusal().kind() == RefusalKind.QUOTA
              ? CommandException.line(Refusal.Busy.FULL)
              : e.line();
      run.tally.error(line);
      LuaTable error =
          (LuaTable) Objects.requireNonNull(run.values().of(new ReplyValue.Failure(line)));
      error.set("ignore_error_stats_update", true);
      if (raises) {
        throw new LuaError(error);
      }
      return error;
    }
  }

  private static Object checkPermissions(LuaState lua, LuaArgs args) {
    try {
      return ScriptCommands.isAllowed(run(lua), arguments(lua, args));
    } catch (CommandException e) {
      throw new LuaError(field(lua, "err", e.line()));
    }
  }

  private static List<Bytes> arguments(LuaState lua, LuaArgs args) {
    if (args.count() == 0) {
      throw new CommandException(
          "ERR Please specify at least one argument for this redis lib call");
    }
    Bytes[] arguments = new Bytes[args.count()];
    for (int i = 0; i < arguments.length; i++) {
      String argument =
          switch (args.get(i + 1)) {
            case String text -> text;
            case Double number -> number == 0 ? "0" : Doubles.format(number);
            case null, default ->
                throw new CommandException(
                    "ERR Lua redis lib command arguments must be strings or integers");
          };
      lua.step(10);
      lua.allocateString(argument.length());
      arguments[i] = i == 0 ? ScriptCommands.name(argument) : ScriptReplies.bytes(argument);
    }
    return List.of(arguments);
  }

  /** The first word is the code. A single word gets the code {@code ERR}. */
  private static Object errorReply(LuaState lua, LuaArgs args) {
    if (!isOneString(args)) {
      return field(lua, "err", BAD_ARGUMENTS);
    }
    String text = args.string(1);
    lua.allocateString(4L * text.length());
    int space = text.indexOf(' ');
    int start = text.startsWith("-") ? 1 : 0;
    String code = space < 0 ? "ERR" : text.substring(start, space);
    return field(lua, "err", code + " " + trimmed(text.substring(Math.max(start, space + 1))));
  }

  /**
   * Only memdi has this function. It ends the script as a limit does. No argument is invalid, since
   * an error would keep the writes.
   */
  private static Object undo(LuaState lua, LuaArgs args) {
    String given =
        args.get(1) instanceof LuaTable reply && reply.get("err") instanceof String error
            ? error.replaceFirst("^ERR ", "")
            : lua.toText(args.get(1));
    String reason =
        given == null || given.isEmpty()
            ? "the script called redis.undo"
            : ScriptReplies.line(given);
    throw new ScriptAbort(Refusal.Invalid.ofCommand("ERR " + reason + OwnRefusals.SCRIPT_LIMIT));
  }

  private static Object sha1(LuaState lua, LuaArgs args) {
    if (args.count() != 1) {
      throw error(lua, "wrong number of arguments");
    }
    String text = Objects.requireNonNullElse(lua.toText(args.get(1)), "");
    lua.step(100L + text.length());
    lua.allocateString(40);
    return LuaScripts.sha(ScriptReplies.bytes(text));
  }

  private static Object setResp(LuaState lua, LuaArgs args) {
    int version = onlyInteger(lua, args, "setresp");
    if (version != 2 && version != 3) {
      throw error(lua, "RESP version must be 2 or 3.");
    }
    run(lua).isResp3 = version == 3;
    return LuaValues.NONE;
  }

  /** Only checks its argument: every write goes to all replicas. */
  private static Object setRepl(LuaState lua, LuaArgs args) {
    if ((onlyInteger(lua, args, "set_repl") & ~3) != 0) {
      throw error(
          lua, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    }
    return LuaValues.NONE;
  }

  private static Object log(LuaState lua, LuaArgs args) {
    if (args.count() < 2) {
      throw error(lua, "redis.log() requires two arguments or more.");
    }
    Double level = lua.toNumber(args.get(1));
    if (level == null) {
      throw error(lua, "First argument must be a number (log level).");
    } else if (level.intValue() < 0 || level.intValue() > 3) {
      throw error(lua, "Invalid debug level.");
    }
    if (lua.host() instanceof ScriptRun run) { // not while loading, which each call repeats
      run.log(level.intValue(), args.from(2));
    }
    return LuaValues.NONE;
  }

  private static int onlyInteger(LuaState lua, LuaArgs args, String name) {
    if (args.count() != 1) {
      throw error(lua, "redis." + name + "() requires one argument.");
    }
    return Objects.requireNonNullElse(lua.toNumber(args.get(1)), 0.0).intValue();
  }

  private static boolean isOneString(LuaArgs args) {
    return args.count() == 1 && args.get(1) instanceof String;
  }

  /** Without line breaks at its ends. */
  static String trimmed(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && "\r\n".indexOf(text.charAt(from)) >= 0) {
      from++;
    }
    while (from < to && "\r\n".indexOf(text.charAt(to - 1)) >= 0) {
      to--;
    }
    return text.substring(from, to);
  }

  static LuaError error(LuaState lua, String message) {
    return new LuaError(field(lua, "err", "ERR " + message));
  }

  private static LuaTable field(LuaState lua, String name, String value) {
    return new CommandValues(lua, false).field(name, value);
  }
}
