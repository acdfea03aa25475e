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
  Datum apply(Datum left, Supplier<Datum> right) {
    return switch (this) {
      case OR -> Datum.of(left.isTrue() || right.get().isTrue());
      case AND -> Datum.of(left.isTrue() && right.get().isTrue());
      case EQUAL -> Datum.of(areEqual(left, right.get()));
      case UNEQUAL -> Datum.of(!areEqual(left, right.get()));
      case AT_MOST -> Datum.of(difference(left, right.get()) <= 0);
      case AT_LEAST -> Datum.of(difference(left, right.get()) >= 0);
      case LESS -> Datum.of(difference(left, right.get()) < 0);
      case GREATER -> Datum.of(difference(left, right.get()) > 0);
      case PLUS -> Datum.of(number(left) + number(right.get()));
      case MINUS -> Datum.of(number(left) - number(right.get()));
      case TIMES -> Datum.of(number(left) * number(right.get()));
      case DIVIDE -> Datum.of(divide(number(left), number(right.get())));
      case MODULO -> Datum.of(number(left) % number(right.get()));
      case POWER -> Datum.of(power(number(left), number(right.get())));
    };
  }

  private static boolean areEqual(Datum left, Datum right) {
    return hasNumber(left, right)
        ? left.number() == right.number()
        : Datum.compare(left, right) == 0;
  }

  /** NaN if the operands have no order, so that each comparison is false. */
  private double difference(Datum left, Datum right) {
    if (left instanceof Datum.None || right instanceof Datum.None) {
      return Double.NaN;
    }
    if (!hasNumber(left, right)) {
      return Datum.compare(left, right);
    }
    return areEqual(left, right) ? 0 : number(left) - number(right);
  }

  private static boolean hasNumber(Datum left, Datum right) {
    return left instanceof Datum.Numeric || right instanceof Datum.Numeric;
  }

  private double number(Datum operand) {
    double number = operand.number();
    if (Double.isNaN(number) && !(operand instanceof Datum.Numeric)) {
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
