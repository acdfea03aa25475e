package dev.memdi.lua;

/** A function in Lua or in Java. {@link LuaState#call} calls it. */
public abstract sealed class LuaFunction extends LuaObject permits LuaBuiltin, LuaClosure {
  LuaFunction() {}
}
