package dev.memdi.search.aggregate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** The state of one {@code REDUCE} in one group. */
interface Reducer {
  int BYTES = 112;

  enum Kind {
    COUNT,
    COUNT_DISTINCT,
    COUNT_DISTINCTISH,
    SUM,
    AVG,
    MIN,
    MAX,
    STDDEV,
    QUANTILE,
    TOLIST,
    FIRST_VALUE,
    RANDOM_SAMPLE
  }

  /** {@code by} is the value by which {@code FIRST_VALUE} orders its rows. */
  void add(Datum value, Datum by, AggregateBudget budget);

  Datum result();

  static Reducer of(AggregatePlan.Reduce step, RandomGenerator random) {
    return switch (step.kind()) {
      case COUNT, SUM, AVG, MIN, MAX, STDDEV -> new Statistic(step.kind());
      case COUNT_DISTINCT, COUNT_DISTINCTISH -> new Distinct(false);
      case TOLIST -> new Distinct(true);
      case QUANTILE -> new Quantile(step.number());
      case FIRST_VALUE ->
          new First(step.by().filter(AggregatePlan.SortKey::descending).isPresent());
      case RANDOM_SAMPLE -> new Sample((int) step.number(), random);
    };
  }

  /** Except for {@code COUNT}, it ignores what is no number. */
  final class Statistic implements Reducer {
    private final Kind kind;
    private double count;
    private double sum;
    private double min = Double.POSITIVE_INFINITY;
    private double max = Double.NEGATIVE_INFINITY;
    private double mean;
    private double squares; // of the deviations, by Welford's method

    Statistic(Kind kind) {
      this.kind = kind;
    }

    @Override
    public void add(Datum value, Datum by, AggregateBudget budget) {
      double number = kind == Kind.COUNT ? 0 : value.number();
      if (!Double.isNaN(number)) {
        count++;
        sum += number;
        min = Math.min(min, number);
        max = Math.max(max, number);
        double deviation = number - mean;
        mean += deviation / count;
        squares += deviation * (number - mean);
      }
    }

    @Override
    public Datum result() {
      return Datum.of(
          switch (kind) {
            case SUM -> sum;
            case AVG -> sum / count;
            case MIN -> min;
            case MAX -> max;
            case STDDEV -> count < 2 ? 0 : Math.sqrt(squares / (count - 1));
            default -> count;
          });
    }
  }

  final class Distinct implements Reducer {
    private final boolean lists;
    private final Set<Datum> distinct = new TreeSet<>(Datum::compare);

    Distinct(boolean lists) {
      this.lists = lists;
    }

    @Override
    public void add(Datum value, Datum by, AggregateBudget budget) {
      for (Datum item : lists ? value.items() : List.of(value)) {
        budget.checkTime();
        if (!(item instanceof Datum.None) && distinct.add(item)) {
          budget.claim(item.bytes());
        }
      }
    }

    @Override
    public Datum result() {
      return lists ? new Datum.Items(List.copyOf(distinct)) : Datum.of(distinct.size());
    }
  }

  /** Exact: the smallest number that this share of all does not exceed. */
  final class Quantile implements Reducer {
    private final double share;
    private double[] numbers = {};
    private int count;

    Quantile(double share) {
      this.share = share;
    }

    @Override
    public void add(Datum value, Datum by, AggregateBudget budget) {
      double number = value.number();
      if (!Double.isNaN(number)) {
        if (count == numbers.length) {
          int more = 2 + count / 2;
          budget.claim((long) Double.BYTES * more);
          numbers = Arrays.copyOf(numbers, count + more);
        }
        numbers[count++] = number;
      }
    }

    @Override
    public Datum result() {
      Arrays.sort(numbers, 0, count);
      return Datum.of(
          count == 0 ? Double.NaN : numbers[Math.max(0, (int) Math.ceil(share * count) - 1)]);
    }
  }

  /** Rows without a value to order by are last in both directions. */
  final class First implements Reducer {
    private final boolean descending;
    private Datum first = Datum.None.MISSING;
    private Datum firstBy = Datum.None.MISSING;

    First(boolean descending) {
      this.descending = descending;
    }

    @Override
    public void add(Datum value, Datum by, AggregateBudget budget) {
      if (first == Datum.None.MISSING || SortStage.compare(by, firstBy, descending) < 0) {
        budget.claim(value.bytes() + by.bytes() - first.bytes() - firstBy.bytes());
        first = value instanceof Datum.None ? Datum.None.NULL : value;
        firstBy = by;
      }
    }

    @Override
    public Datum result() {
      return first;
    }
  }

  /** Reservoir sampling. */
  final class Sample implements Reducer {
    private final int size;
    private final RandomGenerator random;
    private final List<Datum> chosen = new ArrayList<>();
    private long seen;

    Sample(int size, RandomGenerator random) {
      this.size = size;
      this.random = random;
    }

    @Override
    public void add(Datum value, Datum by, AggregateBudget budget) {
      for (Datum item : value.items()) {
        budget.checkTime();
        long place = random.nextLong(++seen);
        if (chosen.size() < size) {
          budget.claim(item.bytes());
          chosen.add(item);
        } else if (place < size) {
          budget.claim(item.bytes() - chosen.set((int) place, item).bytes());
        }
      }
    }

    @Override
    public Datum result() {
      return new Datum.Items(chosen);
    }
  }
}
