package dev.memdi.catalog.command;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.Administration.Verdict;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Changes settings of the cluster, when an operator orders it. All nodes follow the catalog.
 *
 * @param settings of this node, which checks the values
 */
record SettingChanges(LiveSettings settings, CatalogClient router) {

  /** Fails if nobody can tell whether it was done. */
  CompletionStage<Verdict> change(String key, Optional<String> value) {
    Optional<String> problem = value.flatMap(given -> settings.problem(key, given));
    if (problem.isPresent()) {
      return CompletableFuture.completedFuture(new Verdict.Impossible(problem.get()));
    }
    Key entry = SettingEntries.keyOf(key);
    Operation.Write write =
        value.isPresent()
            ? Operation.Set.of(entry, SettingEntries.entry(value.get()).toBytes())
            : Operation.Delete.of(entry);
    CompletableFuture<Verdict> verdict = new CompletableFuture<>();
    router.write(write, outcome -> answer(key, value, outcome, verdict));
    return verdict;
  }

  private static void answer(
      String key, Optional<String> value, Outcome outcome, CompletableFuture<Verdict> verdict) {
    switch (outcome) {
      case Outcome.Done(Result.Deleted(var _, boolean existed), var _) when !existed ->
          verdict.complete(new Verdict.NotFound(key + " is not set for the cluster"));
      case Outcome.Done _ ->
          verdict.complete(
              new Verdict.Accepted(
                  value
                      .map(given -> "%s = %s for the cluster".formatted(key, given))
                      .orElse(key + " follows each node's own configuration again")));
      case Outcome.Refused refused ->
          verdict.complete(
              new Verdict.Impossible(
                  "the catalog can't be written: " + refused.refusal().message()));
      case Outcome.Unknown(String why) ->
          verdict.completeExceptionally(
              new IllegalStateException(why + "; look at the settings before you try again"));
    }
  }
}
