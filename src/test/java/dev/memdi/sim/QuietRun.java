package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Three nodes without faults, whose leader has a lease and the key {@link #OLD}. */
final class QuietRun implements AutoCloseable {
  static final Key OLD = Key.utf8("old");

  final World world = new World(1, RunTrace.ofHash());
  final Watchers watchers;
  final Cluster cluster;
  final SimNode leader;
  final SimNode follower;
  final SimNode third;

  QuietRun(Scenario scenario) {
    watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    cluster = new Cluster(world, scenario, watchers);
    cluster.remind();
    await(() -> cluster.isWhole(3));
    world.run(Duration.ofSeconds(6)); // all nodes have the view, and the leader stays
    leader = cluster.leaderOf(0).orElseThrow();
    List<SimNode> others = new ArrayList<>(world.nodes());
    others.remove(leader);
    follower = others.getFirst();
    third = others.getLast();
    result(ask(leader, Operation.Set.of(OLD, Bytes.utf8("v"))));
  }

  /** Writes through the follower. The leader hears nothing after it has appended the write. */
  void writeUnacknowledged(Operation write) {
    long before = leading().log().lastIndex();
    result(appendUnacknowledged(write));
    assertThat(leading().commit()).as("the leader's commit index").isEqualTo(before);
  }

  CompletableFuture<Outcome> appendUnacknowledged(Operation write) {
    long before = leading().log().lastIndex();
    var answer = ask(follower, write);
    await(() -> leading().log().lastIndex() > before);
    world.network().deafen(leader);
    return answer;
  }

  /** After this, a script takes only one entry. */
  void beginCoordinator() {
    result(ask(leader, TransactionClients.script("return 0", List.of(), "")));
  }

  RaftCore leading() {
    for (var replica : watchers.of(0)) {
      if (replica.core().isLeader()) {
        return replica.core();
      }
    }
    throw new AssertionError("there is no leader");
  }

  CompletableFuture<Outcome> ask(SimNode node, Operation operation) {
    return ask(node, operation, Consistency.LINEARIZABLE);
  }

  CompletableFuture<Outcome> ask(SimNode node, Operation operation, Consistency consistency) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    var request = new Request(operation, Ack.QUORUM, consistency, Duration.ofSeconds(10));
    cluster.life(node).orElseThrow().routers().byDefault().submit(request, outcome::complete);
    return outcome;
  }

  Result result(CompletableFuture<Outcome> outcome) {
    return done(outcome).result();
  }

  Outcome.Done done(CompletableFuture<Outcome> outcome) {
    await(outcome::isDone);
    assertThat(outcome.resultNow()).isInstanceOf(Outcome.Done.class);
    return (Outcome.Done) outcome.resultNow();
  }

  void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofSeconds(30))).isTrue();
  }

  @Override
  public void close() {
    world.close();
  }
}
