package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** {@code SORTBY}: a stable sort that keeps only the first rows. */
final class SortStage implements RowStage.Buffering {
  private final List<AggregatePlan.SortKey> keys;
  private final int[] columns;
  private final long maxRows;
  private final AggregateBudget budget;
  private final TreeMap<Position, Datum[]> rows = new TreeMap<>(this::compare);
  private long arrivals;

  private record Position(List<Datum> row, long arrival) {}

  SortStage(
      List<AggregatePlan.SortKey> keys,
      ToIntFunction<Bytes> input,
      long maxRows,
      AggregateBudget budget) {
    this.keys = keys;
    this.columns = keys.stream().map(AggregatePlan.SortKey::property).mapToInt(input).toArray();
    this.maxRows = maxRows;
    this.budget = budget;
  }

  @Override
  public boolean add(Datum[] row, Predicate<Datum[]> next) {
    budget.claim(AggregateBudget.bytes(row));
    rows.put(new Position(Arrays.asList(row), arrivals++), row);
    if (rows.size() > maxRows) {
      budget.release(AggregateBudget.bytes(rows.pollLastEntry().getValue()));
    }
    return true;
  }

  @Override
  public void finish(Predicate<Datum[]> next) {
    while (!rows.isEmpty()) {
      Datum[] row = rows.pollFirstEntry().getValue();
      budget.release(AggregateBudget.bytes(row));
      if (!next.test(row)) {
        return;
      }
    }
  }

  /** What has no value is last in both directions. */
  static int compare(Datum a, Datum b, boolean descending) {
    boolean reverses = descending && !(a instanceof Datum.None || b instanceof Datum.None);
    return reverses ? Datum.compare(b, a) : Datum.compare(a, b);
  }

  private int compare(Position left, Position right) {
    for (int i = 0; i < columns.length; i++) {
      int order =
          compare(left.row.get(columns[i]), right.row.get(columns[i]), keys.get(i).descending());
      if (order != 0) {
        return order;
      }
    }
    return Long.compare(left.arrival, right.arrival);
  }
}
