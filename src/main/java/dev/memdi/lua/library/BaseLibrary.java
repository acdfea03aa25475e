package dev.memdi.lua.library;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaChunk;
import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaFunction;
import dev.memdi.lua.LuaIterators;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaLimits;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import org.jspecify.annotations.Nullable;

/** The global functions. */
final class BaseLibrary {
  private static final int MAX_FAILURES_OF_HANDLER = 200;

  private BaseLibrary() {}

  static LuaLibrary functions() {
    return new LuaLibrary()
        .function("assert", BaseLibrary::check)
        .function("error", BaseLibrary::error)
        .function("pcall", BaseLibrary::pcall)
        .function("xpcall", BaseLibrary::xpcall)
        .function("type", (_, args) -> LuaValues.typeName(args.any(1)))
        .function("tonumber", BaseLibrary::toNumber)
        .function("tostring", BaseLibrary::toText)
        .function("select", BaseLibrary::select)
        .function("unpack", BaseLibrary::unpack)
        .value("next", LuaIterators.NEXT)
        .function("pairs", (_, args) -> LuaValues.several(LuaIterators.NEXT, args.table(1), null))
        .function(
            "ipairs", (_, args) -> LuaValues.several(LuaIterators.NEXT_INDEX, args.table(1), 0.0))
        .function("rawequal", (lua, args) -> lua.rawEquals(args.any(1), args.any(2)))
        .function("rawget", (_, args) -> args.table(1).get(args.any(2)))
        .function("rawset", BaseLibrary::rawSet)
        .function("getmetatable", BaseLibrary::getMetatable)
        .function("setmetatable", BaseLibrary::setMetatable)
        .function("loadstring", BaseLibrary::loadString)
        .function("load", BaseLibrary::load)
        .function("gcinfo", (lua, _) -> Math.floor(lua.bytesUsed() / 1024.0))
        .function("collectgarbage", BaseLibrary::collectGarbage);
  }

  private static Object check(LuaState lua, LuaArgs args) {
    if (!LuaValues.isTrue(args.any(1))) {
      throw lua.error(LuaValues.beforeZero(args.string(2, "assertion failed!")));
    }
    return args.from(1);
  }

  private static Object error(LuaState lua, LuaArgs args) {
    int level = (int) args.integer(2, 1);
    String message = level > 0 ? lua.toText(args.get(1)) : null;
    throw message == null ? new LuaError(args.get(1)) : lua.error(message, level);
  }

  /** As in Redis, a table with a message in {@code err} is caught as that message. */
  private static Object pcall(LuaState lua, LuaArgs args) {
    try {
      return succeeded(lua, lua.call(args.get(1), args.from(2)));
    } catch (LuaError e) {
      Object message = e.value() instanceof LuaTable table ? lua.index(table, "err") : null;
      boolean isText = message instanceof String || message instanceof Double;
      return LuaValues.several(false, isText ? message : e.value());
    }
  }

  private static Object xpcall(LuaState lua, LuaArgs args) {
    Object handler = args.any(2);
    Object problem;
    try {
      return succeeded(lua, lua.call(args.get(1)));
    } catch (LuaError e) {
      problem = e.value();
    }
    for (int i = 0; i < MAX_FAILURES_OF_HANDLER && handler instanceof LuaFunction; i++) {
      try {
        return LuaValues.several(false, LuaValues.first(lua.call(handler, problem)));
      } catch (LuaError e) {
        problem = e.value(); // the handler handles its own errors too
      }
    }
    return LuaValues.several(false, "error in error handling");
  }

  private static Object succeeded(LuaState lua, @Nullable Object result) {
    @Nullable Object[] values = LuaValues.all(result);
    lua.allocateValues(values.length + 1);
    @Nullable Object[] all = new Object[values.length + 1];
    all[0] = true;
    System.arraycopy(values, 0, all, 1, values.length);
    return all;
  }

  private static @Nullable Object toNumber(LuaState lua, LuaArgs args) {
    int base = (int) args.integer(2, 10);
    if (base == 10) {
      return lua.toNumber(args.any(1));
    }
    String text = args.string(1);
    if (base < 2 || base > 36) {
      throw args.error(2, "base out of range");
    }
    lua.step(text.length());
    return parseUnsigned(LuaValues.beforeZero(text), base);
  }

  /** As C's {@code strtoul}: a minus wraps around, and what is too large is the largest number. */
  private static @Nullable Double parseUnsigned(String text, int base) {
    int at = 0;
    int end = text.length();
    while (at < end && LuaPattern.isSpace(text.charAt(at))) {
      at++;
    }
    while (at < end && LuaPattern.isSpace(text.charAt(end - 1))) {
      end--;
    }
    boolean negative = text.startsWith("-", at);
    at += negative || text.startsWith("+", at) ? 1 : 0;
    at += base == 16 && text.regionMatches(true, at, "0x", 0, 2) ? 2 : 0;
    long value = 0;
    boolean overflows = false;
    for (int i = at; i < end; i++) {
      int digit = Character.digit(text.charAt(i), base);
      if (digit < 0) {
        return null;
      }
      long product = value * base;
      overflows |= Math.unsignedMultiplyHigh(value, base) != 0;
      value = product + digit;
      overflows |= Long.compareUnsigned(value, product) < 0;
    }
    if (at >= end) {
      return null;
    }
    value = overflows ? -1 : negative ? -value : value;
    return value >= 0 ? (double) value : 2.0 * (double) (value >>> 1 | (value & 1));
  }

  private static @Nullable Object toText(LuaState lua, LuaArgs args) {
    Object value = args.any(1);
    Object handler = lua.metamethod(value, "__tostring");
    return handler == null ? lua.describe(value) : LuaValues.first(lua.call(handler, value));
  }

  private static Object select(LuaState lua, LuaArgs args) {
    if (args.get(1) instanceof String text && text.startsWith("#")) {
      return args.count() - 1.0;
    }
    int index = (int) args.integer(1);
    index = index < 0 ? args.count() + index : Math.min(index, args.count());
    if (index < 1) {
      throw args.error(1, "index out of range");
    }
    return args.from(index + 1);
  }

  private static Object unpack(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    int first = (int) args.integer(2, 1);
    int last = args.get(3) == null ? table.length() : (int) args.integer(3);
    long count = Math.max(0, (long) last - first + 1);
    if (count + args.count() > LuaLimits.RESULTS) {
      throw lua.error("too many results to unpack");
    }
    lua.allocateValues((int) count);
    @Nullable Object[] values = new Object[(int) count];
    for (int i = 0; i < values.length; i++) {
      values[i] = table.get(first + i);
    }
    return values;
  }

  private static Object rawSet(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    table.set(args.any(2), args.any(3));
    return table;
  }

  private static @Nullable Object getMetatable(LuaState lua, LuaArgs args) {
    Object shown = lua.metamethod(args.any(1), "__metatable");
    return shown != null ? shown : lua.metatable(args.get(1));
  }

  private static Object setMetatable(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    if (args.count() < 2 || !(args.get(2) == null || args.get(2) instanceof LuaTable)) {
      throw args.error(2, "nil or table expected");
    }
    if (lua.metamethod(table, "__metatable") != null) {
      throw lua.error("cannot change a protected metatable");
    }
    table.setMetatable((LuaTable) args.get(2));
    return table;
  }

  private static Object loadString(LuaState lua, LuaArgs args) {
    String text = args.string(1);
    String name = args.string(2, text);
    try {
      return LuaChunk.compile(lua, text, name).function();
    } catch (LuaError e) {
      lua.step(2000); // for the exception, and its way out of the parser
      return LuaValues.several(null, e.value());
    }
  }

  private static Object load(LuaState lua, LuaArgs args) {
    String name = args.string(2, "=(load)");
    LuaFunction reader = args.function(1);
    LuaBuffer text = new LuaBuffer(lua);
    try {
      for (Object piece;
          (piece = LuaValues.first(lua.call(reader))) != null && !piece.equals(""); ) {
        String part = lua.toText(piece);
        if (part == null) {
          throw lua.error("reader function must return a string");
        }
        text.append(part);
      }
      return LuaChunk.compile(lua, text.toString(), name).function();
    } catch (LuaError e) {
      lua.step(2000);
      return LuaValues.several(null, e.value());
    }
  }

  /** The JVM collects the garbage, and a script has no say in that. */
  private static Object collectGarbage(LuaState lua, LuaArgs args) {
    String option = args.string(1, "collect");
    return switch (option) {
      case "count" -> lua.bytesUsed() / 1024.0;
      case "collect", "stop", "restart" -> 0.0;
      case "setpause", "setstepmul" -> 200.0;
      case "step" -> true;
      default -> throw args.error(1, "invalid option '" + option + "'");
    };
  }
}
