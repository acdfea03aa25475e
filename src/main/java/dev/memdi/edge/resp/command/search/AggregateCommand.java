package dev.memdi.edge.resp.command.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.aggregate.AggregateBudget;
import dev.memdi.search.aggregate.AggregatePlan;
import dev.memdi.search.aggregate.Aggregation;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.QueryOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** {@code FT.AGGREGATE}: streams the matches of all shards through an {@link Aggregation}. */
final class AggregateCommand {
  /** The rest of a command's memory is for a page of matches, both encoded and decoded. */
  private static final int PART_OF_MEMORY = 3;

  private final Bytes index;
  private final IndexRequest.QueryText query;
  private final AggregatePlan plan;
  private final IndexReads reads;
  private final AggregateBudget budget;
  private final Executor worker;
  private final int version;

  private AggregateCommand(Call call) {
    SearchArguments in = new SearchArguments(call.words().subList(2, call.size()));
    QueryOptions options = new QueryOptions(in);
    RespBackend backend = call.backend();
    index = call.argument(1);
    plan = AggregatePlan.parse(in, options::accept);
    query = options.query();
    reads = SearchCommands.reads(call, options.timeout());
    long maxBytes = backend.live().limits().commandMemory() / PART_OF_MEMORY;
    budget = new AggregateBudget(maxBytes, backend.memory().aggregations(), reads::isLate);
    worker = backend.worker();
    version = call.client().version();
  }

  static CompletableFuture<ReplyValue> run(Call call) {
    return new AggregateCommand(call).start();
  }

  private CompletableFuture<ReplyValue> start() {
    return reads
        .info(index)
        .thenComposeAsync(this::aggregate, worker)
        .whenComplete((_, _) -> budget.releaseAll());
  }

  private CompletableFuture<ReplyValue> aggregate(IndexAnswer.Info info) {
    IndexDefinition definition = StoredIndex.decode(info.definition()).definition();
    var parsed = ParsedQuery.parse(definition, query.text(), query.parameters(), query.dialect());
    var aggregation = new Aggregation(plan, definition, parsed, query.parameters(), budget);
    var order = new IndexRequest.Order.ByKey(Optional.empty());
    var search =
        new IndexRequest.Search(
            query, order, plan.neededMatches(), aggregation.content(), Optional.empty());
    return reads
        .scan(index, search, aggregation::add)
        .thenApplyAsync(matches -> reply(aggregation.finish(matches)), worker);
  }

  private ReplyValue reply(Aggregation.Rows result) {
    return SearchReplies.results(
        result.total(), result.rows().stream().map(this::row).toList(), version);
  }

  private ReplyValue row(List<ReplyValue> fields) {
    if (version == 2) {
      return ReplyValue.array(fields);
    }
    Map<String, ReplyValue> parts = new LinkedHashMap<>();
    parts.put("extra_attributes", ReplyValue.map(fields));
    parts.put("values", ReplyValue.array());
    return SearchReplies.map(parts);
  }
}
