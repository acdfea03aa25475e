package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.answer;
import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.admin.NodeAdministration;
import dev.memdi.api.EngineNames;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.Refusal;
import dev.memdi.api.Status;
import dev.memdi.catalog.command.CatalogClient.Plan;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.config.ClusterSettings;
import dev.memdi.routing.Administration.Verdict;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Executes the commands that create, limit and drop keyspaces. Reads the catalog's shard itself,
 * and decides again if another command has changed the keyspaces in between.
 */
record KeyspaceChanges(
    NodeAdministration administration,
    CatalogClient client,
    ClusterSettings settings,
    EngineSupport engines) {
  /** The start of the keys of all entries about keyspaces. */
  private static final String ENTRIES = "keyspace";

  /** The maximum number of attempts while other commands keep changing the keyspaces. */
  private static final int ATTEMPTS = 20;

  /** See {@code AdminCommand.CreateKeyspace}. */
  CompletionStage<Verdict> create(
      Keyspace wanted, String engine, Optional<EvictionPolicy> policy, boolean grows) {
    return whyNot(wanted, engine)
        .map(CatalogClient::impossible)
        .orElseGet(() ->
            create(
                wanted,
                engine,
                (plan, cluster) ->
                    grows
                        ? plan.createGrowing(wanted, engine, policy, cluster, settings.expect())
                        : plan.create(wanted, engine, policy, cluster, settings.expect())));
  }

  /** Rejects settings that only the Java API can ask for. */
  private Optional<String> whyNot(Keyspace wanted, String engine) {
    if (Keyspace.isInternal(wanted.name())
        && !(wanted.equals(settings.keyspaces().referee()) && engine.equals(EngineNames.MEMORY))) {
      return Optional.of("keyspace %s belongs to memdi itself".formatted(wanted.name()));
    }
    return wanted.isLeaderless()
        ? Optional.of(
            "keyspace %s has no leaders: create it as a LeaderlessKeyspace"
                .formatted(wanted.name()))
        : wanted.refuseMode(wanted.read()).map(Refusal::message);
  }

  /** See {@code AdminCommand.CreateLeaderlessKeyspace}. */
  CompletionStage<Verdict> create(LeaderlessKeyspace wanted, String engine) {
    return create(
        wanted.from(0).view(), engine, (plan, cluster) -> plan.create(wanted, engine, cluster));
  }

  private CompletionStage<Verdict> create(
      Keyspace wanted, String engine, BiFunction<KeyspacePlan, Status.Cluster, Plan> planner) {
    String name = wanted.name();
    if (settings.hasKeyspace(name)) {
      return impossible("keyspace %s is in memdi.keyspaces already".formatted(name));
    }
    if (!engine.equals(EngineNames.MEMORY) && !wanted.isOnDisk()) {
      return impossible(KeyspacePlan.needsDisk(name, engine));
    }
    return ifUsable(
            engine,
            () ->
                decide(
                    plan ->
                        administration.cluster().thenApply(cluster -> planner.apply(plan, cluster)),
                    ATTEMPTS))
        .thenCompose(verdict -> untilKnown(name, verdict, "not all nodes can use all of it yet"));
  }

  /** See {@code AdminCommand.ChangeEngine}. */
  CompletionStage<Verdict> changeEngine(String name, String engine) {
    if (Keyspace.isInternal(name)) {
      return impossible("keyspace %s belongs to memdi itself".formatted(name));
    }
    if (settings.hasKeyspace(name)) {
      return impossible(
          "keyspace %s is in memdi.keyspaces: set its engine there, and restart the nodes one by one"
              .formatted(name));
    }
    return ifUsable(engine, () -> decide(plan -> plan.changeEngine(name, engine)))
        .thenCompose(verdict -> untilKnown(name, verdict, "not all nodes know of it yet"));
  }

  /** Only this node tries the engine. The others are expected to have the same libraries. */
  private CompletionStage<Verdict> ifUsable(
      String engine, Supplier<CompletionStage<Verdict>> command) {
    if (engine.equals(EngineNames.MEMORY)) {
      return command.get();
    }
    if (!EngineNames.isName(engine)) {
      return impossible("the engine '%s' %s".formatted(engine, EngineNames.RULE));
    }
    if (!settings.keyspaces().areOnDisk()) {
      return impossible(
          "an engine needs a data directory, and a keyspace with leaders in memdi.keyspaces that is on disk: start the nodes with --data");
    }
    return engines
        .tryToLoad(engine)
        .thenCompose(problem -> problem.map(CatalogClient::impossible).orElseGet(command));
  }

  /** See {@code AdminCommand.DropKeyspace}. */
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
            ? answer(verdict)
            : new UnusedDataDrop(administration, client, settings.expect(), name).run(verdict));
  }

  /** See {@code AdminCommand.LimitKeyspace}. */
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

  private CompletionStage<Verdict> decide(Function<KeyspacePlan, Plan> planner) {
    return decide(planner.andThen(CompletableFuture::completedFuture), ATTEMPTS);
  }

  /** The stage fails if it is unknown whether the write took effect. */
  private CompletionStage<Verdict> decide(
      Function<KeyspacePlan, CompletionStage<Plan>> planner, int attempts) {
    return client.decide(
        ENTRIES,
        catalog -> planner.apply(new KeyspacePlan(catalog, settings.keyspaces())),
        () ->
            attempts > 1
                ? decide(planner, attempts - 1)
                : impossible("other commands keep changing the keyspaces: try again"),
        "look at the list of keyspaces before you try again");
  }

  /**
   * Delays the answer until every reachable node has the keyspace, so that none refuses a request
   * for it. Reads the catalog again, since the cache may have an earlier keyspace of that name.
   */
  private CompletionStage<Verdict> untilKnown(String name, Verdict verdict, String ifLate) {
    if (!(verdict instanceof Verdict.Accepted accepted)) {
      return answer(verdict);
    }
    // the keyspace exists, so the command must not fail because a node has just died
    Verdict late = new Verdict.Accepted(accepted.message() + "; " + ifLate);
    return client
        .read(ENTRIES)
        .thenCompose(catalog -> awaitKeyspace(catalog, name))
        .thenApply(usable -> usable ? accepted : late);
  }

  private CompletionStage<Boolean> awaitKeyspace(ClusterCatalog catalog, String name) {
    Optional<CreatedKeyspace> created = catalog.keyspaces().named(name);
    if (created.isEmpty()) { // dropped since
      return CompletableFuture.completedFuture(true);
    }
    Deadline deadline = client.deadline();
    return deadline
        .poll(() -> isCachedEverywhere(catalog, name))
        .thenCompose(cached ->
            cached && created.get().leaderless().isEmpty()
                ? deadline.poll(() ->
                    administration.isServing(catalog.keyspaces().serving(created.get().keyspace())))
                : CompletableFuture.completedFuture(cached));
  }

  private CompletionStage<Boolean> isCachedEverywhere(ClusterCatalog catalog, String name) {
    long written =
        Objects.requireNonNull(catalog.entries().get(ClusterCatalog.keyOfKeyspace(name)))
            .revision()
            .index();
    return client.isEverywhere(catalog.generation(), written);
  }
}
