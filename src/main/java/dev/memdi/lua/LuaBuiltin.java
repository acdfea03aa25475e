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

  /** The Lua values that the body keeps. */
  final @Nullable Object[] kept;

  LuaBuiltin(Body body, @Nullable Object[] kept) {
    this.body = body;
    this.kept = kept;
  }

  /** A function that all runs can share. */
  public LuaBuiltin(String name, Body body) {
    this(body, LuaValues.NONE);
    share(name.hashCode());
  }
}
