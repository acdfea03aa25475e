package dev.memdi.lua;

import org.jspecify.annotations.Nullable;

/** The iterators of {@code pairs} and {@code ipairs}. A loop knows them, and saves their calls. */
public final class LuaIterators {
  public static final LuaBuiltin NEXT = new LuaBuiltin("next", LuaIterators::next);
  public static final LuaBuiltin NEXT_INDEX =
      new LuaBuiltin("ipairs step", LuaIterators::nextIndex);

  private LuaIterators() {}

  private static @Nullable Object next(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    Object key = args.get(2);
    int position = key == null ? 0 : table.positionOf(key);
    if (key != null && position == 0) {
      throw lua.error("invalid key to 'next'", 0);
    }
    position = table.next(position);
    return position == 0 ? null : LuaValues.several(table.keyAt(position), table.valueAt(position));
  }

  private static Object nextIndex(LuaState lua, LuaArgs args) {
    int index = (int) args.integer(2) + 1;
    Object value = args.table(1).get(index);
    return value == null ? LuaValues.NONE : LuaValues.several((double) index, value);
  }
}
