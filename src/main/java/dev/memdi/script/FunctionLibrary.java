package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.command.CommandException;
import dev.memdi.lua.LuaChunk;
import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaLimitException;
import dev.memdi.lua.LuaLimits;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.library.StandardLibrary;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A library of {@code FUNCTION LOAD}. Each call runs its chunk anew, so no variable outlives it.
 */
public record FunctionLibrary(String name, Bytes text, LuaChunk chunk, List<Entry> functions) {
  /** One command may load all libraries of a keyspace. */
  private static final int MAX_STEPS = 1_000_000;

  /** A function that the library has registered. */
  public record Entry(String name, Optional<Bytes> description, Set<ScriptFlag> flags) {}

  static FunctionLibrary of(Bytes text, LuaLimits limits) {
    ScriptText parts = ScriptText.of(text, "ERR Invalid library metadata");
    String name = name(parts.shebang());
    LuaChunk chunk = parts.compile("@user_function", "ERR Error compiling function: ", limits);
    LuaState lua =
        StandardLibrary.newState(RedisLibrary.OF_LOADING, limits.withAtMostSteps(MAX_STEPS));
    String problem;
    try {
      List<Entry> functions = FunctionRegistry.load(lua, chunk).entries();
      if (functions.isEmpty()) {
        throw new CommandException("ERR No functions registered");
      }
      return new FunctionLibrary(name, text, chunk, functions);
    } catch (LuaError e) {
      problem =
          e.value() instanceof LuaTable table
              ? String.valueOf(table.get("err"))
              : "ERR " + e.value();
    } catch (LuaLimitException e) {
      problem =
          "ERR "
              + (e.kind() == LuaLimitException.Kind.STEPS
                  ? "FUNCTION LOAD timeout"
                  : LuaScripts.advice(e) + OwnRefusals.SCRIPT_LIMIT);
    }
    throw new CommandException("ERR Error registering functions: " + ScriptReplies.line(problem));
  }

  private static String name(List<String> shebang) {
    if (shebang.isEmpty()) {
      throw new CommandException("ERR Missing library metadata");
    }
    String name = null;
    for (String word : shebang.subList(1, shebang.size())) {
      if (!word.toLowerCase(Locale.ROOT).startsWith("name=")) {
        throw new CommandException("ERR Invalid metadata value given: " + word);
      } else if (name != null) {
        throw new CommandException(
            "ERR Invalid metadata value, name argument was given multiple times");
      }
      name = word.substring("name=".length());
    }
    if (name == null) {
      throw new CommandException("ERR Library name was not given");
    } else if (!FunctionRegistry.NAME.matcher(name).matches()) {
      throw new CommandException("ERR " + FunctionRegistry.BAD_NAME);
    } else if (!shebang.getFirst().equalsIgnoreCase("#!lua")) {
      throw new CommandException("ERR Engine '" + shebang.getFirst().substring(2) + "' not found");
    }
    return name;
  }
}
