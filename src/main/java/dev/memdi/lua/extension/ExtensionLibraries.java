package dev.memdi.lua.extension;

import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaLimitException;
import dev.memdi.lua.LuaState;

/** Adds Redis' libraries to the globals of scripts. */
public final class ExtensionLibraries {
  private static final int DEEPEST = 1000;

  private static final double STEPS_PER_SECOND = 100_000_000;

  private ExtensionLibraries() {}

  public static LuaLibrary addTo(LuaLibrary globals) {
    return globals
        .value("bit", BitLibrary.build())
        .value("cjson", JsonLibrary.build())
        .value("cmsgpack", MessagePackLibrary.build())
        .value("os", new LuaLibrary().function("clock", (lua, _) -> seconds(lua)).build())
        .value("struct", StructLibrary.build());
  }

  /** Estimates the CPU time from the steps, so that a repeated run gets the same values. */
  private static double seconds(LuaState lua) {
    return lua.stepsUsed() / STEPS_PER_SECOND;
  }

  static void checkDepth(LuaState lua, int depth) {
    lua.checkNesting(depth);
    if (depth > DEEPEST) {
      throw new LuaLimitException(
          LuaLimitException.Kind.DEPTH,
          "the script's data is nested more than " + DEEPEST + " deep");
    }
  }
}
