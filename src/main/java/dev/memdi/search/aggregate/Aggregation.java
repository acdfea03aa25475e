package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchException;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code FT.AGGREGATE}. Its result depends only on the hits and their order, and not on
 * their division into pages. Errors are {@link SearchException}s.
 */
public final class Aggregation {
  private final DocumentRows documents;
  private final Map<Bytes, Bytes> parameters;
  private final AggregateBudget budget;
  private final boolean streams;
  private final List<RowStage> stages = new ArrayList<>();
  private final List<List<ReplyValue>> results = new ArrayList<>();
  private Columns columns;
  private boolean isGrouped;
  private boolean isPaged;
  private boolean hasStopped;
  private long hitsRead;
  private long total;
  private long[] limited; // the rows that have reached each step, if it is a LIMIT
  private int pageSize = Integer.MAX_VALUE;
  private @Nullable Key lastOfPage;

  /**
   * The result of an aggregation.
   *
   * @param total the matches or the last groups, less those that a filter removed
   * @param rows each with names and values in turn
   */
  public record Rows(long total, List<List<ReplyValue>> rows) {}

  /**
   * Where a later run continues.
   *
   * @param after the key of the last match that was read
   * @param limited the rows that have reached each step, if it is a {@code LIMIT}
   */
  public record Bookmark(Key after, List<Long> limited) {}

  public Aggregation(
      AggregatePlan plan,
      IndexDefinition index,
      ParsedQuery query,
      IndexRequest.QueryText text,
      AggregateBudget budget,
      RandomGenerator random) {
    this.parameters = text.parameters();
    boolean ranksAll = plan.addsScores() && text.scoring() == IndexRequest.Scoring.BM25STD_NORM;
    this.streams = plan.streams() && query.knn() == null && !ranksAll;
    this.limited = new long[plan.steps().size()];
    this.budget = budget;
    documents = new DocumentRows(index, query, plan, text.returnsArrays());
    columns = documents.columns();
    ToIntFunction<Bytes> input = name -> column(name, false);
    boolean isFiltered = false;
    for (int at = 0; at < plan.steps().size(); at++) {
      switch (plan.steps().get(at)) {
        case AggregatePlan.Load load ->
            load.fields().forEach(field -> documents.load(field.source(), field.name()));
        case AggregatePlan.Apply apply -> stages.add(apply(apply));
        case AggregatePlan.Filter filter -> {
          stages.add(filter(compile(filter.expression())));
          isFiltered = true;
        }
        case AggregatePlan.Limit limit -> stages.add(limit(limit, at, isFiltered));
        case AggregatePlan.SortBy sort ->
            stages.add(new SortStage(sort.keys(), input, plan.sortedRows(at, sort.max()), budget));
        case AggregatePlan.GroupBy groupBy -> {
          GroupStage group = new GroupStage(groupBy, input, budget, random);
          stages.add(group);
          columns = group.output();
          isGrouped = true;
        }
      }
    }
  }

  /** What the shards must return of each hit. */
  public IndexRequest.Content content() {
    return documents.content();
  }

  /**
   * Ends this run after one page, if its steps allow a later run to continue. Returns whether they
   * do. The first hit must be the one after the bookmark.
   */
  public boolean endsAfter(int rows, Optional<Bookmark> from) {
    pageSize = rows;
    from.ifPresent(it -> limited = it.limited().stream().mapToLong(Long::longValue).toArray());
    isPaged = streams;
    return streams;
  }

  /** Empty unless the run has ended at a full page. */
  public Optional<Bookmark> bookmark() {
    return Optional.ofNullable(lastOfPage)
        .map(key -> new Bookmark(key, Arrays.stream(limited).boxed().toList()));
  }

  /** Takes the next hits, and returns whether it needs more. */
  public boolean add(List<Hit> hits) {
    for (Hit hit : hits) {
      hitsRead++;
      boolean needsMore = passWhole(documents.row(hit), 0);
      if (needsMore && isPaged && (results.size() >= pageSize || budget.isTight())) {
        lastOfPage = hit.key();
      }
      if (!needsMore || lastOfPage != null) {
        hasStopped = true;
        return false;
      }
    }
    return true;
  }

  /** {@code matches} is the count of the shards, for a run that has not read all hits. */
  public Rows finish(long matches) {
    total += hasStopped ? Math.max(matches, hitsRead) : hitsRead;
    for (int at = 0; at < stages.size(); at++) {
      int next = at + 1;
      if (stages.get(at) instanceof GroupStage group) {
        total = group.size();
      }
      if (stages.get(at) instanceof RowStage.Buffering stage) {
        stage.finish(row -> passWhole(row, next));
      }
    }
    return new Rows(total, results);
  }

  /** Passes a row through the remaining steps, and then frees what they have computed for it. */
  private boolean passWhole(Datum[] row, int stage) {
    boolean needsMore = pass(row, stage);
    budget.endRow();
    return needsMore;
  }

  private boolean pass(Datum[] row, int stage) {
    budget.checkTime();
    if (stage < stages.size()) {
      return stages.get(stage).add(row, passed -> pass(passed, stage + 1));
    }
    budget.claim(AggregateBudget.bytes(row));
    List<ReplyValue> fields = new ArrayList<>();
    columns
        .named()
        .forEach((name, column) -> {
          if (row[column] != Datum.None.MISSING) {
            budget.claim(name.length());
            fields.add(ReplyValue.bulk(name));
            fields.add(row[isGrouped ? column : documents.shownAs(column)].reply());
          }
        });
    if (!isGrouped) {
      documents.otherFields(row).forEach(datum -> fields.add(datum.reply()));
    }
    results.add(fields);
    return true;
  }

  private RowStage apply(AggregatePlan.Apply step) {
    Function<Datum[], Datum> expression = compile(step.expression());
    int column = columns.define(step.name());
    return (row, next) -> {
      row[column] = expression.apply(row);
      return next.test(row);
    };
  }

  private RowStage filter(Function<Datum[], Datum> condition) {
    return (row, next) -> {
      if (condition.apply(row).isTrue()) {
        return next.test(row);
      }
      total--;
      return true;
    };
  }

  private RowStage limit(AggregatePlan.Limit limit, int step, boolean followsFilter) {
    return (row, next) -> {
      if (limit.count() == 0) {
        return followsFilter; // only the total is wanted, which a filter may still lower
      }
      long seen = ++limited[step];
      return seen <= limit.offset() || (next.test(row) && seen < limit.offset() + limit.count());
    };
  }

  private Function<Datum[], Datum> compile(Bytes expression) {
    return new RowExpression(expression, parameters, name -> column(name, true), budget).compile();
  }

  private int column(Bytes name, boolean forExpression) {
    if (!isGrouped && !columns.named().containsKey(name)) {
      documents.loadImplicitly(name, forExpression);
    }
    Integer column = columns.named().get(name);
    if (column == null) {
      throw new SearchException(
          "Property `%s` not loaded nor in %s"
              .formatted(
                  SearchException.show(name), forExpression || isGrouped ? "pipeline" : "schema"));
    }
    return column;
  }
}
