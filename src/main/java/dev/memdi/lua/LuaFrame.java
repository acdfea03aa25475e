package dev.memdi.lua;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The call of a Lua function. */
final class LuaFrame extends Activation {
  /**
   * A local variable that a closure has captured. It takes the variable's slot until the variable
   * is declared again, so each round of a loop has its own.
   */
  static final class Upvalue {
    @Nullable Object value;

    Upvalue(@Nullable Object value) {
      this.value = value;
    }
  }

  final LuaClosure function;
  final @Nullable Object[] slots;
  final @Nullable Object[] varargs;

  /** How many calls this one has replaced. They count for the level of {@code error}. */
  final int tailCalls;

  int line;

  /** What the function returns, or the arguments of {@link #tailCall}. */
  @Nullable Object result = LuaValues.NONE;

  @Nullable LuaClosure tailCall;

  LuaFrame(LuaState lua, LuaClosure function, @Nullable Object[] args, int tailCalls) {
    super(lua);
    LuaClosure.Code code = function.code;
    this.function = function;
    this.tailCalls = tailCalls;
    this.line = code.line();
    this.slots = new Object[code.slots()];
    for (int i = Math.min(args.length, code.parameters()) - 1; i >= 0; i--) {
      slots[i] = args[i];
    }
    if (code.hasVarargs() && args.length > code.parameters()) {
      lua.allocateValues(args.length - code.parameters());
      this.varargs = Arrays.copyOfRange(args, code.parameters(), args.length);
    } else {
      this.varargs = LuaValues.NONE;
    }
  }

  Upvalue capture(int slot) {
    Upvalue upvalue = slots[slot] instanceof Upvalue known ? known : new Upvalue(slots[slot]);
    slots[slot] = upvalue;
    return upvalue;
  }
}
