package dev.memdi.resharding;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Seats;
import dev.memdi.api.jdk.Futures;
import dev.memdi.api.jdk.Words;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.catalog.entry.AssignmentEntries;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace.InitialVoter;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.resharding.copy.CopyAttempt;
import dev.memdi.resharding.core.DriverStep;
import dev.memdi.resharding.core.KeyspaceDriver;
import dev.memdi.resharding.core.Observation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes one keyspace, lets its {@link KeyspaceDriver} choose a step, executes the step, and
 * repeats that. It runs in the driver's actor, one step at a time.
 */
final class DriverLoop {
  private static final Logger LOG = LoggerFactory.getLogger(DriverLoop.class);
  private static final long REFUSED_MILLIS = 10_000;

  /** The catalog's entries that one step reads. Its write is conditional on them. */
  private record Basis(
      ClusterConditions cluster, KeyspaceShards shards, ReshardingRecord record, boolean auto) {}

  /** A change of any of these ends a sleep. */
  private record Inputs(
      List<ClusterView.Node> nodes, Set<String> draining, long keyspacesAge, long reshardingAge) {}

  private record Running(ShardGeneration generation, CopyAttempt attempt) {}

  private final Keyspace initial;
  private final ReshardingDriver.Parts parts;
  private final Mailbox mailbox;
  private final NodeSurveys surveys;
  private final Supplier<ClusterConditions> latest;
  private final ShardRequests requests;
  private final KeyspaceDriver driver;
  private Optional<Running> running = Optional.empty();
  private @Nullable Inputs observed;
  private long written; // the next step needs a catalog with this revision
  private boolean isBusy;
  private boolean isStopped;

  DriverLoop(
      Keyspace initial,
      ReshardingDriver.Parts parts,
      Mailbox mailbox,
      NodeSurveys surveys,
      Supplier<ClusterConditions> latest) {
    this.initial = initial;
    this.parts = parts;
    this.mailbox = mailbox;
    this.surveys = surveys;
    this.latest = latest;
    this.requests = new ShardRequests(parts.routers());
    this.driver =
        new KeyspaceDriver(
            parts.settings().growAfter(), parts.settings().dropAfter(), parts.rules());
  }

  /** Ends a sleep if the nodes or the keyspace have changed. */
  void wake() {
    if (!inputs().equals(observed)) {
      observe();
    }
  }

  private Inputs inputs() {
    ClusterConditions cluster = latest.get();
    ClusterCatalog catalog = cluster.catalog();
    return new Inputs(
        cluster.view().nodes(),
        catalog.draining(),
        catalog.ageOf(ClusterCatalog.KEYSPACES),
        catalog.ageOf(ReshardingEntries.keyOf(initial.name())));
  }

  void stop() {
    isStopped = true;
    mailbox.cancel(timer());
    stopCopy();
  }

  private String timer() {
    return "keyspace " + initial.first();
  }

  private void stopCopy() {
    running.ifPresent(copy -> copy.attempt.stop());
    running = Optional.empty();
  }

  private void observe() {
    ClusterConditions cluster = latest.get();
    ClusterCatalog catalog = cluster.catalog();
    if (isBusy || catalog.epoch() <= written) {
      return;
    }
    isBusy = true;
    observed = inputs();
    Basis basis =
        new Basis(
            cluster,
            catalog.keyspaces().shardsOf(initial),
            ReshardingEntries.read(catalog, initial.name()),
            ReshardingEntries.isAuto(catalog, parts.cluster(), initial));
    if (!running.map(Running::generation).equals(basis.shards.loading())) {
      stopCopy();
    }
    Optional<Observation.Copy> copy =
        running
            .map(own -> own.attempt.progress())
            .map(own ->
                new Observation.Copy(
                    own.copiedBytes(), own.totalBytes(), own.ready(), own.failure()));
    var loading = loading(basis.shards, copy);
    var retired = retired(basis.shards);
    var obstacle = obstacle(basis, copy);
    CompletionStage<Observation> observation =
        surveys
            .ask(cluster.view())
            .thenApply(answers -> cluster.survey(initial, answers))
            .thenCompose(survey ->
                obstacle.thenCompose(why ->
                    loading.thenCombine(
                        retired,
                        (next, old) ->
                            new Observation(
                                basis.shards.serving().applyTo(initial),
                                basis.record,
                                basis.auto,
                                parts.clock().epochMillis(),
                                survey,
                                why,
                                next,
                                old))));
    after(observation, seen -> execute(driver.next(seen, now()), basis));
  }

  private CompletionStage<Optional<Observation.Loading>> loading(
      KeyspaceShards shards, Optional<Observation.Copy> copy) {
    return shards.loading().isEmpty()
        ? nothing()
        : requests
            .toFirst(shards.serving(), ShardStatus.QUERY)
            .thenApply(status ->
                shards
                    .loading()
                    .map(next ->
                        new Observation.Loading(next, status.map(ShardStatus::lifecycle), copy)));
  }

  private CompletionStage<Optional<Observation.Retired>> retired(KeyspaceShards shards) {
    if (shards.retired().isEmpty() || shards.loading().isPresent()) {
      return nothing();
    }
    ShardGeneration oldest = shards.retired().getFirst();
    return requests
        .toAll(oldest, ShardStatus.QUERY)
        .thenCombine(
            requests.toAll(shards.serving(), ShardStatus.QUERY),
            (old, serving) -> Optional.of(new Observation.Retired(oldest, old, serving)));
  }

  /** Asks the shards only before a start or a switch, so that idle shards stay idle. */
  private CompletionStage<Optional<String>> obstacle(Basis basis, Optional<Observation.Copy> copy) {
    boolean starts = basis.shards.loading().isEmpty() && basis.record.target() > 0;
    if (!starts && copy.filter(Observation.Copy::ready).isEmpty()) {
      return nothing();
    }
    Optional<String> excess =
        starts ? basis.cluster.excess(initial, basis.record.target()) : Optional.empty();
    return requests.obstacle(basis.shards.serving()).thenApply(own -> excess.or(() -> own));
  }

  private static <T> CompletionStage<Optional<T>> nothing() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  private void execute(DriverStep step, Basis basis) {
    KeyspaceShards shards = basis.shards;
    String name = initial.name();
    switch (step) {
      case DriverStep.Sleep(long millis) -> sleep(millis);
      case DriverStep.Update(var record) ->
          write(ReshardingEntries.write(basis.cluster.catalog(), name, record), () -> {});
      case DriverStep.Begin begin -> begin(begin, basis);
      case DriverStep.Switch() -> trySwitch();
      case DriverStep.Cancel(var loading) -> {
        stopCopy();
        after(
            requests.toFirst(shards.serving(), new ReshardingMessage.Cancel(loading).operation()),
            _ -> sleep(KeyspaceDriver.POLL));
      }
      case DriverStep.Discard(var record) -> {
        String why =
            record.failures().count() == 0 ? "its target has changed" : record.failures().last();
        write(
            change(basis, shards.cancelled(), record, List.of()),
            () -> LOG.info("keyspace {}: cancelled the copy: {}", name, why));
      }
      case DriverStep.Adopt(var successor) ->
          write(
              change(basis, shards.withLoading(Optional.of(successor)), basis.record, List.of()),
              () -> {});
      case DriverStep.Finish(var record) -> finish(record, basis);
      case DriverStep.Reopen() ->
          afterAll(
              shards.serving(), new ReshardingMessage.Open(), () -> sleep(KeyspaceDriver.POLL));
      case DriverStep.Drop(var old, var sessions) -> {
        ReshardingRecord record = basis.record.with(ReshardingRecord.Progress.NONE);
        afterAll(
            shards.serving(),
            new ReshardingMessage.CloseSessions(sessions),
            () -> write(change(basis, shards.dropped(old), record, List.of()), () -> {}));
      }
    }
  }

  private void begin(DriverStep.Begin step, Basis basis) {
    int first = basis.cluster.catalog().keyspaces().next();
    List<List<InitialVoter>> voters = new ArrayList<>();
    List<Operation.Change> assignments = new ArrayList<>();
    for (Seats seats : step.withFirstShardOn(basis.cluster.catalog().primary())) {
      CatalogEntry entry =
          AssignmentEntries.with(
              CatalogEntry.EMPTY, seats, seats.nodes(), "adopted", parts.clock().epochMillis());
      assignments.add(
          Operation.Set.of(ClusterCatalog.keyOfShard(first + voters.size()), entry.toBytes()));
      voters.add(
          seats.nodes().stream()
              .map(name -> basis.cluster.view().named(name).orElseThrow())
              .map(node -> new InitialVoter(node.id(), node.address()))
              .toList());
    }
    ShardGeneration from = basis.shards.serving();
    ShardGeneration to = new ShardGeneration(first, voters.size());
    // Only the driver whose write has certainly succeeded copies. Otherwise it cancels the attempt.
    write(
        change(basis, basis.shards.begin(first, voters), step.record(), assignments),
        () -> {
          LOG.info(
              "keyspace {}: copying {} into {}",
              initial.name(),
              Words.counted(from.shards(), "shard"),
              to.shards());
          running = Optional.of(new Running(to, parts.copies().start(from, to)));
        });
  }

  private void trySwitch() {
    after(
        Futures.of(running.orElseThrow().attempt::trySwitch),
        end -> {
          driver.switchEnded(end.pause(), end.problem(), now());
          sleep(1);
        });
  }

  private void finish(ReshardingRecord record, Basis basis) {
    stopCopy();
    KeyspaceShards next = basis.shards.switched();
    String change =
        "%s from %s to %d"
            .formatted(
                initial.name(),
                Words.counted(basis.shards.serving().shards(), "shard"),
                next.serving().shards());
    String self = parts.peers().self().name();
    var operation =
        ClusterCatalog.recording(parts.clock().epochMillis(), self, "resharded", change);
    afterAll(
        next.serving(),
        new ReshardingMessage.Open(),
        () ->
            write(
                change(basis, next, record, List.of(operation)),
                () -> LOG.info("resharded keyspace {}", change)));
  }

  private Operation.Write change(
      Basis basis, KeyspaceShards shards, ReshardingRecord record, List<Operation.Change> further) {
    List<Operation.Change> changes = new ArrayList<>(further);
    changes.add(ReshardingEntries.change(basis.cluster.catalog(), initial.name(), record));
    return basis.cluster.catalog().setShards(shards, parts.peers().self(), changes);
  }

  /** Continues only if every shard has applied the message. */
  private void afterAll(ShardGeneration generation, ReshardingMessage message, Runnable next) {
    after(
        requests.toAll(generation, message.operation()),
        answers -> {
          if (answers.size() == generation.shards()) {
            next.run();
          } else {
            sleep(KeyspaceDriver.POLL);
          }
        });
  }

  private void write(Operation.Write write, Runnable whenDone) {
    after(
        Futures.<Outcome>of(done -> parts.catalog().submit(ClusterCatalog.request(write), done)),
        outcome -> {
          if (outcome instanceof Outcome.Done done) {
            written = ClusterCatalog.revision(done.result()).index();
            whenDone.run();
          } else if (outcome instanceof Outcome.Refused(Refusal why)
              && (why instanceof Refusal.TooLarge || why instanceof Refusal.Invalid)) {
            LOG.warn(
                "keyspace {}: the catalog refuses a step of the resharding: {}",
                initial.name(),
                why.message());
            sleep(REFUSED_MILLIS);
            return;
          }
          sleep(KeyspaceDriver.POLL);
        });
  }

  private <T> void after(CompletionStage<T> stage, Consumer<T> next) {
    var _ =
        stage.whenComplete((value, failure) ->
            mailbox.run(() -> {
              if (failure != null) {
                throw new IllegalStateException("keyspace " + initial.name(), failure);
              } else if (!isStopped) {
                next.accept(value);
              }
            }));
  }

  private void sleep(long millis) {
    isBusy = false;
    mailbox.schedule(timer(), Duration.ofMillis(millis), this::observe);
    wake();
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(parts.clock().nanos());
  }
}
