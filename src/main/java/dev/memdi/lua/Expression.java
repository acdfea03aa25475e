package dev.memdi.lua;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An expression of the syntax tree, which evaluates itself. It is immutable. */
abstract class Expression {
  /** The levels of the tree from here down, which bound the use of the stack. */
  final int height;

  /** The steps of one evaluation. The statement charges them. */
  final int steps;

  Expression(Expression... operands) {
    this(1, operands);
  }

  Expression(int levels, Expression[] operands) {
    this.height = levels + heightOf(operands);
    this.steps = 1 + stepsOf(operands);
  }

  static int heightOf(Expression... expressions) {
    int height = 0;
    for (Expression expression : expressions) {
      height = Math.max(height, expression.height);
    }
    return height;
  }

  static int stepsOf(Expression... expressions) {
    int steps = 0;
    for (Expression expression : expressions) {
      steps += expression.steps;
    }
    return steps;
  }

  static Expression[] join(Expression[] some, Expression... more) {
    Expression[] all = Arrays.copyOf(some, some.length + more.length);
    System.arraycopy(more, 0, all, some.length, more.length);
    return all;
  }

  abstract @Nullable Object evaluate(LuaFrame frame);

  /** As {@link #evaluate}, without a virtual call for the most frequent operands. */
  final @Nullable Object value(LuaFrame frame) {
    if (this instanceof Local local) {
      return local.evaluate(frame);
    }
    return this instanceof Constant constant ? constant.value : evaluate(frame);
  }

  /** The value, while the memory of an earlier operand is still counted. */
  final @Nullable Object valueAfter(LuaFrame frame, @Nullable Object earlier) {
    if (height == 1 || earlier instanceof Double) {
      return value(frame);
    }
    frame.lua.hold(earlier);
    Object value = evaluate(frame);
    frame.lua.release();
    return value;
  }

  boolean test(LuaFrame frame) {
    return LuaValues.isTrue(evaluate(frame));
  }

  @Nullable VariableName name() {
    return null;
  }

  /** The values of a list, behind {@code offset} free places. The last may give any number. */
  static @Nullable Object[] values(
      LuaFrame frame, Expression[] list, int offset, @Nullable Object first) {
    int count = offset + list.length;
    if (count == 0) {
      return LuaValues.NONE;
    }
    @Nullable Object[] values = new Object[count];
    values[0] = first;
    frame.lua.hold(values);
    for (int i = 0; i < list.length; i++) {
      values[offset + i] =
          i == list.length - 1 && list[i] instanceof Several last
              ? last.result(frame)
              : list[i].value(frame);
    }
    frame.lua.release();
    if (values[count - 1] instanceof Object[] rest) {
      frame.lua.allocateValues(rest.length);
      values = Arrays.copyOf(values, count - 1 + rest.length);
      System.arraycopy(rest, 0, values, count - 1, rest.length);
    }
    return values;
  }

  /** An expression that gives all its values at the end of a list. */
  abstract static class Several extends Expression {
    Several(int levels, Expression[] operands) {
      super(levels, operands);
    }

    abstract @Nullable Object result(LuaFrame frame);

    @Override
    final @Nullable Object evaluate(LuaFrame frame) {
      return LuaValues.first(result(frame));
    }
  }

  /** What can be assigned to. Its table and key, if any, are evaluated before the new value. */
  abstract static class Variable extends Expression {
    private final VariableName name;

    Variable(VariableName name, Expression... operands) {
      super(operands);
      this.name = name;
    }

    abstract void assign(
        LuaFrame frame, @Nullable Object table, @Nullable Object key, @Nullable Object value);

    @Override
    final VariableName name() {
      return name;
    }
  }

  static final class Constant extends Expression {
    final @Nullable Object value;

    Constant(@Nullable Object value) {
      this.value = value;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      return value;
    }
  }

  static final class Local extends Variable {
    private final int slot;

    Local(String name, int slot) {
      super(new VariableName("local", name));
      this.slot = slot;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      Object value = frame.slots[slot];
      return value instanceof LuaFrame.Upvalue upvalue ? upvalue.value : value;
    }

    @Override
    void assign(
        LuaFrame frame, @Nullable Object table, @Nullable Object key, @Nullable Object value) {
      if (frame.slots[slot] instanceof LuaFrame.Upvalue upvalue) {
        upvalue.value = value;
      } else {
        frame.slots[slot] = value;
      }
    }
  }

  static final class Captured extends Variable {
    private final int index;

    Captured(String name, int index) {
      super(new VariableName("upvalue", name));
      this.index = index;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      return frame.function.upvalues[index].value;
    }

    @Override
    void assign(
        LuaFrame frame, @Nullable Object table, @Nullable Object key, @Nullable Object value) {
      frame.function.upvalues[index].value = value;
    }
  }

  static final class Global extends Variable {
    private final String key;
    private final int line;

    Global(String key, int line) {
      super(new VariableName("global", key));
      this.key = key;
      this.line = line;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      frame.line = line;
      return LuaOperators.index(frame.lua, frame.lua.globals, key, null);
    }

    @Override
    void assign(
        LuaFrame frame, @Nullable Object table, @Nullable Object unused, @Nullable Object value) {
      LuaOperators.assign(frame.lua, frame.lua.globals, key, value, null);
    }
  }

  static final class Field extends Variable {
    final Expression table;
    final Expression key;
    private final @Nullable VariableName tableName;
    private final int line;

    Field(Expression table, Expression key, int line) {
      super(
          new VariableName(
              "field", key instanceof Constant c && c.value instanceof String text ? text : "?"),
          table,
          key);
      this.table = table;
      this.key = key;
      this.tableName = table.name();
      this.line = line;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      Object target = table.value(frame);
      Object index = key.valueAfter(frame, target);
      frame.line = line;
      return LuaOperators.index(frame.lua, target, index, tableName);
    }

    @Override
    void assign(
        LuaFrame frame, @Nullable Object target, @Nullable Object index, @Nullable Object value) {
      LuaOperators.assign(frame.lua, target, index, value, tableName);
    }
  }

  /** It cuts a call to one value, and can't be assigned to. */
  static final class Parentheses extends Expression {
    private final Expression inner;

    Parentheses(Expression inner) {
      super(inner);
      this.inner = inner;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      return inner.evaluate(frame);
    }

    @Override
    boolean test(LuaFrame frame) {
      return inner.test(frame);
    }

    @Override
    @Nullable VariableName name() {
      return inner.name();
    }
  }

  static final class Varargs extends Several {
    Varargs() {
      super(1, new Expression[0]);
    }

    @Override
    Object result(LuaFrame frame) {
      return frame.varargs;
    }
  }

  static final class Call extends Several {
    private final Expression target;
    private final @Nullable String method;
    private final Expression[] arguments;
    private final @Nullable VariableName targetName;
    private final @Nullable VariableName callee;
    private final int methodLine;
    private final int line;

    Call(
        Expression target,
        @Nullable String method,
        int methodLine,
        Expression[] arguments,
        int line) {
      super(3, join(arguments, target));
      this.target = target;
      this.method = method;
      this.methodLine = methodLine;
      this.arguments = arguments;
      this.targetName = target.name();
      this.callee = method == null ? targetName : new VariableName("method", method);
      this.line = line;
    }

    @Override
    @Nullable Object result(LuaFrame frame) {
      return call(frame, false);
    }

    /** A tail call of a Lua function is left to the frame's caller, and returns its arguments. */
    @Nullable Object call(LuaFrame frame, boolean isTail) {
      LuaState lua = frame.lua;
      Object self = target.value(frame);
      Object function = self;
      if (method != null) {
        frame.line = methodLine;
        lua.hold(self);
        function = LuaOperators.index(lua, self, method, targetName);
        lua.release();
      }
      lua.hold(function);
      @Nullable Object[] args = values(frame, arguments, method == null ? 0 : 1, self);
      lua.release();
      frame.line = line;
      if (isTail && function instanceof LuaClosure closure) {
        frame.tailCall = closure;
        return args;
      }
      return lua.invoke(function, args, callee);
    }
  }

  static final class FunctionLiteral extends Expression {
    private final LuaClosure.Code code;

    /** For each upvalue a slot of the enclosing function, or the complement of its upvalue. */
    private final int[] captures;

    FunctionLiteral(LuaClosure.Code code, int[] captures) {
      this.code = code;
      this.captures = captures;
    }

    @Override
    Object evaluate(LuaFrame frame) {
      frame.lua.allocate(LiveBytes.CLOSURE + (long) LiveBytes.UPVALUE * captures.length);
      LuaFrame.Upvalue[] upvalues = new LuaFrame.Upvalue[captures.length];
      for (int i = 0; i < captures.length; i++) {
        int from = captures[i];
        upvalues[i] = from >= 0 ? frame.capture(from) : frame.function.upvalues[~from];
      }
      return new LuaClosure(code, upvalues);
    }
  }

  static final class TableLiteral extends Expression {
    /** Stands for the key of an item that has none. */
    static final Expression NEXT_INDEX = new Constant(null);

    private final Expression[] keys;
    private final Expression[] values;
    private final int[] lines;
    private final @Nullable Several rest;
    private final int items;
    private final int fields;

    TableLiteral(Expression[] keys, Expression[] values, int[] lines) {
      super(2, join(keys, values));
      this.keys = keys;
      this.values = values;
      this.lines = lines;
      int last = keys.length - 1;
      this.rest =
          last >= 0 && keys[last].equals(NEXT_INDEX) && values[last] instanceof Several s
              ? s
              : null;
      this.fields = (int) Arrays.stream(keys).filter(key -> !key.equals(NEXT_INDEX)).count();
      this.items = keys.length - fields - (rest == null ? 0 : 1);
    }

    @Override
    Object evaluate(LuaFrame frame) {
      LuaState lua = frame.lua;
      // Lua rounds the size up to four significant bits, which shows in the length with holes.
      int unit = Math.max(1, Integer.highestOneBit(items) / 8);
      LuaTable table = lua.newTable(Math.ceilDiv(items, unit) * unit, fields);
      lua.hold(table);
      int count = 0;
      for (int i = 0; i < items + fields; i++) {
        if (keys[i].equals(NEXT_INDEX)) {
          table.set(++count, values[i].value(frame));
          continue;
        }
        Object key = keys[i].value(frame);
        Object value = values[i].valueAfter(frame, key);
        frame.line = lines[i];
        if (!(key instanceof Double n && n >= 1 && n <= count && n == Math.rint(n))) {
          table.set(key, value); // else the item at that index wins, as in Lua
        }
      }
      if (rest != null) {
        table.setAll(count, LuaValues.all(rest.result(frame)));
      }
      lua.release();
      return table;
    }
  }
}
