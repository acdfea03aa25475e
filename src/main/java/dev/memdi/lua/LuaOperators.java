package dev.memdi.lua;

import org.jspecify.annotations.Nullable;

/** What the operators do with any values: conversions, metamethods and errors. */
final class LuaOperators {
  private static final int MAX_CHAIN = 100;

  private LuaOperators() {}

  static LuaError typeError(
      LuaState lua, String action, @Nullable Object value, @Nullable VariableName name) {
    String type = "a " + LuaValues.typeName(value) + " value";
    String what = name == null ? type : name.kind() + " '" + name.name() + "' (" + type + ")";
    return lua.error("attempt to " + action + " " + what, 0);
  }

  static @Nullable Object index(
      LuaState lua, @Nullable Object start, @Nullable Object key, @Nullable VariableName name) {
    Object target = start;
    for (int i = 0; i < MAX_CHAIN; i++) {
      Object value = target instanceof LuaTable table ? table.get(key) : null;
      Object handler = value == null ? lua.metamethod(target, "__index") : null;
      if (handler == null) {
        if (target instanceof LuaTable) {
          return value;
        }
        throw typeError(lua, "index", target, i == 0 ? name : null);
      }
      if (handler instanceof LuaFunction) {
        return call(lua, handler, target, key);
      }
      target = handler;
    }
    throw lua.error("loop in gettable", 0);
  }

  static void assign(
      LuaState lua,
      @Nullable Object start,
      @Nullable Object key,
      @Nullable Object value,
      @Nullable VariableName name) {
    Object target = start;
    for (int i = 0; i < MAX_CHAIN; i++) {
      Object handler = lua.metamethod(target, "__newindex");
      if (target instanceof LuaTable table) {
        if (table.isReadOnly()) {
          throw lua.error(LuaTable.READ_ONLY, 0);
        }
        Object checked = table.checkKey(key);
        if (handler == null || table.get(checked) != null) {
          table.put(checked, value);
          return;
        }
      } else if (handler == null) {
        throw typeError(lua, "index", target, i == 0 ? name : null);
      }
      if (handler instanceof LuaFunction) {
        call(lua, handler, target, key, value);
        return;
      }
      target = handler;
    }
    throw lua.error("loop in settable", 0);
  }

  /** The metamethod of the first operand that has one. */
  static @Nullable Object either(
      LuaState lua, @Nullable Object a, @Nullable Object b, String event) {
    Object handler = lua.metamethod(a, event);
    return handler != null ? handler : lua.metamethod(b, event);
  }

  /** The metamethod if both operands have the same. */
  private static @Nullable Object both(
      LuaState lua, @Nullable Object a, @Nullable Object b, String event) {
    Object handler = lua.metamethod(a, event);
    return handler != null && lua.rawEquals(handler, lua.metamethod(b, event)) ? handler : null;
  }

  static @Nullable Object call(LuaState lua, Object handler, @Nullable Object... args) {
    return LuaValues.first(lua.invoke(handler, args, null));
  }

  static boolean equal(LuaState lua, @Nullable Object a, @Nullable Object b) {
    if (lua.rawEquals(a, b)) {
      return true;
    }
    Object handler =
        a instanceof LuaTable && b instanceof LuaTable ? both(lua, a, b, "__eq") : null;
    return handler != null && LuaValues.isTrue(call(lua, handler, a, b));
  }

  static boolean less(LuaState lua, @Nullable Object a, @Nullable Object b, boolean orEqual) {
    if (a instanceof Double x && b instanceof Double y) {
      return orEqual ? x <= y : x < y;
    }
    if (a instanceof String x && b instanceof String y) {
      lua.step(1 + Math.min(x.length(), y.length()) / LuaState.BYTES_PER_STEP);
      return x.compareTo(y) < (orEqual ? 1 : 0);
    }
    String left = LuaValues.typeName(a);
    String right = LuaValues.typeName(b);
    if (!left.equals(right)) {
      throw lua.error("attempt to compare " + left + " with " + right, 0);
    }
    Object handler = both(lua, a, b, orEqual ? "__le" : "__lt");
    if (handler != null) {
      return LuaValues.isTrue(call(lua, handler, a, b));
    }
    Object opposite = orEqual ? both(lua, b, a, "__lt") : null;
    if (opposite != null) {
      return !LuaValues.isTrue(call(lua, opposite, b, a));
    }
    throw lua.error("attempt to compare two " + left + " values", 0);
  }
}
