package dev.memdi.leaderless.core.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.testing.PlantedBug;
import dev.memdi.testing.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Quorums overlap while the replica assignment of a partition changes. */
class AssignmentMovesTest {
  private static final int STEPS = 1_000;
  private static final int RUNS = Integer.getInteger("seats.runs", TestProfile.count(10, 100));

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "SYNC"})
  void quorumReadSeesWhatAnyQuorumHasAcknowledged(Durability durability) {
    int answers = 0;
    int moves = 0;
    for (long seed = 0; seed < RUNS; seed++) {
      AssignedCluster cluster = new AssignedCluster(seed, LeaderlessRules.SOUND, durability);
      try {
        cluster.run(STEPS);
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
      answers += cluster.answers();
      moves += cluster.moves();
    }
    assertThat(answers).isGreaterThan(RUNS);
    assertThat(moves).isGreaterThan(RUNS);
  }

  @Test
  void noWriteIsLostWhileNodesDisagreeOnZones() {
    int moves = 0;
    for (long seed = 0; seed < RUNS; seed++) {
      Durability durability = seed % 2 == 0 ? Durability.MEMORY : Durability.SYNC;
      AssignedCluster cluster = new AssignedCluster(seed, LeaderlessRules.SOUND, durability);
      try {
        cluster.whileZonesChange().run(STEPS);
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
      moves += cluster.moves();
    }
    assertThat(moves).isGreaterThan(RUNS);
  }

  /** The next step may be far off: here it waits for a2. */
  @Test
  void replicaLeavesTheZoneThatHasGotAnother() {
    Map<String, String> zones = Map.of("a1", "a", "a2", "a", "b1", "b", "b2", "b", "c1", "c");
    var target = new TargetAssignment(List.of("a2", "b2", "c1"), zones.keySet(), zones);
    var assignment = new PartitionAssignment(1, List.of("a1", "b1", "c1"), List.of());
    Set<String> reachable = Set.of("a1", "b1", "b2");
    for (int step = 0; step < 2; step++) {
      assignment = AssignmentMoves.next(assignment, target, reachable).orElseThrow();
    }
    assertThat(assignment.nodes()).containsExactlyInAnyOrder("a1", "b2", "c1");
    assertThat(AssignmentMoves.next(assignment, target, reachable)).isEmpty();
  }

  private static void assertCaught(PlantedBug bug, LeaderlessRules broken) {
    bug.assertCaught(500, seed -> new AssignedCluster(seed, broken).run(STEPS));
  }

  /** A node with an old assignment asks one that is still assigned, and has missed a write. */
  private static void readInEarlierEpoch(LeaderlessRules rules) {
    AssignedCluster cluster = new AssignedCluster(1, rules).assignment("n1", "n2", "n3");
    cluster.exchange(20);
    cluster.isLate("n1");
    cluster.assignment("n2", "n4", "n5").exchange(40);
    cluster.cutOff("n4", "n5");
    cluster.write("n4");
    cluster.exchange(2);
    assertThat(TestValues.count(cluster.acknowledged())).isEqualTo(1);
    cluster.read("n1");
    cluster.exchange(2);
  }

  @Test
  void nodeThatKnowsALaterEpochDoesNotCountForEarlierOnes() {
    readInEarlierEpoch(LeaderlessRules.SOUND);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean countsForEpoch(long theirEpoch, long epoch) {
            return true;
          }
        };
    assertThatThrownBy(() -> readInEarlierEpoch(broken)).hasMessageContaining("QuorumsMeet");
  }

  /** Two nodes have a write. They are replaced by nodes that have not got it yet. */
  private static void moveAwayFromWrite(LeaderlessRules rules) {
    AssignedCluster cluster = new AssignedCluster(1, rules).assignment("n1", "n2", "n3");
    cluster.exchange(20);
    cluster.cutOff("n1", "n2");
    cluster.write("n1");
    cluster.exchange(2);
    assertThat(TestValues.count(cluster.acknowledged())).isEqualTo(1);
    cluster.assignment("n3", "n4", "n5").exchange(20);
    cluster.read("n3");
    cluster.exchange(2);
  }

  @Test
  void assignmentChangesWhenAMajorityHasAllAcknowledgedWrites() {
    moveAwayFromWrite(LeaderlessRules.SOUND);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean mayAssignmentChange(boolean settled) {
            return true;
          }
        };
    assertThatThrownBy(() -> moveAwayFromWrite(broken)).hasMessageContaining("QuorumsMeet");
  }

  @Test
  void holderThatCountsInAQuorumIsNoticed() {
    assertCaught(
        new PlantedBug("counts an unassigned holder", "QuorumsMeet", 6),
        new LeaderlessRules() {
          @Override
          public boolean countsInQuorum(boolean isAssigned) {
            return true;
          }
        });
  }

  @Test
  void nodeThatForgetsTooEarlyIsNoticed() {
    assertCaught(
        new PlantedBug("forgets before the assigned nodes have all", "AcceptedIsHeld", 1),
        new LeaderlessRules() {
          @Override
          public boolean mayForget(boolean assignedHaveAll) {
            return true;
          }
        });
  }

  @Test
  void writerThatCountsFromOneAgainIsNoticed() {
    assertCaught(
        new PlantedBug("counts from one again", "DotsAreUnique", 1),
        new LeaderlessRules() {
          @Override
          public long nextWriter(long writer) {
            return writer;
          }
        });
  }

  @Test
  void nodeThatDoesNotKnowTheAssignmentIsNotAlone() {
    PartitionState state =
        new PartitionState(1, () -> 350, new TreeKeyTable(), LeaderlessRules.SOUND);
    OtherReplicas others = new OtherReplicas(state, false, 0, new StoredWrites(Durability.MEMORY));
    TargetAssignment none = new TargetAssignment(List.of(), Set.of());
    others.assignmentChanged(
        new AssignedReplicas("n1", PartitionAssignment.UNKNOWN, none, LeaderlessRules.SOUND, 0));
    others.changed(List.of(), Set.of(), 1, true);
    TestValues.set(state, Key.utf8("k"), 1, Version.NO_DEADLINE, Bytes.EMPTY);
    others.wrote();
    assertThat(state.recentWrites()).as("writes that others may lack").isOne();
  }

  /** Replicas move to nodes that have a write, but not on disk. Then all lose power. */
  private static void moveToFullDisks(LeaderlessRules rules) {
    AssignedCluster cluster =
        new AssignedCluster(1, rules, Durability.SYNC).assignment("n1", "n2", "n3").exchange(20);
    cluster.cutOff("n1", "n2");
    cluster.write("n1");
    cluster.exchange(3);
    assertThat(TestValues.count(cluster.acknowledged())).isEqualTo(1);
    cluster.disksAreFull("n3", "n4", "n5");
    cluster.cutOff();
    cluster.assignment("n3", "n4", "n5").exchange(20);
    cluster.losePower(List.of("n1", "n2", "n3", "n4", "n5"));
    cluster.cutOff("n1", "n2");
    cluster.exchange(10);
    cluster.read("n3");
    cluster.exchange(2);
  }

  @Test
  void assignmentChangesWhenAMajorityHasItOnDisk() {
    moveToFullDisks(LeaderlessRules.SOUND);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean countsAsSettled(boolean onDisk) {
            return true;
          }
        };
    assertThatThrownBy(() -> moveToFullDisks(broken)).hasMessageContaining("QuorumsMeet");
  }

  /**
   * A node is unassigned and assigned again while it is away, and has missed a write. Then one of
   * the two nodes that have the write forgets it.
   */
  private static void beAssignedAgain(LeaderlessRules rules) {
    AssignedCluster cluster =
        new AssignedCluster(1, rules, Durability.SYNC).assignment("n1", "n2", "n3").exchange(20);
    cluster.isLate("n1");
    cluster.assignment("n2", "n3", "n4").exchange(20);
    cluster.cutOff("n3", "n4");
    cluster.write("n3");
    cluster.exchange(3);
    assertThat(TestValues.count(cluster.acknowledged())).isEqualTo(1);
    cluster.assignment("n1", "n3", "n4").exchange(3);
    cluster.losePower(List.of("n1"));
    cluster.isLate("");
    cluster.forget("n3");
    cluster.cutOff("n4");
    cluster.exchange(10);
    cluster.read("n3");
    cluster.exchange(2);
  }

  @Test
  void nodeThatIsAssignedAgainMustCatchUp() {
    beAssignedAgain(LeaderlessRules.SOUND);
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean staysComplete(boolean stayedAssigned) {
            return true;
          }
        };
    assertThatThrownBy(() -> beAssignedAgain(broken)).hasMessageContaining("QuorumsMeet");
  }
}
