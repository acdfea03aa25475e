package dev.memdi.lua;

import org.jspecify.annotations.Nullable;

/** An error of a script, which {@code pcall} catches. */
public final class LuaError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient @Nullable Object value;

  public LuaError(@Nullable Object value) {
    super(value instanceof String text ? text : LuaValues.typeName(value), null, false, false);
    this.value = value;
  }

  /** What was thrown: usually a message, but any Lua value can be. */
  public @Nullable Object value() {
    return value;
  }
}
