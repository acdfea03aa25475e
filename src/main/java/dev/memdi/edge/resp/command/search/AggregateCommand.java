package dev.memdi.edge.resp.command.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.routing.search.AggregateCursor;
import dev.memdi.routing.search.AggregateCursor.Stored;
import dev.memdi.routing.search.AggregateCursor.Unread;
import dev.memdi.routing.search.AggregateCursors;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.aggregate.AggregateBudget;
import dev.memdi.search.aggregate.AggregatePlan;
import dev.memdi.search.aggregate.Aggregation;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.QueryOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * {@code FT.AGGREGATE}: streams the matches of all shards through an {@link Aggregation}. Each page
 * of a cursor is a run of its own, unless a step needs all matches.
 */
final class AggregateCommand {
  /** The rest of a command's memory is for a page of matches, both encoded and decoded. */
  private static final int PART_OF_MEMORY = 3;

  private final Call call;
  private final Bytes index;
  private final List<Bytes> arguments;
  private final IndexRequest.QueryText query;
  private final AggregatePlan plan;
  private final IndexReads reads;
  private final AggregateBudget budget;
  private final Executor worker;
  private final int version;
  private final String owner;

  /** {@code arguments} start with the query. */
  AggregateCommand(Call call, Bytes index, List<Bytes> arguments) {
    SearchArguments in = new SearchArguments(arguments);
    QueryOptions options = new QueryOptions(in, SearchConfig.defaultDialect(call));
    this.call = call;
    this.index = index;
    plan = AggregatePlan.parse(in, options::accept);
    query = options.query();
    // The default may change while a cursor is open, or differ at the next node.
    List<Bytes> dialect = List.of(Bytes.utf8("DIALECT"), Bytes.utf8("" + query.dialect()));
    boolean endsWithIt =
        arguments.size() > 2
            && arguments.subList(arguments.size() - 2, arguments.size()).equals(dialect);
    this.arguments =
        endsWithIt
            ? List.copyOf(arguments)
            : Stream.concat(arguments.stream(), dialect.stream()).toList();
    reads = SearchCommands.reads(call, options.timeout());
    budget = budget(call, reads);
    worker = call.backend().worker();
    version = call.client().version();
    owner = CursorCommands.owner(call);
  }

  static AggregateBudget budget(Call call, IndexReads reads) {
    call.backend().shared().aggregateCursors().expire();
    return new AggregateBudget(maxBytes(call), reads.claim()::add, reads::isLate);
  }

  static long maxBytes(Call call) {
    long configured = call.backend().live().limits().commandMemory();
    return call.backend().memory().account().commandLimit(configured) / PART_OF_MEMORY;
  }

  static CompletableFuture<ReplyValue> run(Call call) {
    var command =
        new AggregateCommand(call, call.argument(1), call.words().subList(2, call.size()));
    return command
        .reads
        .info(command.index)
        .thenComposeAsync(
            info -> command.start(StoredIndex.decode(info.definition())), command.worker);
  }

  private CompletableFuture<ReplyValue> start(StoredIndex stored) {
    Aggregation aggregation = prepare(stored);
    AggregatePlan.Paging paging = plan.paging().orElse(null);
    if (paging == null) {
      return scan(
          aggregation,
          Optional.empty(),
          Integer.MAX_VALUE,
          result -> rows(result.total(), result.rows(), version));
    }
    long id = 1 + Math.floorMod(call.seed(), AggregateCursors.MAX_ID);
    boolean isPaged = aggregation.endsAfter(paging.count(), Optional.empty());
    return scan(
        aggregation,
        Optional.empty(),
        isPaged ? paging.count() : Integer.MAX_VALUE,
        result -> {
          List<List<ReplyValue>> all = result.rows();
          int end = Math.min(paging.count(), all.size());
          Optional<AggregateCursor.Rest> rest =
              end < all.size()
                  ? Optional.of(new Stored(all.subList(end, all.size()), true))
                  : unread(aggregation);
          return page(
              id,
              rest.map(
                  it -> new AggregateCursor(owner, stored.identity(), paging, result.total(), it)),
              result.total(),
              all.subList(0, end));
        });
  }

  /** Reads the next page of a cursor that this node has taken. */
  CompletableFuture<ReplyValue> resume(
      StoredIndex stored, long id, AggregateCursor cursor, Aggregation.Bookmark from, int count) {
    Aggregation aggregation = prepare(stored);
    var _ = aggregation.endsAfter(count, Optional.of(from));
    return scan(
        aggregation,
        Optional.of(from.after()),
        count,
        result -> page(id, unread(aggregation).map(cursor::with), cursor.total(), result.rows()));
  }

  private Aggregation prepare(StoredIndex stored) {
    IndexDefinition definition = stored.definition();
    return new Aggregation(
        plan,
        definition,
        query.parse(definition),
        query,
        budget,
        new SplittableRandom(call.seed()));
  }

  private CompletableFuture<ReplyValue> scan(
      Aggregation aggregation,
      Optional<Key> after,
      int rows,
      Function<Aggregation.Rows, ReplyValue> reply) {
    var search =
        new IndexRequest.Search(
            query,
            new IndexRequest.Order.ByKey(after),
            Math.min(rows, plan.neededMatches()),
            aggregation.content(),
            Optional.empty());
    return reads
        .scan(index, search, aggregation::add)
        .thenApplyAsync(matches -> reply.apply(aggregation.finish(matches)), worker)
        .whenComplete((_, _) -> budget.releaseAll());
  }

  private Optional<AggregateCursor.Rest> unread(Aggregation aggregation) {
    return aggregation.bookmark().map(it -> new Unread(arguments, it));
  }

  /** Cursors may take half of the memory, so that idle ones never stop all other aggregations. */
  private ReplyValue page(
      long id, Optional<AggregateCursor> rest, long total, List<List<ReplyValue>> rows) {
    rest.ifPresent(
        cursor -> call.backend().shared().aggregateCursors().open(id, cursor, maxBytes(call) / 2));
    return ReplyValue.array(
        rows(total, rows, version), ReplyValue.integer(rest.isPresent() ? id : 0));
  }

  static ReplyValue rows(long total, List<List<ReplyValue>> rows, int version) {
    return SearchReplies.results(
        total, rows.stream().map(row -> row(row, version)).toList(), version);
  }

  private static ReplyValue row(List<ReplyValue> fields, int version) {
    if (version == 2) {
      return ReplyValue.array(fields);
    }
    Map<String, ReplyValue> parts = new LinkedHashMap<>();
    parts.put("extra_attributes", ReplyValue.map(fields));
    parts.put("values", ReplyValue.array());
    return SearchReplies.map(parts);
  }
}
