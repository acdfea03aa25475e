package dev.memdi.lua;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds a read-only table that all scripts and threads share. */
public final class LuaLibrary {
  private final Map<String, Object> entries = new TreeMap<>();

  public LuaLibrary function(String name, LuaBuiltin.Body body) {
    return value(name, new LuaBuiltin(name, body));
  }

  /** A table must come from {@link #build}, and a function must be a {@link LuaBuiltin}. */
  public LuaLibrary value(String name, Object value) {
    if (value instanceof LuaObject object && !object.isShared()) {
      throw new IllegalArgumentException(name + " belongs to one run, and can't be shared");
    }
    entries.put(name, value);
    return this;
  }

  public LuaTable build() {
    return build(null);
  }

  /** A table whose unknown names are errors, like unknown globals. */
  public LuaTable buildStrict() {
    return build(LuaState.UNKNOWN_GLOBALS);
  }

  private LuaTable build(@Nullable LuaTable metatable) {
    LuaTable table = new LuaTable(null, 0, entries.size());
    entries.forEach(table::set);
    table.setMetatable(metatable);
    table.freeze();
    table.share(entries.keySet().hashCode());
    return table;
  }
}
