package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.answer;
import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.api.jdk.Words;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.config.ClusterSettings;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Executes the commands that reshard a keyspace. They only set its target: the driver acts on it.
 */
record KeyspaceReshardings(
    CatalogClient client, ClusterSettings settings, ReshardingPlanner planner) {

  private static final String ENTRIES = "keyspace";

  /** A cancellation takes longer only while a shard has no leader. */
  private static final Duration CANCELS_IN = Duration.ofSeconds(5);

  private interface Command {
    CompletionStage<Verdict> run(ClusterCatalog catalog, Keyspace initial);
  }

  CompletionStage<Verdict> dryRun(String name, int shards) {
    return plan(name, shards, true);
  }

  CompletionStage<Verdict> reshard(String name, int shards) {
    return plan(name, shards, false)
        .thenCompose(verdict ->
            verdict instanceof Verdict.Accepted
                ? setTarget(name, shards, () -> answer(verdict))
                : answer(verdict));
  }

  private CompletionStage<Verdict> plan(String name, int shards, boolean isDryRun) {
    return withKeyspace(name, (catalog, initial) -> check(catalog, initial, shards, isDryRun));
  }

  private CompletionStage<Verdict> check(
      ClusterCatalog catalog, Keyspace initial, int shards, boolean isDryRun) {
    KeyspaceShards present = catalog.keyspaces().shardsOf(initial);
    String name = initial.name();
    String count = Words.counted(present.serving().shards(), "shard");
    int running = ReshardingEntries.read(catalog, name).target();
    if (shards < 1 || shards > Keyspaces.MOST_SHARDS) {
      return impossible("a keyspace has 1 to 1024 shards, not " + shards);
    } else if (shards == running && present.loading().isPresent()) {
      return answer(
          new Verdict.Accepted(ReshardingEntries.status(catalog, settings, initial).summary()));
    } else if (present.loading().isPresent() && running != 0) {
      return isBusy(name, running);
    } else if (shards == present.serving().shards()) {
      return answer(new Verdict.Accepted("keyspace %s keeps its %s".formatted(name, count)));
    }
    String message =
        "keyspace %s %s go from %s to %d".formatted(name, isDryRun ? "can" : "will", count, shards);
    return planner
        .preview(catalog, initial, shards)
        .thenApply(preview -> {
          if (preview.shortage().isPresent()) {
            return new Verdict.Impossible(
                "keyspace %s can't be resharded: %s".formatted(name, preview.shortage().get()));
          }
          Stream<String> needs = isDryRun ? preview.needs().stream() : Stream.empty();
          return new Verdict.Accepted(
              message, Stream.concat(needs, preview.obstacles().stream()).toList());
        });
  }

  /** Turns automatic growth on. Without a delay, growth that is needed starts at once. */
  CompletionStage<Verdict> grow(String name, long delayMillis) {
    return withKeyspace(
        name,
        (catalog, initial) -> {
          ReshardingRecord before = ReshardingEntries.read(catalog, name);
          Supplier<CompletionStage<Verdict>> retry = () -> grow(name, delayMillis);
          if (before.manual() && before.target() > 0) {
            return isBusy(name, before.target());
          } else if (delayMillis > 0) {
            ReshardingRecord later =
                before.growingFrom(client.deadline().clock().epochMillis() + delayMillis);
            var done =
                new Verdict.Accepted("keyspace %s: %s".formatted(name, later.postponement()));
            return write(
                ReshardingEntries.writeAuto(catalog, settings, name, later),
                () -> answer(done),
                retry);
          } else if (before.target() > 0) {
            return answer(
                new Verdict.Accepted(
                    ReshardingEntries.status(catalog, settings, initial).summary()));
          }
          return planner
              .preview(catalog, initial, 0)
              .thenCompose(preview -> growNow(catalog, name, preview, retry));
        });
  }

  private CompletionStage<Verdict> growNow(
      ClusterCatalog catalog,
      String name,
      ReshardingPlanner.Preview preview,
      Supplier<CompletionStage<Verdict>> retry) {
    ReshardingRecord growing = ReshardingEntries.read(catalog, name).growingFrom(0);
    boolean starts = preview.shards() > 0 && preview.shortage().isEmpty();
    var done =
        new Verdict.Accepted(
            "keyspace %s grows by itself".formatted(name)
                + (starts ? ", and will have %d shards".formatted(preview.shards()) : ""),
            preview.shortage().map(List::of).orElse(preview.obstacles()));
    return write(
        ReshardingEntries.writeAuto(
            catalog, settings, name, starts ? growing.started(preview.shards()) : growing),
        () -> answer(done),
        retry);
  }

  private static CompletionStage<Verdict> isBusy(String name, int target) {
    return impossible(
        "keyspace %1$s is being resharded to %2$d: wait for that, or run memdi keyspace reshard %1$s --cancel"
            .formatted(name, target));
  }

  CompletionStage<Verdict> cancel(String name) {
    return withKeyspace(
        name,
        (catalog, initial) -> {
          ReshardingStatus before = ReshardingEntries.status(catalog, settings, initial);
          return before.phase() == ReshardingStatus.Phase.IDLE
              ? impossible(
                  "keyspace %s is not being resharded: it has %s"
                      .formatted(name, Words.counted(before.shards(), "shard")))
              : setTarget(name, 0, () -> awaitCancellation(initial, before.shards()));
        });
  }

  /** Only the old shards know whether the switch came first, so this waits for the driver. */
  private CompletionStage<Verdict> awaitCancellation(Keyspace initial, int before) {
    Supplier<KeyspaceShards> present = () -> client.cache().get().keyspaces().shardsOf(initial);
    return client
        .upTo(CANCELS_IN)
        .deadline()
        .poll(() -> CompletableFuture.completedFuture(present.get().loading().isEmpty()))
        .thenApply(hasEnded -> {
          int shards = present.get().serving().shards();
          String has =
              "keyspace %s has %s".formatted(initial.name(), Words.counted(shards, "shard"));
          if (!hasEnded) {
            return new Verdict.Accepted(
                "the resharding will be cancelled unless it has switched already: see memdi status");
          }
          return shards == before
              ? new Verdict.Accepted("the resharding is cancelled: " + has)
              : new Verdict.Impossible("the resharding has switched already: " + has);
        });
  }

  private CompletionStage<Verdict> setTarget(
      String name, int shards, Supplier<CompletionStage<Verdict>> whenKnown) {
    return withKeyspace(
        name,
        (catalog, initial) -> {
          KeyspaceShards present = catalog.keyspaces().shardsOf(initial);
          boolean isReached = present.loading().isEmpty() && present.serving().shards() == shards;
          ReshardingRecord state =
              ReshardingEntries.read(catalog, name).requested(isReached ? 0 : shards);
          return write(
              ReshardingEntries.write(catalog, name, state),
              whenKnown,
              () -> setTarget(name, shards, whenKnown));
        });
  }

  /**
   * Retries after a conflict, which is common: the driver writes its progress to the same entry.
   */
  private CompletionStage<Verdict> write(
      Operation.Write write,
      Supplier<CompletionStage<Verdict>> whenKnown,
      Supplier<CompletionStage<Verdict>> retry) {
    return client.write(
        write,
        result -> client.acceptWhenSpread(result, "").thenCompose(_ -> whenKnown.get()),
        client.retrying(retry, "other commands keep changing the keyspaces"),
        "the command can be retried");
  }

  private CompletionStage<Verdict> withKeyspace(String name, Command command) {
    if (Keyspace.isInternal(name)) {
      return impossible("keyspace %s belongs to memdi itself".formatted(name));
    }
    return client
        .read(ENTRIES)
        .handle((catalog, failure) ->
            failure == null
                ? run(catalog, name, command)
                : impossible(CatalogClient.reason(failure)))
        .thenCompose(verdict -> verdict);
  }

  private CompletionStage<Verdict> run(ClusterCatalog catalog, String name, Command command) {
    for (Keyspace initial : ReshardingEntries.keyspaces(catalog, settings)) {
      if (initial.name().equals(name)) {
        return command.run(catalog, initial);
      }
    }
    return settings.hasKeyspace(name) || catalog.keyspaces().named(name).isPresent()
        ? impossible(
            "keyspace %s is leaderless, so it has no shards to change: its partitions spread over new nodes by themselves"
                .formatted(name))
        : answer(new Verdict.NotFound("there is no keyspace " + name));
  }
}
