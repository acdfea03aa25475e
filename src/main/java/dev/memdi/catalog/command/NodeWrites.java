package dev.memdi.catalog.command;

import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.routing.Administration.Verdict;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Changes the entries of nodes at an operator's order. */
final class NodeWrites {
  private final CatalogClient router;

  NodeWrites(CatalogClient router) {
    this.router = router;
  }

  /** What follows the write of an entry. */
  interface Next {
    CompletionStage<Verdict> after(long revision);
  }

  /**
   * Writes an entry, unless it has changed since {@code catalog}. Fails if nobody can tell whether
   * it was done.
   *
   * @param changed what is done if the entry has changed since
   */
  CompletionStage<Verdict> write(
      String node,
      ClusterCatalog catalog,
      CatalogEntry entry,
      Next next,
      Supplier<CompletionStage<Verdict>> changed) {
    Key key = ClusterCatalog.keyOfNode(node);
    Operation.Write write =
        new Operation.Set(key, entry.toBytes(), Expiry.NEVER, catalog.unchanged(key));
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    router.write(write, answer::complete);
    return answer.thenCompose(outcome ->
        switch (outcome) {
          case Outcome.Done(Result result, var _) ->
              next.after(ClusterCatalog.revision(result).index());
          case Outcome.Refused(Refusal.ConditionFailed _) ->
              router.deadline().isNear()
                  ? verdict(
                      new Verdict.Impossible(
                          "the state of %s has just changed: try again".formatted(node)))
                  : changed.get();
          case Outcome.Refused(Refusal refusal) ->
              verdict(new Verdict.Impossible("the catalog can't be written: " + refusal.message()));
          case Outcome.Unknown(String why) ->
              CompletableFuture.failedFuture(
                  new IllegalStateException(why + "; the command can be repeated"));
        });
  }

  static CompletionStage<Verdict> verdict(Verdict verdict) {
    return CompletableFuture.completedFuture(verdict);
  }
}
