package dev.memdi.edge.resp.command.search;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.jdk.Failures;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Submission;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.search.GatherRules;
import dev.memdi.routing.search.IndexChanges;
import dev.memdi.routing.search.IndexReads;
import dev.memdi.search.SearchException;
import dev.memdi.search.index.IndexFactory;
import dev.memdi.search.shard.QueryOptions;
import dev.memdi.search.shard.SearchOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The rows of the search commands. They name no keys, so any node serves them, also for clients of
 * Redis Cluster. Each runs alone, so it sees the earlier writes of its pipeline and no later ones.
 */
public final class SearchCommands {

  /** Each shard gets a copy of a query, and would only then find that it is too long. */
  private static final int MAX_READ_BYTES = 2 << 20;

  private SearchCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        change(IndexCommand.CREATE).denyOom().onlyIn(),
        change(IndexCommand.ALTER).denyOom().onlyIn(),
        change(IndexCommand.DROPINDEX).onlyIn(Category.WRITE, Category.SLOW, Category.DANGEROUS),
        change(IndexCommand.ALIASADD).onlyIn(),
        change(IndexCommand.ALIASUPDATE).onlyIn(),
        change(IndexCommand.ALIASDEL).onlyIn(),
        read(IndexCommand.LIST.word(), IndexCommand.LIST.arity(), SearchCommands::onDefinitions)
            .onlyIn(Category.ADMIN, Category.SLOW),
        read("ft.search", -3, SearchCommands::search).onlyIn(Category.READ),
        read("ft.aggregate", -3, AggregateCommand::run).onlyIn(Category.READ, Category.FAST),
        read("ft.hybrid", -7, HybridCommand::run).onlyIn(Category.READ),
        CommandRow.parent("ft.cursor"),
        // A discarded transaction would lose the page that it has read.
        read("ft.cursor|read", -4, CursorCommands::read).noMulti().onlyIn(Category.READ),
        read("ft.cursor|del", 4, CursorCommands::delete).noMulti().onlyIn(Category.READ),
        CommandRow.help("ft.cursor"),
        read("ft.info", 2, SearchCommands::info).onlyIn(),
        read("ft.tagvals", 3, SearchCommands::tagValues)
            .onlyIn(Category.READ, Category.SLOW, Category.DANGEROUS),
        CommandRow.parent("ft.config"),
        CommandRow.server("ft.config|get", 3, SearchConfig::get)
            .admin(Need.USER)
            .onlyIn(Category.ADMIN),
        CommandRow.server("ft.config|set", 4, SearchConfig::set)
            .admin(Need.OPERATE)
            .alone()
            .onlyIn(Category.ADMIN),
        CommandRow.help("ft.config"));
  }

  private static CommandRow change(IndexCommand command) {
    return row(command.word(), command.arity(), SearchCommands::onDefinitions)
        .flags(Command.Flag.WRITE, Command.Flag.NO_MULTI)
        .noMulti()
        .needs(Need.WRITE);
  }

  private static CommandRow read(
      String name, int arity, Function<Call, CompletableFuture<ReplyValue>> work) {
    Function<Call, CompletableFuture<ReplyValue>> bounded =
        call -> {
          if (call.words().stream().mapToLong(Bytes::length).sum() > MAX_READ_BYTES) {
            throw new SearchException(
                "The arguments are over the limit of " + MAX_READ_BYTES + " bytes");
          } else if (!call.client().stats().connection().takesReplies()) {
            throw new SearchException("The client has left"); // its later writes still run
          }
          return work.apply(call);
        };
    return row(name, arity, bounded).flags(Command.Flag.READONLY).needs(Need.READ).alone();
  }

  private static CommandRow row(
      String name, int arity, Function<Call, CompletableFuture<ReplyValue>> work) {
    return CommandRow.plain(
            name, arity, call -> new Plan.Later(whenDone -> run(call, work, whenDone)))
        .checkedBy(SearchCommands::requireSearch)
        .noScript();
  }

  private static void requireSearch(Call call) {
    call.requireLeaders();
    if (call.database() != 0) {
      throw new CommandException("ERR search indexes exist only in database 0: use SELECT 0");
    }
  }

  private static void run(
      Call call, Function<Call, CompletableFuture<ReplyValue>> work, Consumer<Reply> whenDone) {
    var _ =
        CompletableFuture.completedFuture(call)
            .thenCompose(work)
            .thenApply(Reply::of)
            .exceptionally(SearchCommands::error)
            .thenAccept(whenDone);
  }

  private static Reply error(Throwable failure) {
    return switch (Failures.causeOf(failure)) {
      case SearchException refused -> Reply.error(String.valueOf(refused.getMessage()));
      case RuntimeException other -> Errors.reply(other);
      case Throwable other -> Errors.reply(new IllegalStateException(other));
    };
  }

  private static CompletableFuture<ReplyValue> onDefinitions(Call call) {
    CommandBatch.Options options = call.client().options();
    BiConsumer<Operation, Consumer<Outcome>> submit =
        (operation, next) ->
            call.router()
                .submit(
                    new Submission(options.request(operation, Consistency.LINEARIZABLE), next)
                        .abandonedIf(options.givesUp()));
    boolean creates = call.command().name().equals(IndexCommand.CREATE.word());
    if (creates) {
      IndexFactory.requireLucene();
    }
    return creates && call.router().checks().changeable().isAll()
        ? IndexChanges.create(call.words(), submit)
        : IndexChanges.run(call.words(), submit);
  }

  static IndexReads reads(Call call, Duration timeout) {
    RespBackend backend = call.backend();
    var options =
        new IndexReads.Options(
            timeout,
            backend.live().limits().message(),
            backend.memory().account().commandLimit(backend.live().limits().commandMemory()),
            backend.memory(),
            call.client().searches(backend.memory().account()),
            call.client()::closeIfGone,
            backend.clock(),
            backend.worker(),
            (delay, task) ->
                CompletableFuture.delayedExecutor(
                        delay.toNanos(), TimeUnit.NANOSECONDS, backend.worker())
                    .execute(task),
            GatherRules.SOUND);
    return call.router().indexReads(call.command().name(), options);
  }

  private static CompletableFuture<ReplyValue> search(Call call) {
    SearchOptions options =
        SearchOptions.parse(
            call.words().subList(2, call.size()), SearchConfig.defaultDialect(call));
    int version = call.client().version();
    return reads(call, options.timeout())
        .search(call.argument(1), options.search(), options.offset())
        .thenApply(hits -> SearchReplies.hits(hits, options, version));
  }

  private static CompletableFuture<ReplyValue> info(Call call) {
    int version = call.client().version();
    return reads(call, QueryOptions.DEFAULT_TIMEOUT)
        .info(call.argument(1))
        .thenApply(info -> IndexInfoReply.of(info, version))
        .exceptionallyCompose(SearchCommands::asUnknownIndex);
  }

  /** Clients test for an index with {@code FT.INFO}, whose error differs from that of a query. */
  private static CompletableFuture<ReplyValue> asUnknownIndex(Throwable failure) {
    return IndexReads.isUnknownIndex(failure)
        ? CompletableFuture.completedFuture(new ReplyValue.Failure(IndexCommand.UNKNOWN_INDEX))
        : CompletableFuture.failedFuture(failure);
  }

  private static CompletableFuture<ReplyValue> tagValues(Call call) {
    return reads(call, QueryOptions.DEFAULT_TIMEOUT)
        .tagValues(call.argument(1), call.argument(2))
        .thenApply(tags -> ReplyValue.set(SearchReplies.bulks(tags)));
  }
}
