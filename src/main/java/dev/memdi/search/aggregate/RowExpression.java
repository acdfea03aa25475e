package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Compiles the expression of an {@code APPLY} or {@code FILTER} to a function of a row. */
final class RowExpression {
  // These bound the recursion of parsing and of evaluation.
  private static final int MAX_DEPTH = 64;
  private static final int MAX_OPERANDS = 512;

  private static final Pattern NUMBER =
      Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");
  private static final Pattern NAME = Pattern.compile("[\\w\\x80-\\xff]++");

  private final String text; // one character for each byte
  private final Map<Bytes, Bytes> parameters;
  private final ToIntFunction<Bytes> columns;
  private final AggregateBudget budget;
  private int at;
  private int operands;

  RowExpression(
      Bytes text,
      Map<Bytes, Bytes> parameters,
      ToIntFunction<Bytes> columns,
      AggregateBudget budget) {
    this.budget = budget;
    this.text = new String(text.array(), StandardCharsets.ISO_8859_1);
    this.parameters = parameters;
    this.columns = columns;
  }

  Function<Datum[], Datum> compile() {
    Function<Datum[], Datum> whole = expression(0, 0);
    if (at < text.length()) {
      throw error("expected an operator");
    }
    return whole;
  }

  private Function<Datum[], Datum> expression(int minPrecedence, int depth) {
    Function<Datum[], Datum> result = operand(depth);
    while (true) {
      InfixOperator operator = operator(minPrecedence);
      if (operator == null) {
        return result;
      }
      int next = operator.precedence + (operator == InfixOperator.POWER ? 0 : 1);
      Function<Datum[], Datum> left = result;
      Function<Datum[], Datum> right = expression(next, depth + 1);
      result = row -> operator.apply(left.apply(row), () -> right.apply(row));
    }
  }

  private @Nullable InfixOperator operator(int minPrecedence) {
    for (InfixOperator operator : InfixOperator.values()) {
      if (operator.precedence >= minPrecedence && accept(operator.symbol)) {
        return operator;
      }
    }
    return null;
  }

  private Function<Datum[], Datum> operand(int depth) {
    if (depth > MAX_DEPTH || ++operands > MAX_OPERANDS) {
      throw error("at most " + MAX_DEPTH + " levels and " + MAX_OPERANDS + " operands are allowed");
    }
    if (accept("(")) {
      Function<Datum[], Datum> inner = expression(0, depth + 1);
      expect(")");
      return inner;
    }
    if (accept("!")) {
      return operand(depth + 1).andThen(datum -> Datum.of(!datum.isTrue()));
    }
    if (accept("-") || accept("+")) {
      InfixOperator sign = text.charAt(at - 1) == '-' ? InfixOperator.MINUS : InfixOperator.PLUS;
      return operand(depth + 1).andThen(datum -> sign.apply(Datum.of(0), () -> datum));
    }
    if (accept("@")) {
      return property(name());
    }
    if (accept("$")) {
      Bytes name = name();
      Bytes value = parameters.get(name);
      if (value == null) {
        throw new SearchException("No such parameter `" + SearchException.show(name) + "`");
      }
      return constant(new Datum.Text(value));
    }
    if (accept("'") || accept("\"")) {
      return constant(new Datum.Text(quoted(text.charAt(at - 1))));
    }
    String number = match(NUMBER);
    return number.isEmpty() ? word(depth) : constant(Datum.of(Double.parseDouble(number)));
  }

  private Function<Datum[], Datum> word(int depth) {
    int start = at;
    String word = match(NAME);
    if (word.equalsIgnoreCase("inf")) {
      return constant(Datum.of(Double.POSITIVE_INFINITY));
    }
    if (word.equalsIgnoreCase("null")) {
      return constant(Datum.None.NULL);
    }
    if (!accept("(")) {
      at = start;
      throw error("expected a number, a quoted string or a @property");
    }
    if (!word.equalsIgnoreCase("exists")) {
      return call(word.toLowerCase(Locale.ROOT), depth);
    }
    if (!accept("@")) {
      throw SearchException.unsupported("The function exists without a @property");
    }
    int column = columns.applyAsInt(name());
    expect(")");
    return row -> Datum.of(!(row[column] instanceof Datum.None));
  }

  private Function<Datum[], Datum> call(String name, int depth) {
    if (name.equals("case")) { // it evaluates only the chosen branch
      List<Function<Datum[], Datum>> parts = arguments(name, 3, 3, depth);
      return row -> parts.get(parts.getFirst().apply(row).isTrue() ? 1 : 2).apply(row);
    }
    RowFunction function = RowFunction.named(name, budget);
    List<Function<Datum[], Datum>> arguments =
        arguments(name, function.minArguments(), function.maxArguments(), depth);
    return row -> {
      budget.checkTime();
      return function.body().apply(arguments.stream().map(it -> it.apply(row)).toList());
    };
  }

  private List<Function<Datum[], Datum>> arguments(String function, int min, int max, int depth) {
    List<Function<Datum[], Datum>> all = new ArrayList<>();
    do {
      all.add(expression(0, depth + 1));
    } while (accept(","));
    if (all.size() < min || all.size() > max) {
      throw error(
          "%s takes %s arguments".formatted(function, min == max ? min : min + " to " + max));
    }
    expect(")");
    return all;
  }

  private Function<Datum[], Datum> property(Bytes name) {
    int column = columns.applyAsInt(name);
    return row -> {
      if (row[column] == Datum.None.MISSING) {
        throw new SearchException(
            "Could not find the value of `%1$s` in a document: put FILTER exists(@%1$s) first"
                .formatted(SearchException.show(name)));
      }
      return row[column];
    };
  }

  private static Function<Datum[], Datum> constant(Datum value) {
    return _ -> value;
  }

  private Bytes quoted(char quote) {
    StringBuilder content = new StringBuilder();
    while (at < text.length() && text.charAt(at) != quote) {
      if (text.charAt(at) == '\\'
          && at + 1 < text.length()
          && !Character.isLetterOrDigit(text.charAt(at + 1))) {
        at++;
      }
      content.append(text.charAt(at++));
    }
    expect(String.valueOf(quote));
    return bytes(content.toString());
  }

  private Bytes name() {
    String name = match(NAME);
    if (name.isEmpty()) {
      throw error("expected a name");
    }
    return bytes(name);
  }

  private String match(Pattern pattern) {
    Matcher matcher = pattern.matcher(text).region(at, text.length());
    String found = matcher.lookingAt() ? matcher.group() : "";
    at += found.length();
    return found;
  }

  private boolean accept(String symbol) {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    boolean found = text.startsWith(symbol, at);
    at += found ? symbol.length() : 0;
    return found;
  }

  private void expect(String symbol) {
    if (!accept(symbol)) {
      throw error("expected " + symbol);
    }
  }

  private SearchException error(String reason) {
    return new SearchException("Syntax error at offset " + at + " of an expression: " + reason);
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
