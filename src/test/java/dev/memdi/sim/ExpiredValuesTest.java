package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Durability;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A value that has expired still hides the older ones that nodes wrote without knowing it. */
class ExpiredValuesTest {
  private static final Key KEY = Key.utf8("k");
  private static final Bytes MEMBER = Bytes.utf8("member");
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Operation OLD = Operation.Set.of(KEY, Bytes.utf8("old"));
  private static final Operation NEW =
      new Operation.Set(KEY, Bytes.utf8("new"), new Expiry.After(TTL), Condition.ALWAYS);
  private static final Step ADD =
      new Step.Alter(
          KEY,
          CollectionType.SET,
          new ElementEdit.Put(List.of(new Element(MEMBER, Bytes.EMPTY)), false));

  private static final LeaderlessRules NO_TOMBSTONES =
      new LeaderlessRules() {
        @Override
        public boolean leavesTombstone(boolean olderMayArrive) {
          return false;
        }
      };

  static LongStream seeds() {
    return Seeds.fixed(1, 4);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void expiryUncoversNothing(long seed) {
    run(seed, LeaderlessRules.SOUND);
  }

  @Test
  @Tag("long")
  void missingTombstoneIsNoticed() {
    new PlantedBug("an expired value leaves nothing", "ExpiryUncoversNothing", 13)
        .assertCaught(20, seed -> run(seed, NO_TOMBSTONES));
  }

  private static void run(long seed, LeaderlessRules rules) {
    try (LeaderlessCluster cluster = // even seeds have no siblings
        new LeaderlessCluster(LeaderlessRun.of(2 * seed).rules(rules))) {
      cluster.setBriefly();
      cluster.run();
    }
  }

  /** The last node is cut off and takes the older write. The first one takes the later write. */
  private static LeaderlessCluster writeApart(LeaderlessRun run, Operation older, Operation later) {
    LeaderlessCluster cluster = new LeaderlessCluster(run);
    List<SimNode> nodes = cluster.world().nodes();
    cluster.world().run(Duration.ofSeconds(2));
    cluster.split(Set.of(nodes.getLast()));
    cluster.ask(nodes.getLast(), older, Ack.ONE);
    cluster.world().run(Duration.ofSeconds(1));
    cluster.ask(nodes.getFirst(), later, Ack.QUORUM);
    return cluster;
  }

  /** Whether the key exists when the nodes meet again, after the TTL and these events. */
  private static boolean exists(
      LeaderlessRun run, Operation older, Consumer<LeaderlessCluster> events) {
    try (LeaderlessCluster cluster = writeApart(run, older, NEW)) {
      cluster.world().run(TTL.multipliedBy(2));
      events.accept(cluster);
      return existsAfterHealing(cluster);
    }
  }

  private static boolean existsAfterHealing(LeaderlessCluster cluster) {
    cluster.heal();
    cluster.world().run(TTL.multipliedBy(4));
    SimNode any = cluster.world().nodes().getFirst();
    boolean exists = cluster.ask(any, new Operation.Contains(KEY), Ack.ONE) instanceof Result.Found;
    for (PartitionState state : cluster.checks().states().values()) {
      for (Key row : List.of(KEY, TableKeys.element(KEY, CollectionType.SET, MEMBER))) {
        assertThat(exists || state.get(row).equals(TestValues.ABSENT))
            .as("nothing is left")
            .isTrue();
      }
    }
    return exists;
  }

  private static Operation steps(Step... steps) {
    return new Operation.Steps(List.of(), List.of(steps));
  }

  @Test
  void olderValueThatArrivesAfterTheExpiryStaysHidden() {
    assertThat(exists(LeaderlessRun.of(2), OLD, _ -> {})).isFalse();
    assertThat(exists(LeaderlessRun.of(2).rules(NO_TOMBSTONES), OLD, _ -> {})).isTrue();
  }

  @Test
  void olderCounterAndOlderSetStayHiddenToo() {
    assertThat(exists(LeaderlessRun.of(2), new Operation.Increment(KEY, 1), _ -> {})).isFalse();
    assertThat(exists(LeaderlessRun.of(2), steps(ADD), _ -> {})).isFalse();
  }

  @Test
  void tombstoneSurvivesRestartsWhileTheOlderValueIsAwayOnADisk() {
    LeaderlessRun run = LeaderlessRun.of(2).on(new LeaderlessDisks(Durability.SYNC));
    try (LeaderlessCluster cluster = writeApart(run, OLD, NEW)) {
      List<SimNode> nodes = cluster.world().nodes();
      cluster.letDeadNodesLeave();
      nodes.getLast().kill();
      cluster.world().run(TTL.multipliedBy(2));
      nodes.subList(0, 2).forEach(cluster::restart);
      cluster.world().run(TTL);
      cluster.start(nodes.getLast());
      assertThat(existsAfterHealing(cluster)).isFalse();
    }
  }

  @Test
  void valueThatIsSetAfterTheExpiryShows() {
    Consumer<LeaderlessCluster> setAgain =
        cluster -> cluster.ask(cluster.world().nodes().getLast(), OLD, Ack.ONE);
    assertThat(exists(LeaderlessRun.of(2), OLD, setAgain)).isTrue();
  }

  @Test
  void expiredSetUncoversNoOlderValue() {
    Operation mortalSet = steps(ADD, new Step.Retime(KEY, Optional.of(TTL), Step.When.ALWAYS));
    try (LeaderlessCluster cluster = writeApart(LeaderlessRun.of(2), OLD, mortalSet)) {
      assertThat(existsAfterHealing(cluster)).isFalse();
    }
  }
}
