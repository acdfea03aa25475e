package dev.memdi.lua.library;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaFunction;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import org.jspecify.annotations.Nullable;

/** The table {@code table}. Its functions ignore metamethods. */
final class TableLibrary {
  private TableLibrary() {}

  static LuaTable build() {
    return new LuaLibrary()
        .function("concat", TableLibrary::concat)
        .function("insert", TableLibrary::insert)
        .function("remove", TableLibrary::remove)
        .function("sort", TableSort::sort)
        .function("getn", (_, args) -> (double) args.table(1).length())
        .function("setn", TableLibrary::setLength)
        .function("maxn", TableLibrary::greatestKey)
        .function("foreach", TableLibrary::forEach)
        .function("foreachi", TableLibrary::forEachIndex)
        .build();
  }

  private static Object concat(LuaState lua, LuaArgs args) {
    String separator = args.string(2, "");
    LuaTable table = args.table(1);
    int first = (int) args.integer(3, 1);
    int last = (int) args.integer(4, table.length());
    LuaBuffer text = new LuaBuffer(lua);
    for (long i = first; i <= last; i++) {
      Object value = table.get((int) i);
      String part = lua.toText(value);
      if (part == null) {
        String type = LuaValues.typeName(value);
        throw lua.error("invalid value (" + type + ") at index " + i + " in table for 'concat'");
      }
      text.append(part).append(i < last ? separator : "");
    }
    return text.toString();
  }

  private static Object insert(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    int end = table.length() + 1;
    if (args.count() != 2 && args.count() != 3) {
      throw lua.error("wrong number of arguments to 'insert'");
    }
    int position = args.count() == 2 ? end : (int) args.integer(2);
    if (position < end) {
      table.set(end, table.get(end - 1));
      table.move(position, end - 2, 1);
    }
    table.set(position, args.get(args.count()));
    return LuaValues.NONE;
  }

  private static @Nullable Object remove(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    int last = table.length();
    int position = (int) args.integer(2, last);
    if (position < 1 || position > last) {
      return LuaValues.NONE;
    }
    Object removed = table.get(position);
    table.move(position + 1, last, -1);
    table.set(last, null);
    return removed;
  }

  private static Object setLength(LuaState lua, LuaArgs args) {
    args.table(1);
    throw lua.error("'setn' is obsolete");
  }

  private static Object greatestKey(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    double greatest = 0;
    for (int at = table.next(0); at > 0; at = table.next(at)) {
      if (table.keyAt(at) instanceof Double key && key > greatest) {
        greatest = key;
      }
    }
    return greatest;
  }

  private static Object forEach(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    LuaFunction action = args.function(2);
    for (int at = table.next(0); at > 0; at = table.next(at)) {
      Object result = LuaValues.first(lua.call(action, table.keyAt(at), table.valueAt(at)));
      if (result != null) {
        return result;
      }
    }
    return LuaValues.NONE;
  }

  private static Object forEachIndex(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    LuaFunction action = args.function(2);
    int last = table.length();
    for (int i = 1; i <= last; i++) {
      Object result = LuaValues.first(lua.call(action, (double) i, table.get(i)));
      if (result != null) {
        return result;
      }
    }
    return LuaValues.NONE;
  }
}
