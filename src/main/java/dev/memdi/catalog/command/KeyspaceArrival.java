package dev.memdi.catalog.command;

import dev.memdi.api.CatalogState;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds back the answer to the creation of a keyspace until every reachable node has it. No such
 * node can then refuse a request because it does not know the keyspace.
 *
 * @param copies asks the reachable nodes for their copies of the catalog
 * @param catalog lists the keyspace
 */
record KeyspaceArrival(
    Administration administration,
    Supplier<CompletionStage<CatalogState>> copies,
    Deadline deadline,
    ClusterCatalog catalog,
    CreatedKeyspace created) {
  /** Then it asks anew: a node that has just failed may no longer count as reachable. */
  private static final Duration ANSWERS_IN = Duration.ofSeconds(1);

  /** At the deadline, the answer says that some nodes may still lack the keyspace. */
  CompletionStage<Verdict> await(Verdict.Accepted accepted) {
    return copies
        .get()
        .thenApply(state -> state.copies().stream().noneMatch(this::lacks))
        .toCompletableFuture()
        .completeOnTimeout(false, deadline.leftUpTo(ANSWERS_IN).toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(everywhere -> {
          if (everywhere) {
            return untilLed(accepted);
          }
          return deadline.isNear()
              ? notEverywhere(accepted)
              : Deadline.again(() -> await(accepted));
        });
  }

  private boolean lacks(CatalogState.Copy copy) {
    ClusterCatalog.Stored entry =
        Objects.requireNonNull(catalog.entries().get(ClusterCatalog.keyOfKeyspace(created.name())));
    // a copy reports the revision that it will read next
    return copy.generation() < catalog.generation()
        || (copy.generation() == catalog.generation()
            && copy.revision() <= entry.revision().index());
  }

  /** The keyspace exists, so the order must not fail because a node has just died. */
  private static CompletionStage<Verdict> notEverywhere(Verdict.Accepted accepted) {
    return CompletableFuture.completedFuture(
        new Verdict.Accepted(accepted.message() + "; not all nodes can use all of it yet"));
  }

  private CompletionStage<Verdict> untilLed(Verdict.Accepted accepted) {
    if (created.leaderless().isPresent()) {
      return CompletableFuture.completedFuture(accepted);
    }
    return administration
        .isServing(created.keyspace())
        .thenCompose(serving -> {
          if (serving) {
            return CompletableFuture.completedFuture(accepted);
          }
          return deadline.isNear()
              ? notEverywhere(accepted)
              : Deadline.again(() -> untilLed(accepted));
        });
  }
}
