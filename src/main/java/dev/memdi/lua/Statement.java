package dev.memdi.lua;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A statement of the syntax tree, which runs itself. It is immutable. */
abstract class Statement {
  /** How a statement ended. */
  enum Exit {
    NORMAL,
    BREAK,
    RETURN
  }

  /** As {@link Expression#height}. */
  final int height;

  /** The steps without those of the blocks inside. The enclosing block charges them. */
  final int steps;

  Statement(int heightOfBlocks, Expression... expressions) {
    this.height = 1 + Math.max(heightOfBlocks, Expression.heightOf(expressions));
    this.steps = 1 + Expression.stepsOf(expressions);
  }

  abstract Exit run(LuaFrame frame);

  private static int heightOf(Statement[] statements) {
    int height = 0;
    for (Statement statement : statements) {
      height = Math.max(height, statement.height);
    }
    return height;
  }

  /** Declares locals. Those without a value are nil. */
  private static void declare(LuaFrame frame, int slot, int count, @Nullable Object[] values) {
    for (int i = 0; i < count; i++) {
      frame.slots[slot + i] = i < values.length ? values[i] : null;
    }
    frame.lua.step(count / 2);
  }

  static final class Sequence extends Statement {
    private final Statement[] statements;
    private final int[] lines;

    Sequence(Statement[] statements, int[] lines) {
      super(heightOf(statements));
      this.statements = statements;
      this.lines = lines;
    }

    @Override
    Exit run(LuaFrame frame) {
      frame.lua.betweenStatements();
      for (int i = 0; i < statements.length; i++) {
        Statement statement = statements[i];
        frame.line = lines[i];
        frame.lua.step(statement.steps);
        Exit exit = statement.run(frame);
        if (exit != Exit.NORMAL) {
          return exit;
        }
        frame.lua.betweenStatements();
      }
      return Exit.NORMAL;
    }
  }

  static final class Declaration extends Statement {
    private final int slot;
    private final int count;
    private final Expression[] values;

    Declaration(int slot, int count, Expression[] values) {
      super(0, values);
      this.slot = slot;
      this.count = count;
      this.values = values;
    }

    @Override
    Exit run(LuaFrame frame) {
      if (count == 1 && values.length == 1) {
        frame.slots[slot] = values[0].value(frame);
      } else {
        declare(frame, slot, count, Expression.values(frame, values, 0, null));
      }
      return Exit.NORMAL;
    }
  }

  static final class Assignment extends Statement {
    private final Expression.Variable target;
    private final Expression source;
    private final int line;

    Assignment(Expression.Variable target, Expression source, int line) {
      super(0, target, source);
      this.target = target;
      this.source = source;
      this.line = line;
    }

    @Override
    Exit run(LuaFrame frame) {
      Object table = null;
      Object key = null;
      Object value;
      if (target instanceof Expression.Field field) {
        table = field.table.value(frame);
        frame.lua.hold(table);
        key = field.key.value(frame);
        value = source.valueAfter(frame, key);
        frame.lua.release();
        if (field.key instanceof Expression.Local local) {
          key = local.evaluate(frame); // Lua reads a local operand last
        }
      } else {
        value = source.value(frame);
      }
      frame.line = line;
      target.assign(frame, table, key, value);
      return Exit.NORMAL;
    }
  }

  static final class MultipleAssignment extends Statement {
    private final Expression.Variable[] targets;
    private final Expression[] sources;
    private final int line;

    MultipleAssignment(Expression.Variable[] targets, Expression[] sources, int line) {
      super(0, Expression.join(sources, targets));
      this.targets = targets;
      this.sources = sources;
      this.line = line;
    }

    @Override
    Exit run(LuaFrame frame) {
      @Nullable Object[] places = new Object[2 * targets.length];
      frame.lua.hold(places);
      for (int i = 0; i < targets.length; i++) {
        if (targets[i] instanceof Expression.Field field) {
          places[2 * i] = field.table.value(frame);
          places[2 * i + 1] = field.key.value(frame);
        }
      }
      @Nullable Object[] values = Expression.values(frame, sources, 0, null);
      frame.lua.hold(values);
      frame.lua.step(2 + targets.length);
      frame.line = line;
      for (int i = targets.length - 1; i >= 0; i--) {
        targets[i].assign(
            frame, places[2 * i], places[2 * i + 1], i < values.length ? values[i] : null);
      }
      frame.lua.release();
      frame.lua.release();
      return Exit.NORMAL;
    }
  }

  static final class CallStatement extends Statement {
    private final Expression.Call call;

    CallStatement(Expression.Call call) {
      super(0, call);
      this.call = call;
    }

    @Override
    Exit run(LuaFrame frame) {
      call.call(frame, false);
      return Exit.NORMAL;
    }
  }

  static final class Return extends Statement {
    private final Expression[] values;

    Return(Expression[] values) {
      super(0, values);
      this.values = values;
    }

    @Override
    Exit run(LuaFrame frame) {
      if (values.length != 1) {
        frame.result = Expression.values(frame, values, 0, null);
      } else if (values[0] instanceof Expression.Call call) {
        frame.result = call.call(frame, true);
      } else {
        frame.result =
            values[0] instanceof Expression.Varargs ? frame.varargs : values[0].value(frame);
      }
      return Exit.RETURN;
    }
  }

  static final class Break extends Statement {
    Break() {
      super(0);
    }

    @Override
    Exit run(LuaFrame frame) {
      return Exit.BREAK;
    }
  }

  /** There is one more block than conditions if it has an {@code else}. */
  static final class If extends Statement {
    private final Expression[] conditions;
    private final Statement[] blocks;

    If(Expression[] conditions, Statement[] blocks) {
      super(Math.max(heightOf(blocks), Expression.heightOf(conditions)));
      this.conditions = conditions;
      this.blocks = blocks;
    }

    @Override
    Exit run(LuaFrame frame) {
      for (int i = 0; i < conditions.length; i++) {
        frame.lua.step(conditions[i].steps);
        if (conditions[i].test(frame)) {
          return blocks[i].run(frame);
        }
      }
      return blocks.length > conditions.length ? blocks[conditions.length].run(frame) : Exit.NORMAL;
    }
  }

  /** {@code while}, or {@code repeat}, which tests at the end and for the opposite. */
  static final class Loop extends Statement {
    private final Expression condition;
    private final Statement body;
    private final boolean isRepeat;

    Loop(Expression condition, Statement body, boolean isRepeat) {
      super(body.height, condition);
      this.condition = condition;
      this.body = body;
      this.isRepeat = isRepeat;
    }

    @Override
    Exit run(LuaFrame frame) {
      for (boolean again = isRepeat || condition.test(frame);
          again;
          again = condition.test(frame) != isRepeat) {
        frame.lua.step(steps);
        Exit exit = body.run(frame);
        if (exit != Exit.NORMAL) {
          return exit == Exit.BREAK ? Exit.NORMAL : exit;
        }
      }
      return Exit.NORMAL;
    }
  }

  static final class NumericFor extends Statement {
    private final int slot;

    /** The first value, the limit and the step. */
    private final Expression[] range;

    private final Statement body;
    private final int line;

    NumericFor(int slot, Expression[] range, Statement body, int line) {
      super(body.height, range);
      this.slot = slot;
      this.range = range;
      this.body = body;
      this.line = line;
    }

    @Override
    Exit run(LuaFrame frame) {
      Double first = frame.lua.toNumber(range[0].value(frame));
      Double last = frame.lua.toNumber(range[1].value(frame));
      Double increment = frame.lua.toNumber(range[2].value(frame));
      frame.line = line;
      if (first == null || last == null || increment == null) {
        String wrong = first == null ? "initial value" : last == null ? "limit" : "step";
        throw frame.lua.error("'for' " + wrong + " must be a number", 0);
      }
      double step = increment;
      double limit = last;
      // Lua starts one step early, which shows in how fractions are rounded.
      for (double i = first - step + step; step > 0 ? i <= limit : limit <= i; i += step) {
        frame.lua.step(2);
        frame.slots[slot] = i;
        Exit exit = body.run(frame);
        if (exit != Exit.NORMAL) {
          return exit == Exit.BREAK ? Exit.NORMAL : exit;
        }
      }
      return Exit.NORMAL;
    }
  }

  static final class GenericFor extends Statement {
    private static final VariableName GENERATOR = new VariableName("local", "(for generator)");

    private final int slot;
    private final int count;
    private final Expression[] sources;
    private final Statement body;
    private final int line;

    GenericFor(int slot, int count, Expression[] sources, Statement body, int line) {
      super(body.height + 1, sources);
      this.slot = slot;
      this.count = count;
      this.sources = sources;
      this.body = body;
      this.line = line;
    }

    @Override
    Exit run(LuaFrame frame) {
      @Nullable Object[] loop = Arrays.copyOf(Expression.values(frame, sources, 0, null), 3);
      frame.lua.hold(loop);
      Exit exit;
      if (loop[0] == LuaIterators.NEXT && loop[1] instanceof LuaTable table && loop[2] == null) {
        exit = pairs(frame, table);
      } else if (loop[0] == LuaIterators.NEXT_INDEX
          && loop[1] instanceof LuaTable table
          && loop[2] instanceof Double start) {
        exit = indexes(frame, table, start.intValue());
      } else {
        exit = calls(frame, loop);
      }
      frame.lua.release();
      return exit == Exit.BREAK ? Exit.NORMAL : exit;
    }

    private Exit pairs(LuaFrame frame, LuaTable table) {
      Exit exit = Exit.NORMAL;
      for (int at = 0; exit == Exit.NORMAL && (at = table.next(at)) > 0; ) {
        exit = round(frame, table.keyAt(at), table.valueAt(at));
      }
      return exit;
    }

    private Exit indexes(LuaFrame frame, LuaTable table, int start) {
      Exit exit = Exit.NORMAL;
      Object value;
      for (int i = start + 1; exit == Exit.NORMAL && (value = table.get(i)) != null; i++) {
        exit = round(frame, (double) i, value);
      }
      return exit;
    }

    private Exit round(LuaFrame frame, Object key, @Nullable Object value) {
      frame.lua.step(1 + count);
      frame.slots[slot] = key;
      for (int i = 1; i < count; i++) {
        frame.slots[slot + i] = i == 1 ? value : null;
      }
      return body.run(frame);
    }

    private Exit calls(LuaFrame frame, @Nullable Object[] loop) {
      VariableName name = loop[0] instanceof LuaFunction ? GENERATOR : null;
      Exit exit = Exit.NORMAL;
      while (exit == Exit.NORMAL) {
        frame.line = line;
        frame.lua.step(4);
        Object result = frame.lua.invoke(loop[0], LuaValues.several(loop[1], loop[2]), name);
        loop[2] = LuaValues.first(result);
        if (loop[2] == null) {
          break;
        }
        declare(frame, slot, count, LuaValues.all(result));
        exit = body.run(frame);
      }
      return exit;
    }
  }
}
