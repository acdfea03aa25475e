package dev.memdi.lua;

import java.util.Map;
import java.util.TreeMap;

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
    LuaTable table = new LuaTable(null, 0, entries.size());
    entries.forEach(table::set);
    table.freeze();
    table.share(entries.keySet().hashCode());
    return table;
  }
}
