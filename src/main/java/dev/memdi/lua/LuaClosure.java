package dev.memdi.lua;

import org.jspecify.annotations.Nullable;

/** A function that is written in Lua, with the variables that it has captured. */
final class LuaClosure extends LuaFunction {
  /**
   * The text that functions come from.
   *
   * @param name as the host gave it
   * @param label as messages show it
   * @param length of the text
   */
  record Source(String name, String label, int length) {}

  /** What all closures of one function share. */
  record Code(
      Source source, int line, int parameters, boolean hasVarargs, int slots, Statement body) {}

  final Code code;
  final LuaFrame.Upvalue[] upvalues;

  LuaClosure(Code code, LuaFrame.Upvalue[] upvalues) {
    this.code = code;
    this.upvalues = upvalues;
  }

  @Nullable Object run(LuaState lua, @Nullable Object[] args) {
    LuaFrame frame = new LuaFrame(lua, this, args, 0);
    while (true) {
      Code current = frame.function.code;
      int levels = current.body().height + 2;
      lua.enter(frame, levels);
      lua.step(6 + current.slots() / 8);
      current.body().run(frame);
      lua.leave(frame, levels);
      if (frame.tailCall == null) {
        return frame.result;
      }
      frame = new LuaFrame(lua, frame.tailCall, LuaValues.all(frame.result), frame.tailCalls + 1);
    }
  }
}
