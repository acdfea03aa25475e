package dev.memdi.catalog.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.CatalogState;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.CachedCatalog;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.config.RequestDefaults;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads and writes the catalog for one operator's command. Waits for the catalog's leader until the
 * command's deadline. A write completes when this node's cached catalog has it too, so the operator
 * sees the effect at once on the same node.
 *
 * @param router of the catalog's keyspace
 * @param catalogState asks the reachable nodes for the revisions of their cached catalogs
 */
record CatalogClient(
    Router router,
    CachedCatalog cache,
    Supplier<CompletionStage<CatalogState>> catalogState,
    Deadline deadline) {
  private static final int PAGE = 1_000;

  /** The nodes are then asked again: one that has just failed may be unreachable by now. */
  private static final Duration NODES_ANSWER_IN = Duration.ofSeconds(1);

  /** The write is done, so a node that has just died must not delay the answer for long. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /**
   * The decision on a command.
   *
   * @param write must succeed before the verdict holds; empty if nothing changes
   */
  record Plan(Verdict verdict, Optional<Operation.Write> write) {
    static Plan accepted(String message, Operation.Write write) {
      return new Plan(new Verdict.Accepted(message), Optional.of(write));
    }

    static Plan notFound(String message) {
      return new Plan(new Verdict.NotFound(message), Optional.empty());
    }

    static Plan impossible(String message) {
      return new Plan(new Verdict.Impossible(message), Optional.empty());
    }
  }

  /**
   * Returns the cached catalog with the current entries whose keys start with {@code prefix}. The
   * cache alone may lack the last commands, so a client that waits for a move would not see it
   * begin. Fails if the catalog can't be read.
   */
  CompletionStage<ClusterCatalog> read(String prefix) {
    ClusterCatalog cached = cache.get();
    SortedMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>(cached.entries());
    entries.keySet().removeAll(cached.startingWith(prefix).keySet());
    return scan(prefix, Optional.empty(), entries)
        .thenApply(all -> new ClusterCatalog(cached.epoch(), all));
  }

  private CompletionStage<SortedMap<Key, ClusterCatalog.Stored>> scan(
      String prefix, Optional<Key> after, SortedMap<Key, ClusterCatalog.Stored> entries) {
    return submit(new Operation.Scan(Bytes.utf8(prefix), after, PAGE))
        .thenApply(CatalogClient::page)
        .thenCompose(page -> {
          for (var entry : page.entries()) {
            entries.put(
                entry.key(),
                new ClusterCatalog.Stored(CatalogEntry.parse(entry.value()), entry.revision()));
          }
          return page.more() && !page.entries().isEmpty()
              ? scan(prefix, Optional.of(page.entries().getLast().key()), entries)
              : CompletableFuture.completedFuture(entries);
        });
  }

  private static Result.Page page(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done(Result.Page page, var _) -> page;
      case Outcome.Done other -> throw unreadable(other.toString());
      case Outcome.Refused(Refusal refusal) -> throw unreadable(refusal.message());
      case Outcome.Unknown(String why) -> throw unreadable(why);
    };
  }

  private static IllegalStateException unreadable(String why) {
    return new IllegalStateException("the catalog can't be read: " + why);
  }

  /** A client with a shorter deadline, for a step that the command can do without. */
  CatalogClient upTo(Duration max) {
    return new CatalogClient(
        router, cache, catalogState, Deadline.after(deadline.leftUpTo(max), deadline.clock()));
  }

  /**
   * Reads the entries with a prefix, lets {@code planner} decide, and writes its decision. A
   * catalog that can't be read makes the command impossible. See {@link #write} for the other
   * parameters.
   */
  CompletionStage<Verdict> decide(
      String prefix,
      Function<ClusterCatalog, CompletionStage<Plan>> planner,
      Supplier<CompletionStage<Verdict>> onConflict,
      String advice) {
    return read(prefix)
        .thenCompose(planner)
        .exceptionally(failure -> Plan.impossible(reason(failure)))
        .thenCompose(plan ->
            plan.write()
                .map(write -> write(write, _ -> answer(plan.verdict()), onConflict, advice))
                .orElseGet(() -> answer(plan.verdict())));
  }

  /**
   * Writes a node's entry, unless it has changed since {@code catalog}.
   *
   * @param whenDone gets the revision of the write
   * @param again retries the command after a conflict, which is common: nodes report their capacity
   */
  CompletionStage<Verdict> writeNode(
      String node,
      ClusterCatalog catalog,
      CatalogEntry entry,
      LongFunction<CompletionStage<Verdict>> whenDone,
      Supplier<CompletionStage<Verdict>> again) {
    return write(
        catalog.setIfUnchanged(ClusterCatalog.keyOfNode(node), entry),
        result -> whenDone.apply(revision(result)),
        retrying(again, "the state of %s has just changed".formatted(node)),
        "the command can be retried");
  }

  /**
   * Writes to the catalog. The stage fails if it is unknown whether the write took effect.
   *
   * @param onConflict runs if the write's condition fails
   * @param advice for the operator, if the outcome is unknown
   */
  CompletionStage<Verdict> write(
      Operation.Write write,
      Function<Result, CompletionStage<Verdict>> whenDone,
      Supplier<CompletionStage<Verdict>> onConflict,
      String advice) {
    return submit(write)
        .thenCompose(outcome ->
            switch (outcome) {
              case Outcome.Done(Result result, var _) ->
                  cache
                      .await(revision(result), deadline.left())
                      .thenCompose(_ -> whenDone.apply(result));
              case Outcome.Refused(Refusal.ConditionFailed _) -> onConflict.get();
              case Outcome.Refused(Refusal refusal) ->
                  impossible("the catalog can't be written: " + refusal.message());
              case Outcome.Unknown(String why) ->
                  CompletableFuture.failedFuture(new IllegalStateException(why + "; " + advice));
            });
  }

  /** The reaction to a conflict: another attempt, or that reason if the time is too short. */
  Supplier<CompletionStage<Verdict>> retrying(
      Supplier<CompletionStage<Verdict>> again, String why) {
    return () -> deadline.isNear() ? impossible(why + ": try again") : again.get();
  }

  /** Answers with {@code message} when all reachable nodes have the write with this result. */
  CompletionStage<Verdict> acceptWhenSpread(Result result, String message) {
    int generation = cache.get().generation();
    return upTo(PATIENCE)
        .deadline()
        .poll(() -> isEverywhere(generation, revision(result)))
        .thenApply(all ->
            new Verdict.Accepted(all ? message : message + "; not all nodes know of it yet"));
  }

  /** Whether the cached catalogs of all reachable nodes have that revision. */
  CompletionStage<Boolean> isEverywhere(int generation, long written) {
    // a node reports the revision that it will read next
    Predicate<CatalogState.Copy> hasIt =
        cached ->
            cached.generation() > generation
                || (cached.generation() == generation && cached.revision() > written);
    return catalogState
        .get()
        .thenApply(state -> state.copies().stream().allMatch(hasIt))
        .toCompletableFuture()
        .completeOnTimeout(
            false, deadline.leftUpTo(NODES_ANSWER_IN).toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The message of a failed stage. */
  static String reason(Throwable failure) {
    return String.valueOf(Optional.ofNullable(failure.getCause()).orElse(failure).getMessage());
  }

  static CompletionStage<Verdict> answer(Verdict verdict) {
    return CompletableFuture.completedFuture(verdict);
  }

  static CompletionStage<Verdict> impossible(String why) {
    return answer(new Verdict.Impossible(why));
  }

  /** A session waits for a leader itself, but a node has none while it joins a rebuilt catalog. */
  private CompletionStage<Outcome> submit(Operation operation) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    Duration timeout = deadline.leftUpTo(RequestDefaults.MAX_TIMEOUT);
    router.submit(Router.ownRequest(operation, timeout), answer::complete);
    return answer.thenCompose(outcome ->
        isBetweenCatalogs(outcome) && suitsAnyCatalog(operation) && !deadline.isNear()
            ? Deadline.again(() -> submit(operation))
            : CompletableFuture.completedFuture(outcome));
  }

  private static boolean isBetweenCatalogs(Outcome outcome) {
    return outcome.isRefusedAs(RefusalKind.NO_CATALOG)
        || outcome.isRefusedAs(RefusalKind.NO_KEYSPACE);
  }

  /** A condition names a revision of the catalog that was read before. */
  private static boolean suitsAnyCatalog(Operation operation) {
    return switch (operation) {
      case Operation.Scan scan -> scan.after().isEmpty();
      case Operation.Set set -> set.condition().equals(Condition.ALWAYS);
      case Operation.Delete delete -> delete.condition().equals(Condition.ALWAYS);
      default -> false;
    };
  }

  /** The last one that the write has made; 0 if it has changed nothing. */
  static long revision(Result result) {
    return switch (result) {
      case Result.Written written -> written.revision().index();
      case Result.Deleted deleted -> deleted.existed() ? deleted.revision().index() : 0;
      case Result.Updated updated -> updated.revision().index();
      case Result.Many many ->
          many.results().stream().mapToLong(CatalogClient::revision).max().orElse(0);
      default -> 0;
    };
  }
}
