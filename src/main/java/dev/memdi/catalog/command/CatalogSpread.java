package dev.memdi.catalog.command;

import dev.memdi.api.CatalogState;
import dev.memdi.api.Result;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Waits until a write has reached the cached catalogs of all reachable nodes.
 *
 * @param catalogState asks the reachable nodes for the revisions of their cached catalogs
 */
record CatalogSpread(Supplier<CompletionStage<CatalogState>> catalogState, CatalogClient client) {
  /** The nodes are then asked again: one that has just failed may be unreachable by now. */
  private static final Duration NODES_ANSWER_IN = Duration.ofSeconds(1);

  /** The write is done, so a node that has just died must not delay the answer for long. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Answers with {@code message} when the nodes have the write with this result. */
  CompletionStage<Verdict> accept(Result result, String message) {
    int generation = client.cache().get().generation();
    return client
        .upTo(PATIENCE)
        .deadline()
        .poll(() -> isEverywhere(generation, CatalogClient.revision(result)))
        .thenApply(all ->
            new Verdict.Accepted(all ? message : message + "; not all nodes know of it yet"));
  }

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
            false, client.deadline().leftUpTo(NODES_ANSWER_IN).toMillis(), TimeUnit.MILLISECONDS);
  }
}
