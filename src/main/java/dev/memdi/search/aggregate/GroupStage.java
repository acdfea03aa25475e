package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/** {@code GROUPBY} with its reducers. Groups are passed on in the order of their keys. */
final class GroupStage implements RowStage.Buffering {
  private final List<AggregatePlan.Reduce> reducers;
  private final int[] keyColumns;
  private final int[] reducedColumns;
  private final int[] orderColumns;
  private final RandomGenerator random;
  private final Columns output = new Columns();
  private final AggregateBudget budget;
  private final TreeMap<Datum[], List<Reducer>> groups =
      new TreeMap<>((a, b) -> Arrays.compare(a, b, Datum::compare));

  GroupStage(
      AggregatePlan.GroupBy step,
      ToIntFunction<Bytes> input,
      AggregateBudget budget,
      RandomGenerator random) {
    this.random = random;
    this.budget = budget;
    reducers = step.reducers();
    keyColumns = step.properties().stream().mapToInt(input).toArray();
    reducedColumns =
        reducers.stream().mapToInt(it -> it.property().map(input::applyAsInt).orElse(-1)).toArray();
    orderColumns =
        reducers.stream()
            .mapToInt(it -> it.by().map(by -> input.applyAsInt(by.property())).orElse(-1))
            .toArray();
    step.properties().forEach(output::define);
    reducers.forEach(it -> output.define(it.name()));
  }

  Columns output() {
    return output;
  }

  int size() {
    return groups.size();
  }

  @Override
  public boolean add(Datum[] row, Predicate<Datum[]> next) {
    addToGroups(row, new Datum[keyColumns.length], 0);
    return true;
  }

  /** A row with a list as its key belongs to the group of each item. */
  private void addToGroups(Datum[] row, Datum[] key, int position) {
    if (position < key.length) {
      List<Datum> items = row[keyColumns[position]].items();
      for (Datum item : items.isEmpty() ? List.<Datum>of(Datum.None.NULL) : items) {
        key[position] = item;
        addToGroups(row, key, position + 1);
      }
      return;
    }
    budget.checkTime();
    List<Reducer> group = groups.get(key);
    if (group == null) {
      budget.claim(bytes(key));
      group = reducers.stream().map(it -> Reducer.of(it, random)).toList();
      groups.put(key.clone(), group);
    }
    for (int i = 0; i < reducedColumns.length; i++) {
      group.get(i).add(value(row, reducedColumns[i]), value(row, orderColumns[i]), budget);
    }
  }

  private static Datum value(Datum[] row, int column) {
    return column < 0 ? Datum.None.NULL : row[column];
  }

  @Override
  public void finish(Predicate<Datum[]> next) {
    while (!groups.isEmpty()) {
      Map.Entry<Datum[], List<Reducer>> group = groups.pollFirstEntry();
      budget.release(bytes(group.getKey()));
      Datum[] row = output.newRow();
      System.arraycopy(group.getKey(), 0, row, 0, keyColumns.length);
      for (int i = 0; i < reducedColumns.length; i++) {
        row[keyColumns.length + i] = group.getValue().get(i).result();
      }
      if (!next.test(row)) {
        return;
      }
    }
  }

  private long bytes(Datum[] key) {
    return AggregateBudget.bytes(key) + (long) Reducer.BYTES * reducers.size();
  }
}
