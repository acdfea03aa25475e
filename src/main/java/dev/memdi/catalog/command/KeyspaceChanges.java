package dev.memdi.catalog.command;

import dev.memdi.api.CatalogState;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Quota;
import dev.memdi.api.Refusal;
import dev.memdi.api.Status;
import dev.memdi.config.ClusterSettings;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Administration.Verdict;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Carries out the orders of operators to create and drop keyspaces. It reads the catalog's shard
 * itself, and decides again if somebody else has changed the keyspaces in between.
 */
final class KeyspaceChanges {
  /** The start of the keys of all entries about keyspaces. */
  private static final String ENTRIES = "keyspace";

  /** So many orders may come in between. */
  private static final int ATTEMPTS = 20;

  private final Administration administration;
  private final Supplier<CompletionStage<CatalogState>> copies;
  private final CatalogClient router;
  private final ClusterSettings settings;
  private final BooleanSupplier createsLeaderless;

  /**
   * @param copies asks the reachable nodes for their copies of the catalog
   * @param createsLeaderless whether all nodes can have keyspaces without leaders that are created
   */
  KeyspaceChanges(
      Administration administration,
      Supplier<CompletionStage<CatalogState>> copies,
      CatalogClient router,
      ClusterSettings settings,
      BooleanSupplier createsLeaderless) {
    this.administration = administration;
    this.copies = copies;
    this.router = router;
    this.settings = settings;
    this.createsLeaderless = createsLeaderless;
  }

  /** See {@link Administration#createKeyspace}. */
  CompletionStage<Verdict> create(Keyspace wanted) {
    return whyNot(wanted)
        .map(KeyspaceChanges::impossible)
        .orElseGet(() ->
            create(
                wanted.name(), (plan, cluster) -> plan.create(wanted, cluster, settings.expect())));
  }

  /** What a program can order, but neither the configuration nor a route can. */
  private Optional<String> whyNot(Keyspace wanted) {
    if (Keyspace.isInternal(wanted.name()) && !wanted.equals(settings.keyspaces().referee())) {
      return Optional.of("keyspace %s belongs to memdi itself".formatted(wanted.name()));
    }
    return wanted.isLeaderless()
        ? Optional.of(
            "keyspace %s has no leaders: create it as a LeaderlessKeyspace"
                .formatted(wanted.name()))
        : wanted.refuseMode(wanted.read()).map(Refusal::message);
  }

  /** See {@link Administration#createKeyspace}. */
  CompletionStage<Verdict> create(LeaderlessKeyspace wanted) {
    return createsLeaderless.getAsBoolean()
        ? create(wanted.name(), (plan, cluster) -> plan.create(wanted, cluster))
        : impossible(
            "an earlier release runs on some nodes, which can't create keyspaces without leaders:"
                + " upgrade all nodes first");
  }

  private CompletionStage<Verdict> create(
      String name, BiFunction<KeyspacePlan, Status.Cluster, KeyspacePlan.Step> planner) {
    return settings.hasKeyspace(name)
        ? impossible("keyspace %s is in memdi.keyspaces already".formatted(name))
        : decide(
                plan -> administration.cluster().thenApply(cluster -> planner.apply(plan, cluster)),
                ATTEMPTS)
            .thenCompose(verdict ->
                verdict instanceof Verdict.Accepted accepted
                    ? untilUsable(name, accepted)
                    : CompletableFuture.completedFuture(verdict));
  }

  /** See {@link Administration#dropKeyspace}. */
  CompletionStage<Verdict> drop(String name) {
    if (Keyspace.isInternal(name)) {
      return impossible("keyspace %s belongs to memdi itself".formatted(name));
    }
    CompletionStage<Verdict> created =
        isLeaderless(name)
            ? impossible("keyspace %s is in memdi.keyspaces, and can't be dropped".formatted(name))
            : decide(plan -> plan.drop(name));
    return created.thenCompose(verdict ->
        verdict instanceof Verdict.Accepted
            ? CompletableFuture.completedFuture(verdict)
            : new UnusedDataDrop(administration, router, settings.expect(), name).run(verdict));
  }

  /** See {@link Administration#limitKeyspace}. */
  CompletionStage<Verdict> limit(String name, Quota quota) {
    if (Keyspace.isInternal(name)) {
      return impossible("keyspace %s belongs to memdi itself".formatted(name));
    }
    return isLeaderless(name)
        ? impossible("keyspace %s has no leaders, and so no quota".formatted(name))
        : decide(plan -> plan.limit(name, quota));
  }

  private boolean isLeaderless(String name) {
    return settings.leaderless().stream().anyMatch(keyspace -> keyspace.name().equals(name));
  }

  private static CompletionStage<Verdict> impossible(String why) {
    return CompletableFuture.completedFuture(new Verdict.Impossible(why));
  }

  private CompletionStage<Verdict> decide(Function<KeyspacePlan, KeyspacePlan.Step> planner) {
    return decide(planner.andThen(CompletableFuture::completedFuture), ATTEMPTS);
  }

  /** Fails if nobody can tell whether it was done. */
  private CompletionStage<Verdict> decide(
      Function<KeyspacePlan, CompletionStage<KeyspacePlan.Step>> planner, int attempts) {
    return router
        .read(ENTRIES)
        .thenCompose(catalog -> planner.apply(new KeyspacePlan(catalog, settings.keyspaces())))
        .exceptionally(KeyspaceChanges::notRead)
        .thenCompose(step -> write(step, () -> decide(planner, attempts - 1), attempts));
  }

  private static KeyspacePlan.Step notRead(Throwable failure) {
    Throwable cause = Optional.ofNullable(failure.getCause()).orElse(failure);
    return KeyspacePlan.Step.impossible(String.valueOf(cause.getMessage()));
  }

  private CompletionStage<Verdict> write(
      KeyspacePlan.Step step, Supplier<CompletionStage<Verdict>> again, int attempts) {
    if (step.write().isEmpty()) {
      return CompletableFuture.completedFuture(step.verdict());
    }
    CompletableFuture<Outcome> written = new CompletableFuture<>();
    router.write(step.write().get(), written::complete);
    return written.thenCompose(outcome ->
        switch (outcome) {
          case Outcome.Done done -> CompletableFuture.completedFuture(step.verdict());
          case Outcome.Refused(Refusal.ConditionFailed failed) when attempts > 1 -> again.get();
          case Outcome.Refused(Refusal refusal) ->
              CompletableFuture.completedFuture(
                  new Verdict.Impossible("the catalog can't be written: " + refusal.message()));
          case Outcome.Unknown(String why) ->
              CompletableFuture.failedFuture(
                  new IllegalStateException(
                      why + "; look at the list of keyspaces before you try again"));
        });
  }

  /**
   * It reads the catalog again, since this node's copy may have an earlier keyspace of the name.
   */
  private CompletionStage<Verdict> untilUsable(String name, Verdict.Accepted accepted) {
    return router
        .read(ENTRIES)
        .thenCompose(catalog ->
            catalog
                .keyspaces()
                .named(name)
                .map(created ->
                    new KeyspaceArrival(administration, copies, router.deadline(), catalog, created)
                        .await(accepted))
                .orElseGet(() -> CompletableFuture.completedFuture(accepted))); // dropped since
  }
}
