package dev.memdi.edge.resp.command.search;

import dev.memdi.api.ReplyValue;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.routing.search.AggregateCursor;
import dev.memdi.routing.search.AggregateCursors;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.shard.QueryOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * {@code FT.CURSOR READ} and {@code DEL}. Each first checks that its user may still read the index.
 */
final class CursorCommands {
  private interface Use {
    CompletableFuture<ReplyValue> of(StoredIndex index, long id, AggregateCursor cursor);
  }

  private CursorCommands() {}

  static String owner(Call call) {
    return call.router().keyspace().name() + "/" + call.node().user().name();
  }

  static CompletableFuture<ReplyValue> read(Call call) {
    SearchArguments in = new SearchArguments(call.words().subList(4, call.size()));
    int count = in.accept("COUNT") ? in.integer("COUNT", 0, Integer.MAX_VALUE) : 0;
    if (in.hasNext()) {
      throw new SearchException("Unknown argument `" + in.keyword("an option") + "`");
    }
    int version = call.client().version();
    return take(
        call,
        count,
        (index, id, cursor) ->
            switch (cursor.rest()) {
              case AggregateCursor.Stored(var rows, boolean isLast) ->
                  CompletableFuture.completedFuture(
                      ReplyValue.array(
                          AggregateCommand.rows(cursor.total(), rows, version),
                          ReplyValue.integer(isLast ? 0 : id)));
              case AggregateCursor.Unread unread -> resume(call, index, id, cursor, unread, count);
            });
  }

  /** After a failure, the cursor is where it was, so the client may retry. */
  private static CompletableFuture<ReplyValue> resume(
      Call call,
      StoredIndex index,
      long id,
      AggregateCursor cursor,
      AggregateCursor.Unread from,
      int count) {
    int rows = count > 0 ? count : cursor.paging().count();
    AggregateCursors cursors = call.backend().shared().aggregateCursors();
    return CompletableFuture.completedFuture(from.arguments())
        .thenCompose(arguments ->
            new AggregateCommand(call, call.argument(2), arguments)
                .resume(index, id, cursor, from.bookmark(), rows))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            cursors.open(id, cursor, AggregateCommand.maxBytes(call));
          }
        });
  }

  static CompletableFuture<ReplyValue> delete(Call call) {
    return take(
        call,
        AggregateCursors.DELETE,
        (_, _, _) -> CompletableFuture.completedFuture(ReplyValue.OK));
  }

  private static CompletableFuture<ReplyValue> take(Call call, int count, Use use) {
    long id = call.integer(3);
    String owner = owner(call);
    Executor worker = call.backend().worker();
    AggregateCursors cursors = call.backend().shared().aggregateCursors();
    return SearchCommands.reads(call, QueryOptions.DEFAULT_TIMEOUT)
        .info(call.argument(2))
        .thenComposeAsync(
            info -> {
              StoredIndex index = StoredIndex.decode(info.definition());
              return cursors
                  .take(id, owner, index.identity(), count)
                  .thenComposeAsync(
                      cursor -> use.of(index, id, cursor.orElseThrow(() -> notFound(id, count))),
                      worker);
            },
            worker);
  }

  /** Clients look for the start of these messages. */
  private static SearchException notFound(long id, int count) {
    return new SearchException(
        count == AggregateCursors.DELETE
            ? "Cursor does not exist"
            : "Cursor not found, id: "
                + id
                + ". It has ended or expired, or its node does not answer: repeat the aggregation");
  }
}
