package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.answer;
import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.FreezeChange.Kind;
import dev.memdi.api.jdk.Futures;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Freezes keyspaces and pauses their clients. The shards keep that state, and not the catalog,
 * since a new leader may have an old catalog.
 */
record KeyspaceFreezes(Routers routers, Duration timeout) {

  CompletionStage<Verdict> freeze(String name) {
    return change(name, Kind.FREEZE, "is frozen: a backup now has all acknowledged writes");
  }

  CompletionStage<Verdict> thaw(String name) {
    return change(name, Kind.THAW, "is not frozen any more");
  }

  CompletionStage<Verdict> pause(long millis, boolean readsToo) {
    var change = new FreezeChange(readsToo ? Kind.PAUSE_ALL : Kind.PAUSE_WRITES, millis);
    return change(routers.inOrder(), change, "clients are paused for " + millis + " ms");
  }

  CompletionStage<Verdict> unpause() {
    return change(routers.inOrder(), new FreezeChange(Kind.UNPAUSE), "clients are not paused");
  }

  private CompletionStage<Verdict> change(String name, Kind kind, String done) {
    Optional<Router> router = routers.named(name);
    if (router.isEmpty()) {
      return answer(new Verdict.NotFound("there is no keyspace " + name));
    } else if (router.get().keyspace().isLeaderless()) {
      return impossible(
          "keyspace %s is leaderless, so it can't be frozen: stop its clients instead"
              .formatted(name));
    }
    return change(List.of(router.get()), new FreezeChange(kind), "keyspace " + name + " " + done);
  }

  private CompletionStage<Verdict> change(List<Router> all, FreezeChange change, String done) {
    CompletionStage<Verdict> verdict = answer(new Verdict.Accepted(done));
    for (Router router : all) {
      var outcome = Futures.<Outcome>of(then -> router.freeze(change, timeout, then));
      verdict = verdict.thenCombine(outcome, (before, own) -> verdict(before, router, own));
    }
    return verdict;
  }

  private static Verdict verdict(Verdict before, Router router, Outcome outcome) {
    String name = router.keyspace().name();
    return switch (outcome) {
      case Outcome.Done _ -> before;
      case Outcome.Refused(Refusal why) ->
          new Verdict.Impossible(
              "keyspace %s has not changed: %s. See memdi status, and retry the command"
                  .formatted(name, why.message()));
      case Outcome.Unknown(String why) ->
          throw new IllegalStateException(
              "keyspace %s may have changed: %s. Retry the command".formatted(name, why));
    };
  }
}
