package dev.memdi.lua.library;

import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaLimits;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;

/** The globals that Lua itself gives a script in Redis, without coroutines. */
public final class StandardLibrary {
  private static final LuaTable STRING = StringLibrary.build();
  private static final LuaTable STRING_METATABLE =
      new LuaLibrary().value("__index", STRING).build();

  private StandardLibrary() {}

  /** The host adds its own, and builds the table once. */
  public static LuaLibrary globals() {
    return BaseLibrary.functions()
        .value("_G", true) // each state puts its own copy of the globals here
        .value("_VERSION", "Lua 5.1")
        .value("string", STRING)
        .value("table", TableLibrary.build())
        .value("math", MathLibrary.build());
  }

  /** The state for one run. */
  public static LuaState newState(LuaTable globals, LuaLimits limits) {
    return new LuaState(globals, STRING_METATABLE, limits);
  }
}
