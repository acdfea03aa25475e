package dev.memdi.document;

import java.util.List;

/** The condition in {@code [?(…)]}. */
interface PathFilter {
  int STEPS_PER_CONDITION = 32;
  int MAX_COPIED_BYTES = 1024;

  boolean accepts(JsonValue current, JsonValue root);

  /** A literal or a path. */
  interface Operand {
    List<JsonValue> find(JsonValue current, JsonValue root);
  }

  /** An operator comes before those that are its prefix, as the parser tries them in order. */
  enum Operator {
    EQUAL("=="),
    UNEQUAL("!="),
    AT_MOST("<="),
    AT_LEAST(">="),
    LESS("<"),
    GREATER(">");

    final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }

    private boolean holds(JsonValue left, JsonValue right) {
      return switch (this) {
        case EQUAL -> left.isEqualTo(right, false);
        case UNEQUAL -> !left.isEqualTo(right, false);
        case AT_MOST -> precedes(left, right) || left.isEqualTo(right, false);
        case AT_LEAST -> precedes(right, left) || left.isEqualTo(right, false);
        case LESS -> precedes(left, right);
        case GREATER -> precedes(right, left);
      };
    }

    private static boolean precedes(JsonValue a, JsonValue b) {
      return (a.kind() == JsonKind.STRING && b.kind() == JsonKind.STRING)
          ? a.string().compareTo(b.string()) < 0
          : a.kind().isNumeric() && b.kind().isNumeric() && JsonNumbers.compare(a, b) < 0;
    }
  }

  /** Evaluates a path from the root, once for all values that the filter tests. */
  static Operand atRoot(Operand path) {
    return (current, root) -> {
      List<JsonValue> found = root.operands().get(path);
      if (found == null) {
        root.budget().hold(DocumentBudget.ITEM_BYTES);
        found = path.find(root, root);
        root.budget().hold((long) DocumentBudget.ITEM_BYTES * Math.max(0, found.size() - 2));
        found = found.size() > 2 ? found : found.stream().map(PathFilter::copyIfShort).toList();
        root.operands().put(path, found);
      }
      return found;
    };
  }

  /** Without a copy, each comparison would load the pieces of both operands in turn. */
  private static JsonValue copyIfShort(JsonValue value) {
    return value.length() > MAX_COPIED_BYTES ? value : JsonValue.of(value.text(), value.budget());
  }

  /** Holds if any two values of the operands do. An operand without a value is unequal to all. */
  static PathFilter comparingAny(Operand left, Operator operator, Operand right) {
    return (current, root) -> {
      List<JsonValue> all = left.find(current, root);
      List<JsonValue> others = right.find(current, root);
      for (JsonValue a : all) {
        for (JsonValue b : others) {
          if (operator.holds(a, b)) {
            return true;
          }
          root.budget().work(all.size() + others.size() > 2 ? STEPS_PER_CONDITION : 0);
        }
      }
      return operator == Operator.UNEQUAL && (all.isEmpty() || others.isEmpty());
    };
  }

  /** As memdi 0.4 does: an operand without a single value is unequal to everything. */
  static PathFilter comparing(Operand left, Operator operator, Operand right) {
    return (current, root) -> {
      List<JsonValue> a = left.find(current, root);
      List<JsonValue> b = right.find(current, root);
      return (a.size() == 1 && b.size() == 1)
          ? operator.holds(a.getFirst(), b.getFirst())
          : operator == Operator.UNEQUAL;
    };
  }

  /** Joins conditions by "and" or by "or". A list keeps a long chain off the stack. */
  static PathFilter joining(List<PathFilter> conditions, boolean needsAll) {
    return (current, root) -> {
      for (PathFilter condition : conditions) {
        root.budget().work(STEPS_PER_CONDITION);
        if (condition.accepts(current, root) != needsAll) {
          return !needsAll;
        }
      }
      return needsAll;
    };
  }
}
