package dev.memdi.lua;

import org.jspecify.annotations.Nullable;

/** A function that is written in Java. */
public final class LuaBuiltin extends LuaFunction {
  /** It charges the state for its work and its allocations, and may use 400 KB of the stack. */
  @FunctionalInterface
  public interface Body {
    /** Returns a result as {@link LuaValues} describes it. */
    @Nullable Object call(LuaState lua, LuaArgs args);
  }

  final Body body;

  public LuaBuiltin(String name, Body body) {
    this.body = body;
    share(name.hashCode());
  }
}
