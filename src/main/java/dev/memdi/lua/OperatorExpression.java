package dev.memdi.lua;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An expression with an operator. */
abstract class OperatorExpression extends Expression {
  final Expression left;
  final Expression right;
  final int line;

  OperatorExpression(Expression left, Expression right, int line) {
    super(left, right);
    this.left = left;
    this.right = right;
    this.line = line;
  }

  /** Lua reads a local operand last, so it sees what a call in the other operand assigned. */
  final @Nullable Object latest(LuaFrame frame, @Nullable Object leftValue) {
    return right.height > 1 && left instanceof Local local ? local.evaluate(frame) : leftValue;
  }

  /** {@code + - * / % ^}, and {@code ~} for the unary minus, whose right operand is not used. */
  static final class Arithmetic extends OperatorExpression {
    private final char operator;

    Arithmetic(char operator, Expression left, Expression right, int line) {
      super(left, right, line);
      this.operator = operator;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      Object a = left.value(frame);
      Object b = right.valueAfter(frame, a);
      a = latest(frame, a);
      if (a instanceof Double x && b instanceof Double y) {
        return apply(frame.lua, x, y);
      }
      return convert(frame, a, operator == '~' ? a : b);
    }

    private double apply(LuaState lua, double a, double b) {
      return switch (operator) {
        case '+' -> a + b;
        case '-' -> a - b;
        case '*' -> a * b;
        case '/' -> a / b;
        case '%' -> a - Math.floor(a / b) * b;
        case '~' -> -a;
        default -> {
          lua.step(8);
          yield LuaNumbers.power(a, b);
        }
      };
    }

    private @Nullable Object convert(LuaFrame frame, @Nullable Object a, @Nullable Object b) {
      LuaState lua = frame.lua;
      frame.line = line;
      Double x = lua.toNumber(a);
      Double y = lua.toNumber(b);
      if (x != null && y != null) {
        return apply(lua, x, y);
      }
      String event =
          switch (operator) {
            case '+' -> "__add";
            case '-' -> "__sub";
            case '*' -> "__mul";
            case '/' -> "__div";
            case '%' -> "__mod";
            case '~' -> "__unm";
            default -> "__pow";
          };
      Object handler = LuaOperators.either(lua, a, b, event);
      if (handler == null) {
        throw LuaOperators.typeError(
            lua, "perform arithmetic on", x == null ? a : b, (x == null ? left : right).name());
      }
      return LuaOperators.call(lua, handler, a, b);
    }
  }

  static final class Comparison extends OperatorExpression {
    enum Relation {
      EQUAL,
      UNEQUAL,
      LESS,
      AT_MOST,
      GREATER,
      AT_LEAST
    }

    private final Relation relation;

    Comparison(Relation relation, Expression left, Expression right, int line) {
      super(left, right, line);
      this.relation = relation;
    }

    @Override
    Object evaluate(LuaFrame frame) {
      return test(frame);
    }

    @Override
    boolean test(LuaFrame frame) {
      Object a = left.value(frame);
      Object b = right.valueAfter(frame, a);
      a = latest(frame, a);
      frame.line = line;
      return switch (relation) {
        case EQUAL -> LuaOperators.equal(frame.lua, a, b);
        case UNEQUAL -> !LuaOperators.equal(frame.lua, a, b);
        case LESS -> LuaOperators.less(frame.lua, a, b, false);
        case AT_MOST -> LuaOperators.less(frame.lua, a, b, true);
        case GREATER -> LuaOperators.less(frame.lua, b, a, false);
        case AT_LEAST -> LuaOperators.less(frame.lua, b, a, true);
      };
    }
  }

  /** {@code and} and {@code or}. */
  static final class Logical extends OperatorExpression {
    private final boolean isOr;

    Logical(boolean isOr, Expression left, Expression right, int line) {
      super(left, right, line);
      this.isOr = isOr;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      Object a = left.value(frame);
      return LuaValues.isTrue(a) == isOr ? a : right.value(frame);
    }

    @Override
    boolean test(LuaFrame frame) {
      return left.test(frame) == isOr ? isOr : right.test(frame);
    }
  }

  static final class Not extends Expression {
    private final Expression operand;

    Not(Expression operand) {
      super(operand);
      this.operand = operand;
    }

    @Override
    Object evaluate(LuaFrame frame) {
      return !operand.test(frame);
    }

    @Override
    boolean test(LuaFrame frame) {
      return !operand.test(frame);
    }
  }

  static final class Length extends Expression {
    private final Expression operand;
    private final int line;

    Length(Expression operand, int line) {
      super(operand);
      this.operand = operand;
      this.line = line;
    }

    @Override
    Object evaluate(LuaFrame frame) {
      Object value = operand.value(frame);
      if (value instanceof LuaTable table) {
        return (double) table.length();
      }
      if (value instanceof String text) {
        return (double) text.length();
      }
      frame.line = line;
      throw LuaOperators.typeError(frame.lua, "get length of", value, operand.name());
    }
  }

  /** A whole chain of {@code ..}, so that each byte is copied once. */
  static final class Concatenation extends Expression {
    final Expression[] parts;
    private final int line;

    Concatenation(Expression[] parts, int line) {
      super(2, parts);
      this.parts = parts;
      this.line = line;
    }

    @Override
    @Nullable Object evaluate(LuaFrame frame) {
      LuaState lua = frame.lua;
      @Nullable Object[] values = new Object[parts.length];
      lua.hold(values);
      for (int i = 0; i < parts.length; i++) {
        values[i] = parts[i].value(frame);
      }
      frame.line = line;
      for (int last = parts.length - 1; last > 0; ) {
        int first = last + 1;
        while (first > 0 && isText(values[first - 1])) {
          first--;
        }
        if (first < last) {
          values[first] = concatenate(lua, values, first, last);
          last = first;
        } else {
          values[last - 1] = callMetamethod(lua, values, last - 1);
          last--;
        }
      }
      lua.release();
      return values[0];
    }

    private static boolean isText(@Nullable Object value) {
      return value instanceof String || value instanceof Double;
    }

    private static String concatenate(
        LuaState lua, @Nullable Object[] values, int first, int last) {
      String[] texts = new String[last - first + 1];
      long length = 0;
      for (int i = 0; i < texts.length; i++) {
        texts[i] = Objects.requireNonNull(lua.toText(values[first + i]));
        length += texts[i].length();
      }
      lua.allocateString(length);
      lua.step(texts.length);
      return texts.length == 2 ? texts[0].concat(texts[1]) : String.join("", texts);
    }

    private @Nullable Object callMetamethod(LuaState lua, @Nullable Object[] values, int at) {
      Object handler = LuaOperators.either(lua, values[at], values[at + 1], "__concat");
      if (handler == null) {
        int wrong = isText(values[at]) ? at + 1 : at;
        throw LuaOperators.typeError(lua, "concatenate", values[wrong], parts[wrong].name());
      }
      return LuaOperators.call(lua, handler, values[at], values[at + 1]);
    }
  }
}
