package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.cluster.admission.Identity;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Three nodes that check each other's directories, with a Raft and a leaderless keyspace. */
final class CheckedCluster implements AutoCloseable {
  private static final Scenario SCENARIO =
      Scenario.threeNodes().ofOneShard().onDisk().withoutClients();
  private static final Config KEYSPACES =
      ConfigFactory.parseString(
          "memdi.keyspaces = [{name = default}, {name = carts, mode = leaderless, durability = sync}]");
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final Key KEY = Key.utf8("a");
  private static final Key FOREIGN = Key.utf8("foreign");

  final World world;
  final SimDirectories directories;
  final Cluster cluster;
  private final Watchers watchers;

  CheckedCluster(long seed, SimDirectories directories) {
    this.world = new World(seed, RunTrace.ofHash());
    this.directories = directories;
    this.watchers = new Watchers(world, new Coverage(), SCENARIO.bug().lossRules());
    this.cluster =
        new Cluster(world, SCENARIO, watchers, false, KEYSPACES, Optional.of(directories));
    cluster.remind();
  }

  SimNode n(int number) {
    return world.node("n" + number);
  }

  /** Adds a machine with that directory and the name of that node. */
  SimNode machineFor(String node, SimDirectories.Image directory) {
    SimNode spare = cluster.addMachine("spare");
    directories.options(spare.name()).node = node;
    directories.restore(spare, directory);
    return spare;
  }

  void start(SimNode... machines) {
    List.of(machines).forEach(cluster::start);
  }

  /** An operator returns to some snapshots, and accepts the loss of later writes. */
  void forgetHistory() {
    watchers.stopWatching();
  }

  void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, WITHIN)).as("%s%n%s", what, cluster.describe()).isTrue();
  }

  boolean haveOneId() {
    List<String> ids =
        List.of(n(1), n(2), n(3)).stream()
            .map(directories::identity)
            .map(Identity::cluster)
            .toList();
    return !ids.contains("") && ids.stream().distinct().count() == 1;
  }

  void awaitWell() {
    await("three voters with one ID", () -> cluster.isWhole(3) && haveOneId());
    awaitLeaderless();
  }

  /** Leaderless replicas may be ready later than the shard. A read of all needs each of them. */
  void awaitLeaderless() {
    long deadline = world.nanos() + WITHIN.toNanos();
    for (SimNode edge : List.of(n(1), n(2), n(3))) {
      while (!readsFromAll(edge)) {
        assertThat(world.nanos())
            .as("%s reads from all replicas in time", edge)
            .isLessThan(deadline);
        world.run(Duration.ofMillis(100));
      }
    }
  }

  private boolean readsFromAll(SimNode edge) {
    CompletableFuture<Outcome> answer =
        submit(
            edge,
            "carts",
            new Request(
                new Operation.Get(KEY), Ack.QUORUM, Consistency.ALL, Duration.ofSeconds(1)));
    await("the read ends", answer::isDone);
    return answer.resultNow() instanceof Outcome.Done;
  }

  /** In both keyspaces. */
  void write(SimNode edge, String value) {
    ask(edge, "default", Operation.Set.of(KEY, Bytes.utf8(value)));
    ask(edge, "carts", Operation.Set.of(KEY, Bytes.utf8(value)));
  }

  void reads(SimNode edge, String value) {
    for (String keyspace : List.of("default", "carts")) {
      assertThat(ask(edge, keyspace, new Operation.Get(KEY)))
          .as("the last write is read in %s", keyspace)
          .isInstanceOfSatisfying(
              Result.Found.class,
              found ->
                  assertThat(found.value().utf8()).as("the last write is read").isEqualTo(value));
    }
  }

  void writeForeignKey(SimNode edge) {
    ask(edge, "carts", Operation.Set.of(FOREIGN, Bytes.utf8("v")));
    world.run(Duration.ofSeconds(1));
  }

  void lacksForeignKey(SimNode edge) {
    CompletableFuture<Outcome> answer = submit(edge, "carts", new Operation.Get(FOREIGN));
    await("the read ends", answer::isDone);
    assertThat(answer.resultNow() instanceof Outcome.Done(Result.Found _, _))
        .as("a key of another cluster is found")
        .isFalse();
  }

  /** Resumes a process whose place another one has taken. Returns its answer to a read. */
  CompletableFuture<Outcome> resumeSuperseded(SimNode machine) {
    watchers.supersede(machine.name());
    machine.resume();
    return submit(machine, "default", new Operation.Get(KEY));
  }

  /** The process ends by itself, and its directory is as it was. */
  void isRefused(SimNode machine, String reason, SimDirectories.Image directory) {
    await(machine + " ends", () -> !machine.alive());
    assertThat(directories.refusal(machine).orElse("")).contains(reason);
    assertThat(directories.copy(machine).equals(directory))
        .as("its directory is untouched")
        .isTrue();
  }

  private CompletableFuture<Outcome> submit(SimNode edge, String keyspace, Operation operation) {
    Consistency consistency =
        keyspace.equals("carts") ? Consistency.QUORUM : Consistency.LINEARIZABLE;
    return submit(
        edge, keyspace, new Request(operation, Ack.QUORUM, consistency, Duration.ofSeconds(20)));
  }

  private CompletableFuture<Outcome> submit(SimNode edge, String keyspace, Request request) {
    await(edge + " runs", () -> cluster.life(edge).isPresent());
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    Cluster.Life life = cluster.life(edge).orElseThrow();
    edge.schedule(
        Duration.ZERO, () -> life.routers().home(keyspace).submit(request, answer::complete));
    return answer;
  }

  private Result ask(SimNode edge, String keyspace, Operation operation) {
    CompletableFuture<Outcome> answer = submit(edge, keyspace, operation);
    await("the request ends", answer::isDone);
    assertThat(answer.resultNow())
        .as("%s in %s", operation, keyspace)
        .isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done) answer.resultNow()).result();
  }

  @Override
  public void close() {
    world.close();
  }
}
