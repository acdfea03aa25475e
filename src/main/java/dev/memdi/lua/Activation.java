package dev.memdi.lua;

import org.jspecify.annotations.Nullable;

/** A call that has not returned yet. */
abstract sealed class Activation permits LuaFrame, LuaArgs {
  final LuaState lua;
  final @Nullable Activation caller;

  Activation(LuaState lua) {
    this.lua = lua;
    this.caller = lua.running;
  }
}
