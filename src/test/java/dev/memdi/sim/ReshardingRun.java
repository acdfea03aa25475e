package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.raft.Replicator;
import dev.memdi.resharding.ReshardingDriver;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.WithheldMessages;
import dev.memdi.sim.engine.World;
import dev.memdi.store.transaction.TransactionCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster whose default keyspace a test reshards, phase by phase.
 *
 * <pre>
 *   run.reshard(3);
 *   run.runTo(Phase.READY); // the switch waits until the next phase is asked for
 *   run.call("SET a 1");
 *   run.runTo(Phase.RECORDED);
 * </pre>
 */
final class ReshardingRun implements AutoCloseable {
  static final String SETTINGS =
      "memdi { resharding.drop-after = 10s, store.history-bytes = 4MiB }\n";

  private static final Duration WITHIN = Duration.ofMinutes(3);

  /** The sessions of Java clients delay a drop. */
  private static final Duration DROP_WITHIN = Duration.ofMinutes(15);

  enum Phase {
    /** The catalog lists the new shards. */
    CREATED,
    /** A new shard has applied a load. */
    COPYING,
    /** The copy has caught up, and the coordinator is about to get the request to switch. */
    READY,
    LOCKED,
    /** Old shard 0 has retired. */
    COMMITTED,
    /** All old shards have retired. */
    RETIRED,
    /** A new shard is open. */
    OPENED,
    /** The catalog names the new shards as serving. */
    RECORDED,
    DROPPED
  }

  final World world;
  final Watchers watchers;
  final Cluster cluster;
  final Reshardings reshardings;
  private final int voters;
  private ShardGeneration from;
  private @Nullable WithheldMessages heldSwitch;

  ReshardingRun(long seed, Scenario scenario) {
    this(seed, scenario, "");
  }

  ReshardingRun(long seed, Scenario scenario, String settings) {
    world = new World(seed, RunTrace.ofHash());
    watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    cluster =
        new Cluster(
            world, scenario, watchers, true, ConfigFactory.parseString(SETTINGS + settings));
    reshardings = new Reshardings(world, cluster, watchers);
    voters = Math.min(scenario.nodes(), scenario.replicas());
    from = reshardings.live();
    cluster.remind();
    awaitWhole();
    await(
        "all nodes are in the catalog",
        () ->
            cluster.lives().stream()
                .allMatch(life -> life.catalog().orElseThrow().cached().get().has(life.id())));
  }

  /** Returns when the catalog has the request. */
  void reshard(int shards) {
    from = reshardings.live();
    request(shards);
  }

  void cancel() {
    request(0);
  }

  private void request(int target) {
    for (int attempt = 0; attempt < 20; attempt++) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      reshardings.request(anyNode(), target, outcome::complete);
      await("the catalog answers", outcome::isDone);
      if (outcome.resultNow() instanceof Outcome.Done) {
        return;
      }
      runMillis(100);
    }
    throw new AssertionError("the catalog takes no request\n" + reshardings.describe());
  }

  /** Runs until the last requested resharding has just reached a phase. */
  void runTo(Phase phase) {
    if (heldSwitch == null && (phase == Phase.READY || phase == Phase.LOCKED)) {
      heldSwitch = world.withhold((_, _, message) -> message instanceof CoordinatorActor.Retire);
      await("the copy is ready", heldSwitch::hasAny);
    }
    if (phase.compareTo(Phase.READY) > 0) {
      allowSwitch();
    }
    await(
        "the phase " + phase,
        () -> hasReached(phase),
        phase == Phase.DROPPED ? DROP_WITHIN : WITHIN);
  }

  void allowSwitch() {
    if (heldSwitch != null) {
      heldSwitch.heal();
      heldSwitch = null;
    }
  }

  private boolean hasReached(Phase phase) {
    KeyspaceShards listed = reshardings.inCatalog();
    ShardGeneration live = reshardings.live();
    return switch (phase) {
      case CREATED, READY -> listed.loading().isPresent();
      case COPYING ->
          listed.loading().stream().flatMap(this::lifecycles).anyMatch(it -> !it.loads().isEmpty());
      case LOCKED ->
          IntStream.range(from.first(), from.end()).allMatch(reshardings.shards::isLockedWhole);
      case COMMITTED -> live.isAfter(from);
      case RETIRED -> lifecycles(from).allMatch(ShardLifecycle::isRetired);
      case OPENED -> live.isAfter(from) && lifecycles(live).anyMatch(ShardLifecycle::isOpen);
      case RECORDED -> listed.serving().isAfter(from);
      case DROPPED -> !listed.listed().contains(from);
    };
  }

  private Stream<ShardLifecycle> lifecycles(ShardGeneration generation) {
    return IntStream.range(generation.first(), generation.end())
        .mapToObj(reshardings.shards::lifecycleOf);
  }

  /** Stops the drivers of all nodes, as an outage of the catalog does. */
  WithheldMessages pauseDrivers() {
    return world.withhold((_, _, message) -> message instanceof ReshardingDriver.Command);
  }

  /** Withholds the bursts with that kind of {@link CommitMessage} or {@link ReshardingMessage}. */
  WithheldMessages withhold(Class<?> kind) {
    return world.withhold((_, _, message) ->
        message instanceof Replicator.Write write
            && messagesIn(write.burst()).stream().anyMatch(kind::isInstance));
  }

  static List<Object> messagesIn(Burst burst) {
    List<Object> messages = new ArrayList<>();
    for (BurstDecoder writes = new BurstDecoder(burst); writes.hasNext(); ) {
      if (writes.next() instanceof LoggedCommand.Client client
          && client.write() instanceof Operation.Coordination(Bytes bytes)) {
        messages.add(
            ReshardingCodec.isMessage(bytes)
                ? ReshardingCodec.readMessage(bytes)
                : TransactionCodec.readMessage(bytes));
      }
    }
    return messages;
  }

  /** The same node, as long as it runs. */
  Cluster.Life anyNode() {
    await("a node runs", () -> !cluster.lives().isEmpty());
    return cluster.lives().iterator().next();
  }

  Cluster.Life nodeOtherThan(Cluster.Life... others) {
    return cluster.lives().stream()
        .filter(life -> !List.of(others).contains(life))
        .findFirst()
        .orElseThrow();
  }

  Cluster.Life leaderOf(int shard) {
    await("shard " + shard + " has a leader", () -> cluster.leaderOf(shard).isPresent());
    return cluster.leaderOf(shard).flatMap(cluster::life).orElseThrow();
  }

  CompletableFuture<Outcome> submit(Cluster.Life life, Request request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    life.routers().byDefault().submit(request, outcome::complete);
    return outcome;
  }

  CompletableFuture<Outcome> submit(Cluster.Life life, Operation operation) {
    return submit(life, TransactionClients.request(operation).within(Duration.ofSeconds(15)));
  }

  Result result(CompletableFuture<Outcome> outcome) {
    await("a request ends", outcome::isDone);
    assertThat(outcome.resultNow()).as("the keyspace serves").isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done) outcome.resultNow()).result();
  }

  Result call(Operation operation) {
    return result(submit(anyNode(), operation));
  }

  /** Runs a Redis command. */
  ReplyValue call(String command) {
    return new QueueClients(world).call(anyNode(), command);
  }

  void runMillis(long millis) {
    world.run(Duration.ofMillis(millis));
  }

  void awaitWhole() {
    await("all shards have their voters", () -> cluster.isWhole(voters));
  }

  void await(String what, BooleanSupplier condition) {
    await(what, condition, WITHIN);
  }

  private void await(String what, BooleanSupplier condition, Duration within) {
    if (!world.runUntil(condition, within)) {
      throw new AssertionError(
          "not within %s: %s%n%s".formatted(within, what, reshardings.describe()));
    }
  }

  @Override
  public void close() {
    world.close();
  }
}
