package dev.memdi.search.aggregate;

import dev.memdi.search.SearchException;
import java.util.function.Supplier;

/** The binary operators of expressions. A symbol is listed before its own prefix. */
enum InfixOperator {
  OR("||", 1),
  AND("&&", 2),
  EQUAL("==", 3),
  UNEQUAL("!=", 3),
  AT_MOST("<=", 3),
  AT_LEAST(">=", 3),
  LESS("<", 3),
  GREATER(">", 3),
  PLUS("+", 4),
  MINUS("-", 4),
  TIMES("*", 5),
  DIVIDE("/", 5),
  MODULO("%", 5),
  POWER("^", 6);

  final String symbol;
  final int precedence;

  InfixOperator(String symbol, int precedence) {
    this.symbol = symbol;
    this.precedence = precedence;
  }

  /** Evaluates the right operand only if the result depends on it. */
  Cell apply(Cell left, Supplier<Cell> right) {
    return switch (this) {
      case OR -> Cell.of(left.isTrue() || right.get().isTrue());
      case AND -> Cell.of(left.isTrue() && right.get().isTrue());
      case EQUAL -> Cell.of(areEqual(left, right.get()));
      case UNEQUAL -> Cell.of(!areEqual(left, right.get()));
      case AT_MOST -> Cell.of(difference(left, right.get()) <= 0);
      case AT_LEAST -> Cell.of(difference(left, right.get()) >= 0);
      case LESS -> Cell.of(difference(left, right.get()) < 0);
      case GREATER -> Cell.of(difference(left, right.get()) > 0);
      case PLUS -> Cell.of(number(left) + number(right.get()));
      case MINUS -> Cell.of(number(left) - number(right.get()));
      case TIMES -> Cell.of(number(left) * number(right.get()));
      case DIVIDE -> Cell.of(divide(number(left), number(right.get())));
      case MODULO -> Cell.of(number(left) % number(right.get()));
      case POWER -> Cell.of(power(number(left), number(right.get())));
    };
  }

  private static boolean areEqual(Cell left, Cell right) {
    return hasNumber(left, right)
        ? left.number() == right.number()
        : Cell.compare(left, right) == 0;
  }

  /** NaN if the operands have no order, so that each comparison is false. */
  private double difference(Cell left, Cell right) {
    if (left instanceof Cell.None || right instanceof Cell.None) {
      return Double.NaN;
    }
    if (!hasNumber(left, right)) {
      return Cell.compare(left, right);
    }
    return areEqual(left, right) ? 0 : number(left) - number(right);
  }

  private static boolean hasNumber(Cell left, Cell right) {
    return left instanceof Cell.Numeric || right instanceof Cell.Numeric;
  }

  private double number(Cell operand) {
    double number = operand.number();
    if (Double.isNaN(number) && !(operand instanceof Cell.Numeric)) {
      throw new SearchException("Could not convert an operand of `" + symbol + "` to a number");
    }
    return number;
  }

  private static double divide(double dividend, double divisor) {
    return divisor == 0 ? Double.NaN : dividend / divisor;
  }

  /** C gives 1 in these cases, and Java NaN. */
  private static double power(double base, double exponent) {
    return base == 1 || (base == -1 && Double.isInfinite(exponent))
        ? 1
        : StrictMath.pow(base, exponent);
  }
}
