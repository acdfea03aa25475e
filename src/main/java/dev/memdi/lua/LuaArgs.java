package dev.memdi.lua;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The call of a builtin. Arguments count from 1, and a wrong one gives Lua's error. */
public final class LuaArgs extends Activation {
  final @Nullable Object[] values;
  private final @Nullable VariableName callee;

  /** What the builtin has allocated. It may have all of that in Java variables. */
  long allocated;

  LuaArgs(LuaState lua, @Nullable Object[] values, @Nullable VariableName callee) {
    super(lua);
    this.values = values;
    this.callee = callee;
  }

  public int count() {
    return values.length;
  }

  /** Nil if it is absent. */
  public @Nullable Object get(int index) {
    return index <= values.length ? values[index - 1] : null;
  }

  /** It may be nil, but not absent. */
  public @Nullable Object any(int index) {
    if (index > values.length) {
      throw error(index, "value expected");
    }
    return values[index - 1];
  }

  /** This argument and all later ones. */
  public @Nullable Object[] from(int index) {
    if (index > values.length) {
      return LuaValues.NONE;
    }
    lua.step(values.length / 4);
    return Arrays.copyOfRange(values, index - 1, values.length);
  }

  public double number(int index) {
    Double number = lua.toNumber(get(index));
    if (number == null) {
      throw typeError(index, "number");
    }
    return number;
  }

  /** Without its fraction. What does not fit is the least long, as on x86. */
  public long integer(int index) {
    double number = number(index);
    return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }

  public long integer(int index, long ifNil) {
    return get(index) == null ? ifNil : integer(index);
  }

  public String string(int index) {
    String text = lua.toText(get(index));
    if (text == null) {
      throw typeError(index, "string");
    }
    return text;
  }

  public String string(int index, String ifNil) {
    return get(index) == null ? ifNil : string(index);
  }

  public LuaTable table(int index) {
    if (get(index) instanceof LuaTable table) {
      return table;
    }
    throw typeError(index, "table");
  }

  public LuaFunction function(int index) {
    if (get(index) instanceof LuaFunction function) {
      return function;
    }
    throw typeError(index, "function");
  }

  public LuaError typeError(int index, String expected) {
    String found = index > values.length ? "no value" : LuaValues.typeName(get(index));
    return error(index, expected + " expected, got " + found);
  }

  public LuaError error(int index, String problem) {
    String name = callee == null ? "?" : callee.name();
    int shown = callee != null && callee.isMethod() ? index - 1 : index;
    return lua.error(
        shown == 0 && index == 1
            ? "calling '" + name + "' on bad self (" + problem + ")"
            : "bad argument #" + shown + " to '" + name + "' (" + problem + ")");
  }
}
