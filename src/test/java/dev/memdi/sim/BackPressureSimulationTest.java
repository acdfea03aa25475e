package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A client writes several times the memory of its nodes, while a part of them is slow. */
class BackPressureSimulationTest {
  private static final int MEMORY = 1 << 20;
  private static final int VALUE = 4 << 10;
  private static final int IN_FLIGHT = 16;
  private static final Duration FOR_EVER = Duration.ofDays(1);

  private final World world = new World(1, RunTrace.ofHash());
  private final List<Outcome> errors = new ArrayList<>();
  private final Map<String, Long> applied = new HashMap<>(); // by node
  private Cluster cluster;
  private SimNode leader;
  private SimNode follower;
  private boolean appends; // a little to each key, in place of new keys
  private int keys;
  private int appended;
  private int started;
  private int written;
  private long largestDelta;
  private long largestLog;
  private long sentBytes;
  private int givenUp;
  private int snapshots; // whose first chunk has arrived
  private long slowestWrite;

  @BeforeEach
  void start(TestInfo test) {
    Scenario three = Scenario.threeNodes().ofOneShard();
    keys = test.getDisplayName().contains("InMemory") ? MEMORY / 2 / VALUE : Integer.MAX_VALUE;
    Scenario scenario =
        keys == Integer.MAX_VALUE ? three.onDisk().with(Scenario.Tables.IN_ENGINE) : three;
    Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    watchers.checkOnly(new Meter());
    String settings =
        """
        memdi.limits.memory = 1MiB
        memdi.cluster.rebalance-after = 1h
        memdi.raft {
          batch-bytes = 16KiB, window-bytes = 64KiB
          snapshot { log-entries = 200000, chunk-bytes = 32KiB }
        }
        """;
    cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(settings));
    cluster.remind();
    await(() -> cluster.isWhole(3));
    world.run(Duration.ofSeconds(1));
    leader = cluster.leaderOf(0).orElseThrow();
    follower = world.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    for (int i = 0; i < IN_FLIGHT; i++) {
      writeNext();
    }
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void slowFlushesSlowTheClientDown() {
    world.nodes().forEach(node -> cluster.engines().slow(node, "flushes", Duration.ofSeconds(1)));

    write(3 * MEMORY);

    assertBoundedWithoutErrors();
  }

  @Test
  @Tag("long")
  void followerWithSlowFlushesCatchesUpFromTheLog() {
    cluster.engines().slow(follower, "flushes", Duration.ofSeconds(2));

    write(3 * MEMORY);

    assertBoundedWithoutErrors();
    assertThat(snapshots).isZero();
    assertThat(sentBytes).as("sent to two followers").isLessThan(3L * written * VALUE);
  }

  @Test
  @Tag("long")
  void newReplicaNeedsOneSnapshotUnderLoad() {
    write(3 * MEMORY);
    replaceFollower(Duration.ofMillis(200));
    int before = written;

    await(() -> snapshots > 0 && cluster.isWhole(3));

    assertBoundedWithoutErrors();
    assertThat(snapshots).isOne();
    assertThat((written - before) * VALUE).as("written meanwhile").isGreaterThan(MEMORY / 2);
  }

  /** The heap has space for a fraction of the writes that arrive meanwhile. */
  @Test
  @Tag("long")
  void longCopyHoldsNoWriteForLong() {
    write(3 * MEMORY);
    replaceFollower(Duration.ofMillis(1200));
    int before = written;
    slowestWrite = 0;

    world.run(Duration.ofSeconds(7));
    cluster.engines().heal(follower);
    await(() -> cluster.isWhole(3));

    assertBoundedWithoutErrors();
    assertThat(Duration.ofNanos(slowestWrite)).isLessThan(Duration.ofMillis(500));
    assertThat(snapshots).isOne();
    assertThat((written - before) * VALUE).as("written meanwhile").isGreaterThan(2 * MEMORY);
    await(cluster.engines()::areTidy);
  }

  @Test
  @Tag("long")
  void receiverThatPausesHoldsNoWriteForLongInMemory() {
    write(MEMORY / 2);
    follower.kill();
    var _ = cluster.takeOut(follower);
    cluster.start(follower);
    await(() -> snapshots > 0);
    slowestWrite = 0;

    follower.pause();
    world.run(Duration.ofMillis(900));
    follower.resume();
    await(() -> cluster.isWhole(3));

    assertThat(errors).isEmpty();
    assertThat(largestLog).as("log").isLessThan(MEMORY);
    assertThat(Duration.ofNanos(slowestWrite)).isLessThan(Duration.ofMillis(600));
  }

  @Test
  @Tag("long")
  void stuckReceiverDelaysWritesOnlyOnce() {
    write(MEMORY);
    replaceFollower(FOR_EVER);
    await(() -> givenUp > 0);
    long begun = world.nanos();

    write(2 * MEMORY);

    assertBoundedWithoutErrors();
    assertThat(Duration.ofNanos(world.nanos() - begun)).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void withoutAnyFlushWritesAreRefusedAndANewLeaderServesReads() {
    world.nodes().forEach(node -> cluster.engines().slow(node, "flushes", FOR_EVER));
    await(() -> !errors.isEmpty() && errors.getLast() instanceof Outcome.Refused(Refusal.Busy _));
    assertThat(largestDelta).isLessThan(MEMORY);

    leader.kill();
    List<Outcome> read = new ArrayList<>();
    submit(follower, new Operation.Get(Key.utf8("k0")), read::add);

    await(() -> !read.isEmpty());
    assertThat(read.getFirst()).isInstanceOf(Outcome.Done.class);
  }

  /** Each snapshot with an open view keeps its delta in the heap. */
  @Test
  @Tag("long")
  void snapshotsDoNotPileUpBehindSlowTransfers() {
    cluster.engines().slow(leader, "transfers", FOR_EVER);

    write(3 * MEMORY);

    assertThat(cluster.engines().of(leader).openViews()).isLessThan(2);
  }

  @Test
  @Tag("long")
  void followerThatIgnoresEntriesReportsTheAgeOfItsState() {
    cluster.engines().slow(follower, "flushes", FOR_EVER);
    var get = new Operation.Get(Key.utf8("k0"));
    var request = new Request(get, Ack.QUORUM, Consistency.LOCAL, Duration.ofSeconds(5));
    List<Duration> ages = new ArrayList<>();
    Consumer<Outcome> note =
        outcome -> ages.add(((Assurance.Stale) ((Outcome.Done) outcome).assurance()).staleness());

    for (int i = 0; i < 40; i++) {
      world.run(Duration.ofMillis(50));
      cluster.life(follower).orElseThrow().router(get.key()).submit(request, note);
    }

    assertThat(ages.getFirst()).isLessThan(Duration.ofMillis(100));
    assertThat(Collections.max(ages)).isGreaterThan(Duration.ofMillis(250));
  }

  @Test
  @Tag("long")
  void followerCatchesUpOnSmallCommandsForLargeValues() {
    writeColdKeys();
    follower.pause();
    appendToAll();
    cluster.engines().slow(follower, "flushes", Duration.ofMillis(500));

    follower.resume();

    awaitApplied(follower);
    assertBoundedWithoutErrors();
    assertThat(snapshots).isZero();
  }

  @Test
  @Tag("long")
  void storeThatWaitsForAFlushStopsInOrderAndReplaysInSlices() {
    writeColdKeys();
    pauseStoreOfFollower();
    List<Boolean> down = new ArrayList<>();
    cluster.stop(follower, () -> down.add(true));
    await(() -> !down.isEmpty());

    cluster.engines().heal(follower);
    cluster.start(follower);

    awaitApplied(follower);
    assertBoundedWithoutErrors();
    assertThat(snapshots).isZero();
  }

  private void writeColdKeys() {
    write(3 * MEMORY);
    appends = true;
    appended = Integer.MAX_VALUE;
    await(() -> written == started);
    awaitApplied(follower);
    world.run(Duration.ofMillis(100));
  }

  private void appendToAll() {
    appended = 0;
    for (int i = 0; i < IN_FLIGHT; i++) {
      writeNext();
    }
    await(() -> written == 2 * started);
  }

  private void pauseStoreOfFollower() {
    follower.pause();
    appendToAll();
    cluster.engines().slow(follower, "flushes", SimEngines.STALLED);
    follower.resume();
    world.run(Duration.ofSeconds(1));
    assertThat(applied.get(follower.name())).isLessThan(applied.get(leader.name()));
  }

  private void awaitApplied(SimNode node) {
    long committed = applied.get(leader.name());
    await(() -> applied.getOrDefault(node.name(), 0L) >= committed);
  }

  private void replaceFollower(Duration forEachChunk) {
    follower.kill();
    var _ = cluster.takeOut(follower);
    cluster.engines().slow(follower, "transfers", forEachChunk);
    cluster.start(follower);
  }

  private void assertBoundedWithoutErrors() {
    assertThat(errors).isEmpty();
    assertThat(largestDelta).as("delta").isLessThan(MEMORY);
    assertThat(largestLog).as("log").isLessThan(MEMORY);
  }

  private void write(int bytes) {
    int until = written + bytes / VALUE;
    await(() -> written >= until);
  }

  private void await(BooleanSupplier condition) {
    BooleanSupplier ends = () -> condition.getAsBoolean() || largestLog > 4 * MEMORY;
    assertThat(world.runUntil(ends, Duration.ofMinutes(1))).as(cluster::describe).isTrue();
  }

  private void writeNext() {
    if (appends && appended >= started) {
      return;
    }
    long begun = world.nanos();
    submit(
        leader,
        appends
            ? new Operation.Append(Key.utf8("k" + appended++), Bytes.wrap(new byte[8]))
            : Operation.Set.of(Key.utf8("k" + started++ % keys), Bytes.utf8("v".repeat(VALUE))),
        outcome -> {
          slowestWrite = Math.max(slowestWrite, world.nanos() - begun);
          if (outcome instanceof Outcome.Done) {
            written++;
          } else {
            errors.add(outcome);
          }
          world.schedule(Duration.ofMillis(5), this::writeNext);
        });
  }

  private void submit(SimNode node, Operation operation, Consumer<Outcome> whenDone) {
    var request =
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
    cluster.life(node).ifPresent(life -> life.router(Key.utf8("k0")).submit(request, whenDone));
  }

  private final class Meter implements Invariant {
    @Override
    public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas all) {
      largestLog = Math.max(largestLog, step.next().log().bytes());
      givenUp += input instanceof Input.GiveUpSnapshot ? 1 : 0;
      for (Effect effect : step.now()) {
        snapshots += effect instanceof Effect.KeepChunk keep && keep.message().chunk() == 0 ? 1 : 0;
        if (effect instanceof Effect.Send(var _, Message.Append append)) {
          sentBytes += append.entries().stream().mapToLong(Entry::bytes).sum();
        }
      }
    }

    @Override
    public void applied(int shard, String node, long index, StateMachine state) {
      largestDelta = Math.max(largestDelta, state.footprint());
      applied.put(node, index);
    }
  }
}
