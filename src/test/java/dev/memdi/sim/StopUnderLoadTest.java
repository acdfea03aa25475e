package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.node.NodeGuardian;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A planned stop leaves no write unknown, neither at the stopping node nor at the others. */
class StopUnderLoadTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final LinkProfile SLOW =
      LinkProfile.PERFECT.withDelay(Duration.ofMillis(100), Duration.ofMillis(100));

  private int keys;

  @ParameterizedTest
  @CsvSource({"true, 1000", "false, 1000", "false, 10"})
  void writesWaitWhileTheRemainingVoterCatchesUp(boolean leaderStops, int logEntries) {
    try (ReshardingRun run = start(logEntries)) {
      SimNode leader = run.leaderOf(0).machine();
      SimNode lagging = next(run, leader);
      SimNode sound = next(run, lagging);
      Disturbance cut = run.world.network().split(List.of(lagging));
      for (int i = 0; i < 100; i++) {
        CompletableFuture<Outcome> write = set(run, leader, 1500);
        run.await("a write", write::isDone);
      }
      run.world.network().worsen((from, to) -> from == lagging || to == lagging, SLOW);
      cut.heal();
      run.runMillis(500);

      SimNode stopped = leaderStops ? leader : sound;
      run.cluster.stop(stopped, () -> {});
      run.await("the stop", () -> !stopped.alive());
      long stoppedAt = run.world.nanos();
      var writes = List.of(set(run, leaderStops ? sound : leader, 1), set(run, lagging, 1));
      run.await("the outcomes", () -> writes.stream().allMatch(CompletableFuture::isDone));

      assertThat(writes).map(CompletableFuture::join).allMatch(Outcome.Done.class::isInstance);
      assertThat(run.world.nanos() - stoppedAt).isGreaterThan(TIMEOUT.toNanos());
    }
  }

  @Test
  void stoppingNodeRefusesItsBacklogAndAwaitsItsWritesInFlight() {
    try (ReshardingRun run = start(1000)) {
      SimNode follower = next(run, run.leaderOf(0).machine());
      List<CompletableFuture<Outcome>> writes = new ArrayList<>();
      for (int i = 0; i < 25; i++) {
        writes.add(set(run, follower, 100_000));
      }
      run.runMillis(1);

      assertThat(finish(run, follower)).as("writes are in flight").isTrue();
      run.await("the end", () -> writes.stream().allMatch(CompletableFuture::isDone));

      assertThat(finish(run, follower)).isFalse();
      assertThat(writes.subList(0, 21)).allMatch(it -> it.join() instanceof Outcome.Done);
      assertThat(writes.subList(21, 25)).allMatch(it -> isUnavailable(it.join()));
    }
  }

  @Test
  void stoppingNodeWithoutAMajorityDoesNotWaitForLongTimeouts() {
    try (ReshardingRun run = start(1000)) {
      SimNode leader = run.leaderOf(0).machine();
      next(run, leader).kill();
      next(run, next(run, leader)).kill();
      CompletableFuture<Outcome> proposed = set(run, leader, 1, Duration.ofHours(1));
      run.runMillis(6000);

      assertThat(finish(run, leader)).isFalse();
      assertThat(proposed).isNotDone();
    }
  }

  private static boolean isUnavailable(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal.Unavailable _);
  }

  private static ReshardingRun start(int logEntries) {
    String settings = "memdi.raft.snapshot { log-entries = %d, chunk-bytes = 500 }";
    Scenario scenario = Scenario.threeNodes().ofOneShard().withoutClients();
    ReshardingRun run = new ReshardingRun(1, scenario, settings.formatted(logEntries));
    run.runMillis(5000);
    return run;
  }

  private static SimNode next(ReshardingRun run, SimNode node) {
    return run.world.nodes().get((node.index() + 1) % 3);
  }

  private static boolean finish(ReshardingRun run, SimNode node) {
    CompletableFuture<Boolean> waits = new CompletableFuture<>();
    Cluster.Life life = run.cluster.life(node).orElseThrow();
    life.guardian().tell(new NodeGuardian.FinishRequests(waits::complete));
    run.await("the sessions answer", waits::isDone);
    return waits.join();
  }

  private CompletableFuture<Outcome> set(ReshardingRun run, SimNode node, int bytes) {
    return set(run, node, bytes, TIMEOUT);
  }

  private CompletableFuture<Outcome> set(
      ReshardingRun run, SimNode node, int bytes, Duration timeout) {
    byte[] value = new byte[bytes];
    run.world.random().nextBytes(value);
    Operation set = Operation.Set.of(Key.utf8("k" + keys++), Bytes.wrap(value));
    Request request = new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, timeout).patiently();
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    run.cluster.life(node).orElseThrow().routers().byDefault().submit(request, outcome::complete);
    return outcome;
  }
}
