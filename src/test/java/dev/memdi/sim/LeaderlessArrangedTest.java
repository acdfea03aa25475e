package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.sim.disk.ActiveDiskFaults;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bugs that random runs rarely find. Each test sets up the conditions for one of them. */
class LeaderlessArrangedTest {
  private static final Key KEY = Key.utf8("counter");
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** A client replaces a value that a node with a fast clock wrote, at a node that lacks it. */
  private static Set<String> readAfterFastClock(LeaderlessRules rules) {
    LeaderlessRun run = LeaderlessRun.of(2).rules(rules).checkedAtItsEnd();
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      nodes.getFirst().clock().skew(Duration.ofSeconds(50));
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(nodes.getLast()));
      cluster.submit(nodes.getFirst(), Operation.Set.of(KEY, Bytes.utf8("old")));
      Result read = cluster.ask(nodes.getFirst(), new Operation.GetVersions(KEY), Ack.ONE);
      Condition seen = new Condition.Seen(((Result.Versions) read).context());
      Operation set = new Operation.Set(KEY, Bytes.utf8("new"), Expiry.NEVER, seen);
      assertThat(cluster.ask(nodes.getLast(), set, Ack.ONE)).isInstanceOf(Result.Written.class);
      cluster.heal();
      world.run(Duration.ofSeconds(10));
      return nodes.stream()
          .map(node -> cluster.ask(node, new Operation.Get(KEY), Ack.ONE))
          .map(found -> ((Result.Found) found).value().utf8())
          .collect(Collectors.toSet());
    }
  }

  @Test
  void writeReplacesWhatItsClientHasSeenWhateverTheClocksSay() {
    assertThat(readAfterFastClock(LeaderlessRules.SOUND)).containsExactly("new");
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean isReplaced(Version version, boolean seen, List<Version> others) {
            return seen && others.stream().allMatch(other -> other.stamp() > version.stamp());
          }
        };
    assertThat(readAfterFastClock(broken)).as("an acknowledged write is lost").contains("old");
  }

  /** The node lacks the keys, and hears nothing from the others for a while. */
  @Test
  void deletionWaitsForAllThatAQuorumHasAcknowledged() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd())) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      List<Key> keys = IntStream.range(0, 1_200).mapToObj(i -> Key.utf8("k" + i)).toList();
      world.run(Duration.ofSeconds(2));
      world.network().split(Set.of(nodes.getLast()));
      List<Operation.Set> sets =
          keys.stream().map(key -> Operation.Set.of(key, Bytes.EMPTY)).toList();
      cluster.ask(nodes.getFirst(), new Operation.SetMany(sets), Ack.QUORUM);
      world.schedule(Duration.ofMillis(300), world.network()::heal);
      List<Step> deletions =
          keys.stream().<Step>map(key -> new Step.Make(Operation.Delete.of(key))).toList();
      cluster.ask(nodes.getLast(), new Operation.Steps(List.of(), deletions), Ack.QUORUM);
      world.run(Duration.ofSeconds(10));
      assertThat(cluster.checks().states().values())
          .allMatch(
              state -> keys.stream().allMatch(key -> state.get(key).equals(TestValues.ABSENT)));
    }
  }

  /** A restarted node forwards writes to a complete one, or queues them if it knows of none. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestsThatWaitForSilentNodesAreBounded(boolean forwards) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd())) {
      World world = cluster.world();
      SimNode node = world.nodes().getFirst();
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(forwards ? world.nodes().getLast() : node));
      cluster.restart(node);
      world.run(Duration.ofSeconds(2));
      world.network().split(Set.of(node));
      Bytes value = Bytes.wrap(new byte[300_000]); // four exceed the largest answer
      Operation set = new Operation.Set(KEY, value, Expiry.NEVER, Condition.ABSENT);
      Request request =
          new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
      List<Outcome> outcomes = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        cluster.replica(node).submit(new Partition.Submit(request, outcomes::add, false));
      }
      world.run(Duration.ofMillis(100));

      assertThat(outcomes)
          .containsExactly(
              new Outcome.Refused(new Refusal.Busy("the queue for nodes that have not answered")));
    }
  }

  /** A node that has restarted passes an increment on. Returns the value of the counter. */
  private static long counted(LeaderlessRules rules, boolean twice) {
    LeaderlessRun run = LeaderlessRun.of(2).rules(rules).checkedAtItsEnd();
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(nodes.get(2)));
      cluster.restart(nodes.get(0));
      world.run(Duration.ofSeconds(2));
      if (twice) {
        world.network().worsen(LinkProfile.PERFECT.withDuplication(1));
      }
      cluster.submit(nodes.get(0), new Operation.Increment(KEY, 1));
      world.run(Duration.ofMillis(100));
      if (!twice) { // the first node hears nothing of what the second one has done, and may ask the
        // third
        cluster.split(Set.of(nodes.get(1)));
        world.run(Duration.ofSeconds(8));
      }
      cluster.heal();
      world.run(Duration.ofSeconds(20));
      assertThat(cluster.checks().states().values())
          .extracting(state -> LeaderlessChecks.sum(state, KEY))
          .hasSize(3)
          .containsOnly(LeaderlessChecks.sum(cluster.checks().states().get("n1"), KEY));
      return LeaderlessChecks.sum(cluster.checks().states().get("n1"), KEY);
    }
  }

  @Test
  void requestIsExecutedOnceIfItsMessageComesTwice() {
    assertThat(counted(LeaderlessRules.SOUND, true)).isEqualTo(1);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean executes(boolean isNew) {
            return true;
          }
        };
    assertThat(counted(broken, true)).as("the increment is counted twice").isEqualTo(2);
  }

  @Test
  void writeIsNotRetriedAtAnotherNode() {
    assertThat(counted(LeaderlessRules.SOUND, false)).isEqualTo(1);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean mayAskAnother(boolean reads) {
            return true;
          }
        };
    assertThat(counted(broken, false)).as("the increment is counted twice").isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void quorumReadHardlyWaitsForADeadNode(int dead) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd())) {
      World world = cluster.world();
      SimNode reader = world.nodes().getFirst();
      world.run(Duration.ofSeconds(2));
      cluster.ask(reader, Operation.Set.of(KEY, Bytes.utf8("x")), Ack.ALL);
      world.nodes().get(dead).kill(); // no node has noticed
      for (int i = 0; i < 10; i++) {
        long begin = world.nanos();
        assertThat(cluster.ask(reader, new Operation.Get(KEY), Ack.QUORUM))
            .isInstanceOf(Result.Found.class);
        assertThat(Duration.ofNanos(world.nanos() - begin)).isLessThan(Duration.ofMillis(50));
      }
    }
  }

  /** Sends a request. Its outcome is added to the list while time passes. */
  private static List<Outcome> send(SimReplica replica, Operation operation, Ack ack) {
    List<Outcome> outcomes = new ArrayList<>();
    Request request = new Request(operation, ack, Consistency.QUORUM, TIMEOUT);
    replica.submit(new Partition.Submit(request, outcomes::add, false));
    return outcomes;
  }

  private static Outcome await(World world, List<Outcome> outcomes) {
    assertThat(world.runUntil(() -> !outcomes.isEmpty(), TIMEOUT.multipliedBy(2))).isTrue();
    return outcomes.getFirst();
  }

  /** A read asks for a digest and then for the value. Both old responses arrive just in time. */
  @Test
  void responsesFromBeforeARestartDoNotCompleteALaterRead() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd())) {
      World world = cluster.world();
      SimNode reader = world.nodes().getFirst();
      Duration delay = Duration.ofSeconds(5);
      world.network().profile(LinkProfile.LAN.withReordering());
      world.run(Duration.ofSeconds(2));
      cluster.ask(reader, Operation.Set.of(KEY, Bytes.utf8("old")), Ack.ALL);
      // A replica compares digests only after its first read.
      world.nodes().forEach(node -> cluster.ask(node, new Operation.Get(KEY), Ack.QUORUM));
      world.network().worsen((_, to) -> to == reader, LinkProfile.PERFECT.withDelay(delay, delay));
      long arrival = world.nanos() + delay.toNanos();
      cluster.submit(reader, new Operation.Get(KEY));
      world.run(Duration.ofMillis(100));
      world.network().heal();
      cluster.restart(reader);
      world.run(Duration.ofSeconds(3));
      cluster.ask(reader, new Operation.Get(KEY), Ack.QUORUM);
      world.network().worsen((_, to) -> to == reader, LinkProfile.PERFECT.withLoss(1));
      cluster.ask(world.nodes().getLast(), Operation.Set.of(KEY, Bytes.utf8("new")), Ack.QUORUM);
      world.run(Duration.ofNanos(arrival - world.nanos()).minusMillis(5));

      List<Outcome> read = send(cluster.replica(reader), new Operation.Get(KEY), Ack.QUORUM);
      world.run(Duration.ofMillis(200));

      assertThat(read).as("only old responses have arrived").isEmpty();
      world.network().heal();
      Result.Found found = (Result.Found) ((Outcome.Done) await(world, read)).result();
      assertThat(found.value().utf8()).isEqualTo("new");
    }
  }

  /** Three replicas that sync only if a write asks for it, or after a while. */
  private static LeaderlessCluster withAsyncDisks() {
    LeaderlessCluster cluster =
        new LeaderlessCluster(LeaderlessRun.of(2).on(new LeaderlessDisks(Durability.ASYNC)));
    cluster.world().run(Duration.ofSeconds(2));
    return cluster;
  }

  private static Stream<ActiveDiskFaults> disks(World world, String names) {
    return world.nodes().stream()
        .filter(node -> names.contains(node.name()))
        .map(node -> node.disks().troubles());
  }

  /** Writes at n1 with {@code ack=disk}, and returns a second later. */
  private static List<Outcome> writeToDisk(LeaderlessCluster cluster, Key key) {
    SimReplica first = cluster.replica(cluster.world().nodes().getFirst());
    List<Outcome> written = send(first, Operation.Set.of(key, Bytes.utf8("x")), Ack.DISK);
    cluster.world().run(Duration.ofSeconds(1));
    assertAllReplicasHave(key, cluster);
    return written;
  }

  private static void assertAllReplicasHave(Key key, LeaderlessCluster cluster) {
    assertThat(cluster.checks().states().values())
        .hasSize(3)
        .allSatisfy(state -> assertThat(LeaderlessChecks.dots(state, key)).hasSize(1));
  }

  /** All nodes lose power as soon as the write is answered. */
  private static void assertTwoDisksHaveTheWrite(LeaderlessCluster cluster, List<Outcome> written) {
    World world = cluster.world();
    assertThat(await(world, written))
        .isInstanceOfSatisfying(
            Outcome.Done.class,
            done -> assertThat(done.assurance()).isEqualTo(new Assurance.Copies(Ack.DISK, 2, 3)));
    world.nodes().forEach(SimNode::kill);
    disks(world, "n1 n2 n3").forEach(LeaderlessArrangedTest::repair);
    world.nodes().forEach(cluster::start);
    world.run(Duration.ofSeconds(5));
    assertAllReplicasHave(KEY, cluster);
  }

  private static void repair(ActiveDiskFaults disk) {
    disk.delays(Duration.ZERO, Duration.ZERO);
    disk.failForces(0);
  }

  /** Each fsync takes 2 s on the first of the slow disks, 4 s on the second, and so on. */
  @ParameterizedTest(name = "slow: {0}")
  @CsvSource({"n1 n2 n3, true", "n1 n2, true", "n2 n3, true", "n1, false", "n3, false"})
  void writeWithAckDiskWaitsUntilAQuorumHasSyncedIt(String slow, boolean waits) {
    try (LeaderlessCluster cluster = withAsyncDisks()) {
      Duration delay = Duration.ZERO;
      for (ActiveDiskFaults disk : disks(cluster.world(), slow).toList()) {
        delay = delay.plusSeconds(2);
        disk.delays(delay, delay);
      }

      List<Outcome> written = writeToDisk(cluster, KEY);

      assertThat(written)
          .as("answers while slow replicas have it in memory")
          .hasSize(waits ? 0 : 1);
      assertTwoDisksHaveTheWrite(cluster, written);
    }
  }

  /** The second node passes the write to the third, whose log confirms it without an fsync. */
  @Test
  void replicaThatHasAWriteOnlyInMemoryDoesNotCountForAckDisk() {
    try (LeaderlessCluster cluster = withAsyncDisks()) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      disks(world, "n2").forEach(disk -> disk.delays(Duration.ofHours(1), Duration.ofHours(1)));
      disks(world, "n3").forEach(disk -> disk.delays(Duration.ofSeconds(5), Duration.ofSeconds(5)));
      world.network().cut(nodes.getFirst(), nodes.getLast());
      Operation set = Operation.Set.of(KEY, Bytes.utf8("x"));
      List<Outcome> written = send(cluster.replica(nodes.getFirst()), set, Ack.DISK);
      PartitionState third = cluster.checks().states().get("n3");
      world.runUntil(() -> !third.versionVector().isEmpty(), TIMEOUT);
      assertAllReplicasHave(KEY, cluster);

      world.network().heal();
      world.run(Duration.ofSeconds(4));

      assertThat(written).isEmpty();
      assertTwoDisksHaveTheWrite(cluster, written);
    }
  }

  @ParameterizedTest(name = "failing: {0} and n3")
  @ValueSource(strings = {"n1", "n2"})
  void replicaWhoseFsyncFailsCountsForAckDiskOnlyAfterItsDiskRecovers(String recovers) {
    try (LeaderlessCluster cluster = withAsyncDisks()) {
      World world = cluster.world();
      disks(world, recovers + " n3").forEach(disk -> disk.failForces(1));

      List<Outcome> timedOut = writeToDisk(cluster, Key.utf8("first"));

      assertThat(await(world, timedOut))
          .isEqualTo(new Outcome.Unknown("1 of 2 replicas have it: it will spread"));
      List<Outcome> written = writeToDisk(cluster, KEY);
      assertThat(written).isEmpty();
      disks(world, recovers).forEach(LeaderlessArrangedTest::repair);
      assertTwoDisksHaveTheWrite(cluster, written);
    }
  }

  /** Returns the most bytes that are sent in 100 ms to a node that was away. */
  private static long maxAtOnce(LeaderlessRules rules) {
    LeaderlessRun run = LeaderlessRun.of(1).rules(rules).checkedAtItsEnd();
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      World world = cluster.world();
      SimNode node = world.nodes().getFirst();
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(world.nodes().getLast()));
      Bytes value = Bytes.wrap(new byte[750]);
      for (int i = 0; i < 300; i++) {
        cluster.submit(node, Operation.Set.of(Key.utf8("k" + i), value));
      }
      world.run(Duration.ofSeconds(10));
      assertThat(cluster.done()).isEqualTo(300);
      cluster.heal();
      long max = 0;
      for (int i = 0; i < 200; i++) {
        long before = world.network().bytes();
        world.run(Duration.ofMillis(100));
        max = Math.max(max, world.network().bytes() - before);
      }
      assertThat(TestValues.count(cluster.checks().states().get("n3").versionVector()))
          .isEqualTo(300);
      return max;
    }
  }

  @Test
  void whatANodeHasMissedIsSentInPieces() {
    assertThat(maxAtOnce(LeaderlessRules.SOUND)).isLessThan(160_000);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public long sentAtOnce(long bytes) {
            return Long.MAX_VALUE;
          }
        };
    assertThat(maxAtOnce(broken)).as("all at once").isGreaterThan(200_000);
  }

  /** Two sides of a split write the same key. Together, its values don't fit into one message. */
  @Test
  void valuesThatAreTogetherLargerThanAMessageReachEveryReplica() {
    LeaderlessRun run = LeaderlessRun.of(1).rules(LeaderlessRun.SMALL_FRAMES).checkedAtItsEnd();
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      cluster.split(Set.of(nodes.getLast()));
      for (SimNode node : List.of(nodes.getFirst(), nodes.getLast())) {
        for (int i = 0; i < 3; i++) {
          Operation set = Operation.Set.of(KEY, Bytes.wrap(new byte[50_000]));
          assertThat(cluster.ask(node, set, Ack.ONE)).isInstanceOf(Result.Written.class);
        }
      }
      cluster.heal();
      world.run(Duration.ofSeconds(10));
      cluster.restart(nodes.get(1));
      world.run(Duration.ofSeconds(30));
      assertThat(cluster.checks().states().values())
          .hasSize(3)
          .allSatisfy(state -> assertThat(LeaderlessChecks.dots(state, KEY)).hasSize(6))
          .allSatisfy(state -> assertThat(state.recentWrites()).isZero());
    }
  }

  /** Drops all messages for a moment, once {@code bytes} bytes have been sent. */
  private static void loseMessagesAfter(long bytes, World world) {
    world.schedule(
        Duration.ofNanos(100_000),
        () -> {
          if (world.network().bytes() < bytes) {
            loseMessagesAfter(bytes, world);
          } else {
            Disturbance loss = world.network().worsen(LinkProfile.PERFECT.withLoss(1));
            world.schedule(Duration.ofMillis(20), loss::heal);
          }
        });
  }

  /** A node that has lost its data forwards reads as long as it can't ask a majority. */
  @Test
  void largeAnswerArrivesAlthoughAPartOfItIsLost() {
    LeaderlessRun run = LeaderlessRun.of(1).rules(LeaderlessRun.SMALL_FRAMES).checkedAtItsEnd();
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(2));
      Operation set = Operation.Set.of(KEY, Bytes.wrap(new byte[250_000]));
      cluster.ask(nodes.getLast(), set, Ack.ALL);
      cluster.split(Set.of(nodes.getFirst()));
      cluster.restart(nodes.get(1));
      world.run(Duration.ofSeconds(20));
      loseMessagesAfter(world.network().bytes() + 100_000, world);
      assertThat(cluster.ask(nodes.get(1), new Operation.Get(KEY), Ack.ONE))
          .isInstanceOf(Result.Found.class);
    }
  }
}
