package dev.memdi.catalog.command;

import dev.memdi.api.Ack;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.CachedCatalog;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CurrentEntries;
import dev.memdi.config.RequestDefaults;
import dev.memdi.routing.CreatedRouter;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads and writes the catalog for one order of an operator. It waits for the catalog's leader
 * until the order's deadline. It answers a write when this node's copy has it too, so the operator
 * sees the effect at once, at the same node.
 *
 * @param router of the catalog's keyspace
 */
record CatalogClient(Router router, CachedCatalog copy, Deadline deadline) {
  /** See {@link CurrentEntries#in}. */
  CompletionStage<ClusterCatalog> read(String prefix) {
    return CurrentEntries.in(copy.get(), prefix, this::submit);
  }

  /** For an order that can go on without the catalog after {@code most}. */
  CatalogClient upTo(Duration most) {
    return new CatalogClient(
        router, copy, Deadline.after(deadline.leftUpTo(most), deadline.clock()));
  }

  void write(Operation.Write write, Consumer<Outcome> whenDone) {
    var _ =
        submit(write)
            .thenAccept(outcome -> {
              if (outcome instanceof Outcome.Done(Result result, var _)) {
                copy.await(revision(result), deadline.left(), () -> whenDone.accept(outcome));
              } else {
                whenDone.accept(outcome);
              }
            });
  }

  /** A session waits for a leader itself, but a node has none while it joins a rebuilt catalog. */
  private CompletionStage<Outcome> submit(Operation operation) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    Duration timeout = deadline.leftUpTo(RequestDefaults.LONGEST);
    router.submit(
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, timeout), answer::complete);
    return answer.thenCompose(outcome ->
        isBetweenCatalogs(outcome) && suitsAnyCatalog(operation) && !deadline.isNear()
            ? Deadline.again(() -> submit(operation))
            : CompletableFuture.completedFuture(outcome));
  }

  private static boolean isBetweenCatalogs(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal refusal)
        && (refusal.equals(CreatedRouter.NO_CATALOG)
            || refusal.equals(Refusal.Invalid.noKeyspace(Keyspace.SYSTEM)));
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
  private static long revision(Result result) {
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
