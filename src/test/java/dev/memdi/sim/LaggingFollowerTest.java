package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.durable.journal.EmbeddedJournal;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.StepResult;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients overwrite a few keys. A log has 128 KiB in memory, and 256 KiB on disk. */
class LaggingFollowerTest {
  private static final int KIB = 1 << 10;
  private static final int VALUE = 4 * KIB;
  private static final String SETTINGS =
      """
      memdi.limits.memory = 1MiB
      memdi.cluster.rebalance-after = 1h
      memdi.raft {
        batch-bytes = 16KiB, window-bytes = 32KiB
        snapshot { log-entries = 200000, log-bytes = 256KiB, chunk-bytes = 32KiB }
      }
      """;

  private final World world = new World(1, RunTrace.ofHash());
  private final List<Outcome> errors = new ArrayList<>();
  private final Map<String, Long> commits = new HashMap<>(); // by node
  private final List<Boolean> followedOnDisk = new ArrayList<>(); // for each snapshot to send
  private Cluster cluster;
  private SimNode leader;
  private SimNode follower;
  private int keys = 8;
  private int left;
  private int unanswered;
  private int snapshots;
  private long largestLog;
  private long slowestWrite;

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void leaderSlowsItsWritesForASlowVoterInMemory() {
    start(Scenario.threeNodes());
    slowFollower();

    write(1024 * KIB);

    assertCatchesUpWithoutSnapshot();
  }

  @Test
  void leaderSlowsItsWritesForASlowVoterOnDisk() {
    start(Scenario.threeNodes().onDisk());
    slowFollower();

    write(1536 * KIB);

    assertCatchesUpWithoutSnapshot();
  }

  /** The leader saves a snapshot of its own meanwhile. */
  @Test
  void restartedFollowerCatchesUpFromTheLogOnDisk() {
    start(Scenario.threeNodes().onDisk());
    follower.kill();
    write(300 * KIB);

    cluster.start(follower);

    assertCatchesUpWithoutSnapshot();
  }

  @Test
  void deposedLeaderGetsTheEntriesThatReplaceItsOwnFromTheLogOnDisk() {
    start(Scenario.threeNodes().onDisk());
    SimNode deposed = leader;
    var split = world.network().split(List.of(deposed));
    for (int i = 0; i < 16; i++) {
      submit(_ -> {});
      world.run(Duration.ofMillis(10));
    }
    await(() -> cluster.leaderOf(0).filter(node -> node != deposed).isPresent());
    leader = cluster.leaderOf(0).orElseThrow();
    follower = deposed;
    write(300 * KIB);
    slowestWrite = 0;

    split.heal();

    assertCatchesUpWithoutSnapshot();
  }

  @Test
  void nextLeaderContinuesFromItsOwnLogOnDisk() {
    start(Scenario.threeNodes().onDisk());
    follower.kill();
    write(152 * KIB);
    long before = commits.get(follower.name());
    slowFollower();
    cluster.start(follower);
    await(() -> commits.get(follower.name()) > before);
    assertThat(commits.get(follower.name())).isLessThan(before + 20);

    leader.kill();

    assertCatchesUpWithoutSnapshot();
  }

  @Test
  void leaderDeletesTheEntriesOfAFollowerThatStaysAway() {
    start(Scenario.threeNodes().onDisk());
    follower.kill();
    write(1024 * KIB);

    cluster.start(follower);

    awaitFollower();
    assertThat(snapshots).isOne();
  }

  @Test
  @Tag("long")
  void followerCatchesUpUnderLoadIfTheLeaderCanNeverReadItsLog() {
    start(Scenario.threeNodes().onDisk());
    keys = 75;
    world.withhold((_, _, message) -> message instanceof EmbeddedJournal.Read);
    follower.kill();
    write(300 * KIB);
    slowFollower();
    cluster.start(follower);

    for (int i = 0; i < 1400 && lag() > 8; i++) {
      write(VALUE);
      world.run(Duration.ofMillis(25));
    }

    assertThat(lag()).isLessThanOrEqualTo(8);
    assertThat(followedOnDisk).isNotEmpty();
  }

  /** A store that pauses for its flush answers a capture before the entries that wait. */
  @Test
  void diskKeepsTheEntriesAfterASnapshotOfAStoreThatLags() {
    start(Scenario.threeNodes().onDisk().with(Scenario.Tables.IN_ENGINE));
    follower.kill();
    write(1024 * KIB);
    var flush = world.withhold((node, _, it) -> node == leader && it instanceof Store.Capture);
    while (!flush.hasAny()) {
      write(VALUE);
    }
    world.withhold((node, _, it) -> node == leader && it instanceof Store.Apply);
    for (int i = 0; i < 8; i++) {
      submit(_ -> {});
    }
    world.run(Duration.ofMillis(200));
    flush.heal();
    world.run(Duration.ofSeconds(1));

    cluster.start(follower);

    await(() -> !followedOnDisk.isEmpty());
    assertThat(followedOnDisk).containsExactly(true);
  }

  @Test
  void leaderSlowsItsWritesForAVoterThatAwaitsItsSave() {
    world.schedule(Duration.ofSeconds(10), withholdSaveOfFollower()::heal);

    write(2048 * KIB);

    awaitFollower();
    assertThat(snapshots).as("snapshots").isZero();
    assertThat(errors).isEmpty();
  }

  /** Its journal is idle, so it is not sick. */
  @Test
  @Tag("long")
  void voterWhoseSaveNeverEndsSlowsWritesOnlyForAWhile() {
    withholdSaveOfFollower();
    while (slowestWrite < Duration.ofMillis(200).toNanos()) {
      write(VALUE);
    }
    world.run(Duration.ofSeconds(35));
    slowestWrite = 0;

    write(VALUE);

    assertThat(Duration.ofNanos(slowestWrite)).isLessThan(Duration.ofMillis(200));
  }

  /** The old values of its own snapshot fill the follower's heap, so it ignores entries. */
  private Disturbance withholdSaveOfFollower() {
    var turns =
        new SafetyRules() {
          @Override
          public long minTableBytesForTurns() {
            return 0;
          }
        };
    start(Scenario.threeNodes().onDisk().with(Bug.of("turns", turns)));
    keys = 32;
    write(keys * VALUE);
    MemoryAccount account = MemoryAccount.of(follower.system());
    account.reserve(Use.SNAPSHOTS).set(account.rules().total());
    return world.withhold((node, _, it) -> node == follower && it instanceof SaveSnapshotSuccess);
  }

  private void start(Scenario three) {
    Scenario scenario = three.ofOneShard();
    Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(SETTINGS));
    cluster.checkAlso(new Meter());
    cluster.remind();
    await(() -> cluster.isWhole(3));
    world.run(Duration.ofSeconds(1));
    leader = cluster.leaderOf(0).orElseThrow();
    follower = world.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  /** It gets a window in 100 ms. */
  private void slowFollower() {
    Duration delay = Duration.ofMillis(100);
    world.network().profile(follower, leader, LinkProfile.PERFECT.withDelay(delay, delay));
  }

  private void assertCatchesUpWithoutSnapshot() {
    awaitFollower();
    assertThat(snapshots).as("snapshots").isZero();
    assertThat(errors).isEmpty();
    assertThat(largestLog).as("log in memory").isLessThan(320 * KIB);
    assertThat(Duration.ofNanos(slowestWrite)).isLessThan(Duration.ofSeconds(1));
  }

  private long lag() {
    return commits.get(leader.name()) - commits.get(follower.name());
  }

  private void awaitFollower() {
    long committed = commits.get(leader.name());
    await(() -> commits.get(follower.name()) >= committed);
  }

  private void write(int bytes) {
    left = bytes / VALUE;
    for (int i = 0; i < 4; i++) {
      writeNext();
    }
    await(() -> unanswered == 0);
  }

  private void writeNext() {
    if (left-- <= 0) {
      return;
    }
    unanswered++;
    long begun = world.nanos();
    submit(outcome -> {
      slowestWrite = Math.max(slowestWrite, world.nanos() - begun);
      if (!(outcome instanceof Outcome.Done)) {
        errors.add(outcome);
      }
      writeNext();
      unanswered--;
    });
  }

  private void submit(Consumer<Outcome> whenDone) {
    var set = Operation.Set.of(Key.utf8("k" + left % keys), Bytes.utf8("v".repeat(VALUE)));
    var request = new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
    cluster.life(leader).orElseThrow().router(set.key()).submit(request, whenDone);
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(1))).as(cluster::describe).isTrue();
  }

  private final class Meter implements Invariant {
    @Override
    public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas all) {
      commits.put(before.self().name(), step.next().commit());
      if (step.next().isLeader()) {
        largestLog = Math.max(largestLog, step.next().log().bytes());
      }
      if (input instanceof Input.SnapshotTaken taken && before.role() instanceof Role.Leader it) {
        followedOnDisk.add(it.onDiskAfter() <= taken.base().index());
      }
      snapshots += (int) step.now().stream().filter(Effect.TakeSnapshot.class::isInstance).count();
    }
  }
}
