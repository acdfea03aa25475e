package dev.memdi.search.aggregate;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.DoubleBinaryOperator;

/** The state of one {@code REDUCE} in one group. */
final class Reducer {
  static final int BYTES = 112;

  enum Kind {
    COUNT,
    COUNT_DISTINCT,
    SUM,
    AVG,
    MIN,
    MAX,
    TOLIST
  }

  private final Kind kind;
  private final Set<Datum> distinct = new TreeSet<>(Datum::compare);
  private long count;
  private double number;

  Reducer(Kind kind) {
    this.kind = kind;
  }

  void add(Datum value, AggregateBudget budget) {
    switch (kind) {
      case COUNT -> count++;
      case COUNT_DISTINCT -> addDistinct(value, budget);
      case TOLIST -> value.items().forEach(item -> addDistinct(item, budget));
      case SUM, AVG -> addNumber(value.number(), Double::sum);
      case MIN -> addNumber(value.number(), Math::min);
      case MAX -> addNumber(value.number(), Math::max);
    }
  }

  Datum result() {
    return switch (kind) {
      case COUNT -> Datum.of((double) count);
      case COUNT_DISTINCT -> Datum.of(distinct.size());
      case TOLIST -> new Datum.Items(List.copyOf(distinct));
      case SUM -> Datum.of(number);
      case AVG -> Datum.of(number / (double) count);
      case MIN -> Datum.of(count == 0 ? Double.POSITIVE_INFINITY : number);
      case MAX -> Datum.of(count == 0 ? Double.NEGATIVE_INFINITY : number);
    };
  }

  private void addDistinct(Datum value, AggregateBudget budget) {
    budget.checkTime();
    if (!(value instanceof Datum.None) && distinct.add(value)) {
      budget.claim(value.bytes());
    }
  }

  private void addNumber(double value, DoubleBinaryOperator combine) {
    if (!Double.isNaN(value)) {
      number = count++ == 0 ? value : combine.applyAsDouble(number, value);
    }
  }
}
