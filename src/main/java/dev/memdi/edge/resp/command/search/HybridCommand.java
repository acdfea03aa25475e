package dev.memdi.edge.resp.command.search;

import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.aggregate.AggregateBudget;
import dev.memdi.search.aggregate.Aggregation;
import dev.memdi.search.aggregate.HybridPlan;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexAnswer.Hits;
import dev.memdi.search.shard.IndexRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** {@code FT.HYBRID}: runs a text search and a vector search, and aggregates their fused hits. */
final class HybridCommand {
  private final Call call;
  private final HybridPlan plan;
  private final IndexReads reads;
  private final long startNanos;

  private HybridCommand(Call call) {
    this.call = call;
    plan = new HybridPlan(new SearchArguments(call.words().subList(2, call.size())));
    reads = SearchCommands.reads(call, plan.timeout());
    startNanos = call.backend().clock().nanos();
  }

  static CompletableFuture<ReplyValue> run(Call call) {
    HybridCommand command = new HybridCommand(call);
    return command
        .reads
        .info(call.argument(1))
        .thenComposeAsync(command::fuse, call.backend().worker());
  }

  private CompletableFuture<ReplyValue> fuse(IndexAnswer.Info info) {
    IndexDefinition definition = StoredIndex.decode(info.definition()).definition();
    ParsedQuery text = plan.textQuery().parse(definition);
    ParsedQuery.Knn knn = Objects.requireNonNull(plan.vectorQuery().parse(definition).knn());
    if (text.knn() != null || !text.namedRanges().isEmpty()) {
      throw SearchArguments.bad("SEARCH", "a vector query belongs in VSIM");
    }
    AggregateBudget budget = AggregateCommand.budget(call, reads);
    var aggregation =
        new Aggregation(
            plan.steps(),
            definition,
            text,
            plan.textQuery(),
            budget,
            new SplittableRandom(call.seed()));
    IndexRequest.Content content = aggregation.content();
    BiFunction<Hits, Hits, ReplyValue> reply =
        (byText, byVector) -> {
          List<Hit> fused =
              plan.fusion().fuse(byText.hits(), byVector.hits(), knn.field().vector().metric());
          aggregation.add(fused);
          return reply(aggregation.finish(fused.size()));
        };
    // not at once, since both have one place in the queue for memory
    return search(
            plan.textQuery(), new IndexRequest.Content(true, content.whole(), content.fields()))
        .thenCompose(byText ->
            search(plan.vectorQuery(), content)
                .thenApplyAsync(byVector -> reply.apply(byText, byVector), call.backend().worker()))
        .whenComplete((_, _) -> budget.releaseAll());
  }

  private CompletableFuture<Hits> search(
      IndexRequest.QueryText query, IndexRequest.Content content) {
    var search =
        new IndexRequest.Search(
            query,
            new IndexRequest.Order.ByRank(),
            plan.fusion().window(),
            content,
            Optional.empty());
    return reads.search(call.argument(1), search, 0);
  }

  private ReplyValue reply(Aggregation.Rows result) {
    Map<String, ReplyValue> reply = new LinkedHashMap<>();
    reply.put("total_results", ReplyValue.integer(result.total()));
    reply.put("results", ReplyValue.array(result.rows().stream().map(ReplyValue::map).toList()));
    reply.put("warnings", ReplyValue.array());
    reply.put("execution_time", Doubles.reply((call.backend().clock().nanos() - startNanos) / 1e6));
    return SearchReplies.map(reply);
  }
}
