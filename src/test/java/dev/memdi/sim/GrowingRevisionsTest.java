package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.RevisionsOnlyGrow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Shards restart empty or lose entries. Revisions must keep growing, and watches must get a gap.
 */
class GrowingRevisionsTest {
  private static final Scenario IN_MEMORY = Scenario.threeNodes().ofOneShard().withoutClients();
  private static final Key LOCK = Key.utf8("lock");
  private static final Duration LATER = Duration.ofMinutes(1);
  private static final Duration BEHIND = Duration.ofDays(-400);

  private static final Bug COUNTS_ON =
      Bug.of(
          "begins each term at the next index",
          new SafetyRules() {
            @Override
            public long termSkipsTo(long floor, long lastIndex, long silentMillis, boolean lossy) {
              return lastIndex + 1;
            }
          });

  private static final Bug TRUSTS_CLOCK =
      Bug.of(
          "skips to the wall clock only",
          new SafetyRules() {
            @Override
            public long termSkipsTo(long floor, long lastIndex, long silentMillis, boolean lossy) {
              return floor;
            }
          });

  private final RevisionsOnlyGrow revisions = new RevisionsOnlyGrow();

  @Test
  void revisionsGrowAndWatchGetsGapAfterNewStartInMemory() {
    startAgain(IN_MEMORY);
  }

  @Test
  void shardThatCountsFromOneAgainIsNoticed() {
    assertThatThrownBy(() -> startAgain(IN_MEMORY.with(COUNTS_ON)))
        .hasMessageContaining("RevisionsOnlyGrow");
  }

  private void startAgain(Scenario scenario) {
    long paused;
    try (Run first = new Run(scenario, Duration.ZERO, "")) {
      paused = first.write(20) + 1;
    }
    try (Run second = new Run(scenario, LATER, "")) {
      second.write(30);
      Changes resumed = second.changes(paused);
      assertThat(resumed.gap()).isTrue();
      assertThat(resumed.events()).hasSize(30);
      assertThat(second.changes(22).gap()).as("a token of release 0.1.0").isTrue();
      assertThat(second.changes(1).gap()).as("from the start").isFalse();
    }
  }

  @Test
  void revisionsGrowAfterRestoreIntoMoreShardsWithClocksBehind() {
    restore(true);
  }

  @Test
  void restoreThatRaisesNothingIsNoticed() {
    assertThatThrownBy(() -> restore(false)).hasMessageContaining("revision of lock falls");
  }

  private void restore(boolean raises) {
    try (Run old = new Run(IN_MEMORY, Duration.ZERO, "")) {
      old.write(5);
    }
    Revision backup = new Revision(revisions.highest());
    try (Run restored = new Run(IN_MEMORY, BEHIND, "memdi.cluster.shards = 3")) {
      for (int each = 0; raises && each < 3; each++) {
        int shard = each;
        Optional<Refusal> refusal =
            restored.ask(done -> restored.router().raise(shard, backup, LATER, done));
        assertThat(refusal).isEmpty();
      }
      restored.write(5);
    }
  }

  @Test
  void lostRevisionsAreNotUsedAgainAfterAcceptedLossWithClocksSetBack() {
    acceptLoss(IN_MEMORY.lagging());
  }

  @Test
  void lossThatOnlyTrustsTheClockIsNoticed() {
    assertThatThrownBy(() -> acceptLoss(IN_MEMORY.lagging().with(TRUSTS_CLOCK)))
        .hasMessageContaining("RevisionsOnlyGrow");
  }

  private void acceptLoss(Scenario scenario) {
    try (Run run = new Run(scenario, Duration.ZERO, "memdi.cluster.on-majority-loss = continue")) {
      long lost = loseLastWrite(run);
      run.write(5);
      assertThat(run.changes(lost + 1).gap()).isTrue();
    }
  }

  /** Returns the lost revision. A power failure may spare a write, so it can take several. */
  private static long loseLastWrite(Run run) {
    for (int failures = 0; failures < 10; failures++) {
      long last = run.write(5);
      for (SimNode node : run.world.nodes()) {
        node.kill();
        node.clock().skew(BEHIND);
      }
      run.world.nodes().forEach(run.cluster::start);
      run.awaitWhole();
      Outcome read = run.submit(run.router(), new Operation.Get(LOCK), Ack.QUORUM);
      if (!read.toString().contains("" + last)) {
        return last;
      }
    }
    throw new AssertionError("no power failure has lost the last write");
  }

  @Test
  void revisionsOfDeposedLeaderAreNotUsedAgainAndWatchGetsNoGap() {
    depose(IN_MEMORY);
  }

  @Test
  void successorThatUsesThemAgainIsNoticed() {
    assertThatThrownBy(() -> depose(IN_MEMORY.with(COUNTS_ON))).hasMessageContaining("used twice");
  }

  private void depose(Scenario scenario) {
    try (Run run = new Run(scenario, Duration.ZERO, "")) {
      long position = run.write(1) + 1;
      SimNode leader = run.cluster.leaderOf(0).orElseThrow();
      Router deposed = run.cluster.life(leader).orElseThrow().router(LOCK);
      run.world.network().mute(leader);
      for (int i = 0; i < 5; i++) {
        assertThat(run.submit(deposed, Operation.Set.of(LOCK, Bytes.EMPTY), Ack.LEADER))
            .isInstanceOf(Outcome.Done.class);
      }
      leader.kill();
      run.write(5);
      Changes resumed = run.changes(position);
      assertThat(resumed.gap()).isFalse();
      assertThat(resumed.events()).hasSize(5);
    }
  }

  /** One life of a cluster. */
  private final class Run implements AutoCloseable {
    final World world = new World(1, RunTrace.ofHash());
    final Cluster cluster;

    Run(Scenario scenario, Duration clocks, String settings) {
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      revisions.nextLife();
      watchers.checkOnly(revisions);
      cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(settings));
      world.nodes().forEach(node -> node.clock().skew(clocks));
      cluster.remind();
      awaitWhole();
    }

    void awaitWhole() {
      await(() -> cluster.isWhole(3));
      world.run(Duration.ofSeconds(1));
    }

    Router router() {
      return cluster.lives().iterator().next().router(LOCK);
    }

    /** Sets the key that often, and returns its last revision. */
    long write(int times) {
      long revision = 0;
      for (int i = 0; i < times; i++) {
        Outcome outcome = submit(router(), Operation.Set.of(LOCK, Bytes.EMPTY), Ack.QUORUM);
        revision = ((Result.Written) ((Outcome.Done) outcome).result()).revision().index();
      }
      return revision;
    }

    Outcome submit(Router router, Operation operation, Ack ack) {
      Request request =
          new Request(operation, ack, Consistency.LINEARIZABLE, Duration.ofSeconds(20));
      return ask(done -> router.submit(request, done));
    }

    Changes changes(long from) {
      world.run(Duration.ofSeconds(1)); // until the followers have applied all
      return ask(done -> router().changes(0, Bytes.EMPTY, from, done));
    }

    <T> T ask(Consumer<Consumer<T>> question) {
      List<T> answers = new ArrayList<>();
      question.accept(answers::add);
      await(() -> !answers.isEmpty());
      return answers.getFirst();
    }

    private void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, Duration.ofSeconds(30))).as(cluster::describe).isTrue();
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
