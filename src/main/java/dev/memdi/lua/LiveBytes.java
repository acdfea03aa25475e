package dev.memdi.lua;

import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory that a run can still reach. That lets a script continue whose allocations were
 * mostly garbage, and its host pay for less.
 */
final class LiveBytes {
  static final int STRING = 40;
  static final int TABLE = 64;
  static final int CLOSURE = 48;

  /** A reference, and the box if it is a number. */
  static final int VALUE = 24;

  static final int ENTRY = 2 * VALUE + 8;
  static final int UPVALUE = VALUE + 16;

  /** The maximum that a byte of text takes as a syntax tree. */
  static final int CODE = 48;

  /** Shorter strings count at each reference, which is cheaper than to remember them. */
  private static final int LONG_STRING = 64;

  private final LuaState lua;
  private final int mark;
  private final LongConsumer charge;
  private final ArrayDeque<Object> pending = new ArrayDeque<>();
  private final IdentityHashMap<Object, Boolean> seen = new IdentityHashMap<>();
  private long bytes;

  private LiveBytes(LuaState lua, int mark, LongConsumer charge) {
    this.charge = charge;
    this.lua = lua;
    this.mark = mark;
  }

  /** Each count needs a new mark. {@code charge} gets the steps of its work. */
  static long count(LuaState lua, int mark, LongConsumer charge) {
    LiveBytes live = new LiveBytes(lua, mark, charge);
    live.reach(lua.globals);
    live.reach(lua.held);
    for (Activation call = lua.running; call != null; call = call.caller) {
      switch (call) {
        case LuaFrame frame -> {
          live.reach(frame.function);
          live.reach(frame.slots);
          live.reach(frame.varargs);
        }
        case LuaArgs builtin -> {
          live.bytes += builtin.allocated;
          live.reach(builtin.values);
        }
      }
    }
    while (!live.pending.isEmpty()) {
      live.scan(live.pending.pop());
    }
    return live.bytes;
  }

  private void reach(@Nullable Object value) {
    if (value instanceof String text) {
      if (text.length() < LONG_STRING || isNew(text)) {
        bytes += STRING + lua.sizeOfText(text.length());
      }
    } else if (value instanceof LuaObject object) {
      if (!object.isShared() && object.mark != mark) {
        object.mark = mark;
        pending.push(object);
      }
    } else if (value instanceof LuaFrame.Upvalue upvalue) {
      reach(upvalue.value);
    } else if (value instanceof Object[] values) {
      charge.accept(1 + values.length);
      bytes += (long) VALUE * values.length;
      for (Object each : values) {
        reach(each);
      }
    }
  }

  private void scan(Object object) {
    charge.accept(4);
    if (object instanceof LuaTable table) {
      bytes += TABLE + (long) (ENTRY - 2 * VALUE) * table.hashCapacity();
      reach(table.array);
      reach(table.entries);
      reach(table.metatable());
    } else if (object instanceof LuaClosure closure) {
      bytes += CLOSURE + (long) (UPVALUE - VALUE) * closure.upvalues.length;
      reach(closure.upvalues);
      LuaClosure.Source source = closure.code.source();
      if (isNew(source)) {
        bytes += (long) CODE * source.length();
        reach(source.name());
      }
    } else if (object instanceof LuaBuiltin builtin) {
      bytes += 2 * CLOSURE;
      reach(builtin.kept);
    }
  }

  private boolean isNew(Object object) {
    charge.accept(16);
    return seen.put(object, true) == null;
  }
}
