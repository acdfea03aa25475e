package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.cluster.admission.AdmissionRules;
import dev.memdi.cluster.admission.Handshake;
import dev.memdi.cluster.admission.Identity;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes start with copied, older, swapped and foreign data directories. No acknowledged write may
 * be lost, no key of another cluster may appear, and no right directory may be refused.
 */
class WrongDirectoriesTest {
  private static final String LOST =
      "CommittedNeverLost|NoIdentityTwice|NoVoteAfterAmnesia|is read";

  private static final AdmissionRules ACCEPTS_OLDER =
      new AdmissionRules() {
        @Override
        public boolean isOlder(Identity directory, Identity witness) {
          return false;
        }
      };
  private static final AdmissionRules COUNTS_ONLY_STARTS =
      new AdmissionRules() {
        @Override
        public boolean countsWrites() {
          return false;
        }
      };
  private static final AdmissionRules ASKS_NOBODY =
      new AdmissionRules() {
        @Override
        public boolean asksFirst() {
          return false;
        }
      };
  private static final AdmissionRules ACCEPTS_COPIES =
      new AdmissionRules() {
        @Override
        public boolean givesWay(Handshake node, Handshake other) {
          return false;
        }

        @Override
        public boolean isOlder(Identity directory, Identity witness) {
          return false;
        }
      };
  private static final AdmissionRules ACCEPTS_FOREIGN =
      new AdmissionRules() {
        @Override
        public boolean isForeign(Handshake node, Handshake other) {
          return false;
        }
      };

  static LongStream seeds() {
    return Seeds.any(1, 3);
  }

  static LongStream fixedSeeds() {
    return Seeds.fixed(1, 1);
  }

  static LongStream seedsOfFaults() {
    return Seeds.any(1, 8);
  }

  private static void run(long seed, AdmissionRules rules, Consumer<CheckedCluster> course) {
    try (CheckedCluster cluster = new CheckedCluster(seed, new SimDirectories(rules, 0))) {
      cluster.awaitWell();
      course.accept(cluster);
    }
  }

  private static void isNoticed(
      long seed, AdmissionRules bug, Consumer<CheckedCluster> course, String how) {
    assertThatThrownBy(() -> run(seed, bug, course))
        .satisfies(
            failure -> assertThat(failure.getMessage() + failure.getCause()).containsPattern(how));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seedsOfFaults")
  @Tag("long")
  void historyIsLinearizableWhileDisksAreMixedUp(long seed) {
    Scenario scenario = Scenario.threeNodes().ofOneShard().onDisk();
    try (Simulation simulation =
        Simulation.withMixedUpDisks(seed, scenario, AdmissionRules.SOUND)) {
      Simulation.Report report = simulation.run();
      assertThat(report.done()).isPositive();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void olderCopyDoesNotVote(long seed) {
    run(seed, AdmissionRules.SOUND, it -> olderCopy(it, true));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void olderCopyWaitsForTheOnlyNodeThatKnows(long seed) {
    run(seed, AdmissionRules.SOUND, it -> olderCopy(it, false));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fixedSeeds")
  @Tag("long")
  void bugsWithOlderCopiesAreNoticed(long seed) {
    isNoticed(seed, ACCEPTS_OLDER, it -> olderCopy(it, true), LOST);
    isNoticed(seed, COUNTS_ONLY_STARTS, it -> olderCopy(it, true), LOST);
    // a copy that asks nobody may be refused later, when it has already written to its directory
    isNoticed(seed, ASKS_NOBODY, it -> olderCopy(it, false), LOST + "|n2 ends|is untouched");
  }

  /**
   * n1 and n2 acknowledge a write that n3 lacks. Then n2 returns with a snapshot of its volume.
   *
   * @param thirdKnows whether n3 has heard of n2 since the snapshot; n1 is down then
   */
  private static void olderCopy(CheckedCluster it, boolean thirdKnows) {
    if (!thirdKnows) {
      it.n(3).kill();
    }
    SimDirectories.Image snapshot = it.directories.copy(it.n(2));
    it.write(it.n(1), "earlier");
    it.world.run(Duration.ofSeconds(5));
    if (thirdKnows) {
      it.n(3).kill();
    }
    it.write(it.n(1), "acknowledged");
    it.n(2).kill();
    it.directories.restore(it.n(2), snapshot);
    if (thirdKnows) {
      it.n(1).kill();
    } else {
      it.n(1).pause();
      it.world.schedule(Duration.ofSeconds(1), it.n(1)::resume);
    }
    it.start(it.n(2), it.n(3));
    it.world.run(Duration.ofSeconds(8));
    if (thirdKnows) {
      it.start(it.n(1));
    }
    it.reads(it.n(3), "acknowledged");
    it.isRefused(it.n(2), "older copy", snapshot);

    it.directories.restore(it.n(2), SimDirectories.Image.EMPTY); // as the message advises
    it.start(it.n(2));
    it.awaitWell();
    it.reads(it.n(2), "acknowledged");
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void copyOfARunningNodeEnds(long seed) {
    run(seed, AdmissionRules.SOUND, WrongDirectoriesTest::copyBesideOriginal);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fixedSeeds")
  void copyThatVotesIsNoticed(long seed) {
    isNoticed(seed, ACCEPTS_COPIES, WrongDirectoriesTest::copyBesideOriginal, LOST);
  }

  /** Only n1 and the original run for a while, and then only n3 and the copy. */
  private static void copyBesideOriginal(CheckedCluster it) {
    it.write(it.n(1), "earlier");
    it.world.run(Duration.ofSeconds(5));
    SimDirectories.Image copy = it.directories.copy(it.n(2));
    SimNode spare = it.machineFor("n2", copy);
    it.start(spare);
    it.world.run(Duration.ofSeconds(4));
    Disturbance apart = it.world.network().split(Set.of(it.n(3), spare));
    it.write(it.n(1), "acknowledged");
    it.world.run(Duration.ofSeconds(8));
    apart.heal();
    it.reads(it.n(3), "acknowledged");
    it.isRefused(spare, "copy of the one that node n2 at n2:", copy);
    it.awaitWell();
  }

  /** As in Kubernetes, when a machine is lost and its volume is attached to another one. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void nodeReturnsAtANewAddressAndItsSilentProcessEnds(long seed) {
    run(
        seed,
        AdmissionRules.SOUND,
        it -> {
          it.write(it.n(2), "acknowledged");
          it.n(2).pause();
          Disturbance lost = it.world.network().split(Set.of(it.n(2)));
          SimNode spare = it.machineFor("n2", it.directories.copy(it.n(2)));
          it.start(spare);
          it.world.run(Duration.ofSeconds(4));
          assertThat(it.directories.identity(spare).address()).as("it waits").startsWith("n2:");
          it.cluster.fallsSilent(it.n(2));
          it.await("the silent process is removed", () -> !it.cluster.isMember(it.n(2)));
          it.n(1).kill();
          it.write(spare, "moved");

          CompletableFuture<Outcome> read = it.resumeSuperseded(it.n(2));
          it.world.run(Duration.ofSeconds(seed & 1)); // it may campaign before it meets the others
          lost.heal();
          it.await("the earlier process ends", () -> !it.n(2).alive());
          assertThat(it.directories.refusal(it.n(2))).isPresent();
          if (read.getNow(null) instanceof Outcome.Done done) { // it may have asked the leader
            assertThat(done.result())
                .isInstanceOfSatisfying(
                    Result.Found.class,
                    found -> assertThat(found.value().utf8()).isEqualTo("moved"));
          }
          it.reads(spare, "moved");
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void swappedDirectoriesWorkOnlyWithTheirNames(long seed) {
    run(
        seed,
        AdmissionRules.SOUND,
        it -> {
          it.write(it.n(1), "acknowledged");
          it.n(1).kill();
          it.n(2).kill();
          // A last handshake between the two would show a new process that its directory is in use.
          it.world.run(Duration.ofMillis(50));
          SimDirectories.Image first = it.directories.copy(it.n(1));
          SimDirectories.Image second = it.directories.copy(it.n(2));
          it.directories.restore(it.n(1), second);
          it.directories.restore(it.n(2), first);
          it.start(it.n(1), it.n(2));
          it.isRefused(it.n(1), "holds the data of node 'n2'", second);
          it.isRefused(it.n(2), "holds the data of node 'n1'", first);

          it.directories.options("n1").node = "n2";
          it.directories.options("n2").node = "n1";
          it.start(it.n(1), it.n(2));
          it.awaitWell();
          it.n(3).kill();
          it.reads(it.n(1), "acknowledged");
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void foreignDirectoryIsRefusedAlsoIfItStartsFirst(long seed) {
    SimDirectories.Image foreign = foreign(seed);
    run(
        seed,
        AdmissionRules.SOUND,
        it -> {
          foreignBesideOthers(it, foreign);
          it.n(1).kill();
          it.n(3).kill();
          it.directories.restore(it.n(1), SimDirectories.Image.EMPTY);
          it.start(it.n(2));
          it.world.run(Duration.ofSeconds(1));
          it.start(it.n(1), it.n(3)); // one directory of each cluster, and an empty one
          it.world.run(Duration.ofSeconds(5));
          assertThat(it.directories.identity(it.n(1)).cluster()).as("nobody prevails").isEmpty();
          it.lacksForeignKey(it.n(3));
          it.n(2).kill();
          it.directories.restore(it.n(2), SimDirectories.Image.EMPTY);
          it.start(it.n(2));
          it.await("empty disks take the ID of the last one", it::haveOneId);
          assertThat(it.directories.refusal(it.n(3))).isEmpty();
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fixedSeeds")
  void foreignDirectoryThatTakesPartIsNoticed(long seed) {
    SimDirectories.Image foreign = foreign(seed);
    isNoticed(
        seed,
        ACCEPTS_FOREIGN,
        it -> foreignBesideOthers(it, foreign),
        "OneBootstrap|another cluster");
  }

  /** The directory of n2 in another cluster. */
  private static SimDirectories.Image foreign(long seed) {
    try (CheckedCluster other =
        new CheckedCluster(seed + 1, new SimDirectories(AdmissionRules.SOUND, 1_000))) {
      other.awaitWell();
      other.writeForeignKey(other.n(2));
      other.n(2).kill();
      return other.directories.copy(other.n(2));
    }
  }

  private static void foreignBesideOthers(CheckedCluster it, SimDirectories.Image foreign) {
    it.write(it.n(1), "acknowledged");
    it.n(2).kill();
    it.directories.restore(it.n(2), foreign);
    it.start(it.n(2));
    it.world.run(Duration.ofSeconds(5));
    it.lacksForeignKey(it.n(1));
    it.isRefused(it.n(2), "belongs to another cluster", foreign);
    it.reads(it.n(3), "acknowledged");
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void snapshotsOfAllNodesStartIfTheOperatorSaysSo(long seed) {
    run(
        seed,
        AdmissionRules.SOUND,
        it -> {
          it.write(it.n(1), "in all snapshots");
          List<SimNode> nodes = List.copyOf(it.world.nodes());
          List<SimDirectories.Image> snapshots =
              nodes.stream()
                  .map(node -> {
                    it.write(node, "in all snapshots");
                    it.world.run(Duration.ofSeconds(5));
                    return it.directories.copy(node);
                  })
                  .toList();
          it.write(it.n(1), "given up");
          it.world.run(Duration.ofSeconds(1));
          nodes.forEach(SimNode::kill);
          it.forgetHistory();
          for (SimNode node : nodes) {
            it.directories.restore(node, snapshots.get(node.index()));
            it.directories.options(node.name()).restored = true;
            it.start(node);
          }
          it.awaitWell();
          it.reads(it.n(1), "in all snapshots");
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void clusterGetsItsIdInAnUpgradeOfAllNodes(long seed) {
    SimDirectories directories = new SimDirectories(AdmissionRules.SOUND, 0);
    Stream.of("n1", "n2", "n3").forEach(name -> directories.options(name).isEarlierRelease = true);
    try (CheckedCluster it = new CheckedCluster(seed, directories)) {
      it.awaitLeaderless();
      it.write(it.n(1), "before");
      SimDirectories.Image before = directories.copy(it.n(1));
      for (SimNode node : it.world.nodes()) {
        node.kill();
        it.cluster.leave(node);
        directories.options(node.name()).isEarlierRelease = false;
      }
      it.start(it.n(1), it.n(2), it.n(3));
      it.awaitWell();
      it.reads(it.n(3), "before");

      it.n(1).kill();
      directories.restore(it.n(1), before);
      it.start(it.n(1));
      it.isRefused(it.n(1), "copy from before an upgrade", before);
    }
  }
}
