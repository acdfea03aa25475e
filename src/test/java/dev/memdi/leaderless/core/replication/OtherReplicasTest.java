package dev.memdi.leaderless.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.Incarnations;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class OtherReplicasTest {
  private static final Key KEY = Key.utf8("k");

  private final PartitionState state =
      new PartitionState(1, () -> 7_000, new TreeKeyTable(), LeaderlessRules.SOUND);
  private final OtherReplicas others =
      new OtherReplicas(state, true, 0, new StoredWrites(Durability.MEMORY));

  private void isThere(long process) {
    others.changed(new Incarnations(Map.of("n2", List.of(process))));
    others.changed(List.of("n2"), Set.of("n2"), 2, true);
  }

  private static ReplicaStatus status(long writer, DotSet vector) {
    return TestValues.status(writer, vector, 0, true, 2);
  }

  private static ReplicaStatus inEpoch(long epoch, boolean complete, DotSet vector) {
    return new ReplicaStatus(
        9, vector, 0, complete, 3, epoch, false, DotSet.NONE, false, List.of());
  }

  private DotSet write() {
    return DotSet.of(TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes()));
  }

  /** The replica of n1, which can reach n2 and all further nodes. */
  private OtherReplicas oneOf(int replicas, boolean complete, StoredWrites stored) {
    OtherReplicas replica = new OtherReplicas(state, complete, 0, stored);
    List<String> nodes = IntStream.rangeClosed(2, replicas).mapToObj(n -> "n" + n).toList();
    replica.changed(nodes, Set.copyOf(nodes), replicas, true);
    return replica;
  }

  private OtherReplicas oneOf(int replicas, boolean complete) {
    return oneOf(replicas, complete, new StoredWrites(Durability.MEMORY));
  }

  /** The replica of n1 in epoch 2, in which these of four nodes are assigned. */
  private OtherReplicas assignedTo(long completeAt, String... nodes) {
    var assignment = new PartitionAssignment(2, List.of(nodes), List.of());
    var target = new TargetAssignment(List.of(nodes), Set.of("n1", "n2", "n3", "n4"));
    others.assignmentChanged(
        new AssignedReplicas("n1", assignment, target, state.rules(), completeAt));
    others.changed(List.of("n2", "n3", "n4"), Set.of("n2", "n3", "n4"), nodes.length, true);
    return others;
  }

  @Test
  void holdersAreTheCompleteReplicasThatHaveTheWrite() {
    DotSet write = write();
    OtherReplicas replica = oneOf(5, false);
    replica.onStatus("n2", TestValues.status(2, write, 0, false, 5));
    replica.onStatus("n3", TestValues.status(3, DotSet.NONE, 0, true, 5));
    assertThat(replica.holders(write, false)).isZero();

    replica.onStatus("n3", TestValues.status(3, write, 0, true, 5));

    assertThat(replica.holders(write, false)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"ASYNC, 2", "SYNC, 1"})
  void writeThatIsNotSyncedIsOnNoDisk(Durability durability, int holders) {
    DotSet write = write();
    StoredWrites stored = new StoredWrites(durability);
    OtherReplicas replica = oneOf(2, true, stored);
    replica.onStatus("n2", status(2, write));
    assertThat(replica.holders(write, false)).isEqualTo(holders);
    assertThat(replica.holders(write, true)).isZero();

    stored.set(write);

    assertThat(replica.holders(write, true)).isEqualTo(1);
  }

  @Test
  void onlyAssignedReplicasCountInQuorums() {
    DotSet write = write();
    OtherReplicas replica = assignedTo(1, "n2", "n3");
    replica.onStatus("n2", inEpoch(2, true, write));
    replica.onStatus("n4", inEpoch(2, true, write));

    assertThat(replica.holders(write, false)).isEqualTo(1);
    assertThat(replica.countWithThis(Set.of("n2", "n4"))).isEqualTo(1);
    assertThat(replica.complete()).containsExactly("n2");
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "3, 2", "4, 3", "5, 3"})
  void quorumIsMoreThanHalf(int replicas, int quorum) {
    assertThat(oneOf(replicas, true).quorum()).isEqualTo(quorum);
  }

  @Test
  void quorumsGrowAsSoonAsAnotherReplicaKnowsOfMoreNodes() {
    OtherReplicas replica = oneOf(3, true);
    assertThat(replica.readQuorum().size()).isEqualTo(2);

    replica.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 5));

    assertThat(replica.quorum()).isEqualTo(3);
    assertThat(replica.readQuorum().size()).isEqualTo(3);
  }

  @Test
  void quorumShrinksOnlyWhenThisReplicaHasWhatTheLargerOneAcknowledged() {
    OtherReplicas replica = oneOf(5, true);
    replica.changed(List.of("n2", "n3"), Set.of("n2", "n3"), 3, true);
    replica.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 3));
    assertThat(replica.quorum()).isEqualTo(3);

    replica.onStatus("n3", TestValues.status(3, DotSet.NONE, 0, true, 3));

    assertThat(replica.quorum()).isEqualTo(2);
  }

  @Test
  void readsAskOnlyCompleteReplicasThatCanBeReached() {
    others.changed(List.of("n2", "n3", "n4", "n5"), Set.of("n3", "n4", "n5"), 5, true);
    others.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 5));
    others.onStatus("n3", TestValues.status(3, DotSet.NONE, 0, false, 5));
    others.onStatus("n4", TestValues.status(4, DotSet.NONE, 0, true, 5));

    assertThat(others.readQuorum().others()).containsExactly("n4");
    assertThat(others.ownStatus().others()).containsExactly(2L, 3L, 4L);
  }

  private static List<ReplicaStatus> statusesThatProveNothing() {
    DotSet none = DotSet.NONE;
    return List.of(
        TestValues.status(4, DotSet.ofRun(4, 1, 1), 0, true, 5), // has more
        TestValues.status(4, none, 0, false, 5), // is incomplete
        TestValues.status(4, none, 0, true, 3), // counts on smaller quorums
        TestValues.status(4, none, 0, true, 7), // knows of further nodes
        new ReplicaStatus(4, none, 0, true, 5, 0, false, none, false, List.of(2L))); // not of n1
  }

  @ParameterizedTest
  @MethodSource("statusesThatProveNothing")
  void newReplicaIsCompleteOnlyWithTheWritesOfAMemberOfEachQuorum(ReplicaStatus third) {
    OtherReplicas replica = oneOf(5, false);
    replica.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 5));
    replica.onStatus("n3", TestValues.status(3, DotSet.NONE, 0, true, 5));
    replica.onStatus("n4", third);
    assertThat(replica.isComplete()).isFalse();

    replica.onStatus("n5", TestValues.status(5, DotSet.NONE, 0, true, 5));

    assertThat(replica.isComplete()).isTrue();
  }

  @Test
  void newReplicaThatHasMetNoOtherIsCompleteOnlyIfItIsTheOnlyOne() {
    var replica = new OtherReplicas(state, false, 0, new StoredWrites(Durability.MEMORY));
    replica.changed(List.of(), Set.of(), 3, true);

    assertThat(replica.isComplete()).isFalse();
    assertThat(oneOf(1, false).isComplete()).isTrue();
  }

  @Test
  void newlyAssignedReplicaCatchesUpWithTheAssignedOnesInItsEpoch() {
    OtherReplicas replica = assignedTo(0, "n1", "n2", "n3");
    replica.onStatus("n2", inEpoch(2, true, DotSet.NONE));
    replica.onStatus("n3", inEpoch(1, true, DotSet.NONE));
    replica.onStatus("n4", inEpoch(2, true, DotSet.NONE));
    assertThat(replica.isComplete()).isFalse();

    replica.onStatus("n3", inEpoch(2, true, DotSet.NONE));

    assertThat(replica.isComplete()).isTrue();
  }

  @Test
  void overtakenStatusChangesNothing() {
    DotSet write = write();
    OtherReplicas replica = assignedTo(1, "n1", "n2", "n3");
    replica.onStatus("n2", inEpoch(2, false, write));

    replica.onStatus("n2", inEpoch(1, true, write));
    replica.onStatus("n2", inEpoch(2, true, DotSet.NONE));

    assertThat(replica.complete()).isEmpty();
  }

  /** Else a tombstone would go too early, and the deleted value would come back. */
  @ParameterizedTest
  @CsvSource({"n1, n2, n3", "n2, n3, n1", "n3, n1, n2"})
  void writeIsStableOnlyWhenEveryReplicaHasAcknowledgedIt(String first, String next, String last) {
    DotSet write = write();
    StoredWrites stored = new StoredWrites(Durability.SYNC);
    OtherReplicas replica = oneOf(3, true, stored);
    replica.onStatus("n2", status(2, DotSet.NONE));
    for (String node : List.of(first, next, last)) {
      assertThat(replica.stable()).isEqualTo(DotSet.NONE);
      if (node.equals("n1")) {
        stored.set(write);
      } else {
        replica.onStatus(node, status(2, write));
      }
    }
    assertThat(replica.stable()).isEqualTo(write);
  }

  @Test
  void quarantinedLogIsNeededUntilThisReplicaHasCaughtUp() {
    OtherReplicas replica = oneOf(3, false);
    replica.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 3));
    assertThat(replica.othersKeptAll()).isFalse();

    replica.onStatus("n3", TestValues.status(3, DotSet.NONE, 0, true, 3));

    assertThat(replica.othersKeptAll()).isTrue();
  }

  @Test
  void quarantinedLogStaysNeededIfAnotherReplicaHasLostItsDataToo() {
    OtherReplicas replica = oneOf(2, false);
    replica.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, false, 2));
    replica.onStatus("n2", status(2, DotSet.NONE));

    assertThat(replica.isComplete()).isTrue();
    assertThat(replica.othersKeptAll()).isFalse();
  }

  /** Else it would delete its quarantined log, which is the only copy. */
  @Test
  void singleReplicaCannotCountOnOthers() {
    others.changed(List.of(), Set.of(), 1, true);

    assertThat(others.isComplete()).isTrue();
    assertThat(others.othersKeptAll()).isFalse();
  }

  /** Else a write would count as held by a node that has lost it. */
  @Test
  void lateMessageOfAnEarlierProcessChangesNothing() {
    DotSet write = DotSet.of(TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes()));
    isThere(70);
    others.onStatus("n2", status(70, write));
    assertThat(others.holders(write, false)).isEqualTo(2);
    isThere(50);
    others.onStatus("n2", status(50, DotSet.NONE));
    assertThat(others.holders(write, false)).isEqualTo(1);
    others.onStatus("n2", status(70, write));
    assertThat(others.holders(write, false)).isEqualTo(1);
  }

  @Test
  void lateMessageFromBeforeAResetChangesNothing() {
    DotSet write = DotSet.of(TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes()));
    isThere(70);
    long second = LeaderlessRules.SOUND.nextWriter(70);
    long third = LeaderlessRules.SOUND.nextWriter(second);
    others.onStatus("n2", status(third, DotSet.NONE));
    others.onStatus("n2", status(second, write));
    assertThat(others.holders(write, false)).isEqualTo(1);
    others.onStatus("n2", status(LeaderlessRules.SOUND.nextWriter(third), write));
    assertThat(others.holders(write, false)).isEqualTo(2);
  }

  /** Else a node that was away would get everything from each of the others. */
  @Test
  void leavesItToAnotherReplicaToSendWhatIsMissing() {
    for (int i = 0; i < 10; i++) {
      TestValues.set(state, Key.utf8("k" + i), 1, Version.NO_DEADLINE, KEY.bytes());
    }
    others.changed(List.of("first", "away"), Set.of("first", "away"), 3, true);
    others.onStatus("first", status(0, state.versionVector()));
    for (int got = 1; got < 10; got++) {
      others.onStatus("away", status(7, DotSet.ofRun(1, 1, got)));
      assertThat(others.repair("away", 100)).isEmpty();
    }
  }

  @Test
  void sendsWhatIsMissingIfNobodyElseDoes() {
    TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes());
    others.changed(List.of("first", "away"), Set.of("first", "away"), 3, true);
    others.onStatus("first", status(0, state.versionVector()));
    others.onStatus("away", status(7, DotSet.NONE));
    int checks = 1;
    while (others.repair("away", 100).isEmpty()) {
      assertThat(checks++).isLessThan(10);
    }
  }

  /** Else a busy node would get more of what it already has, and be busier for it. */
  @Test
  void sendsAgainToASilentNodeLessAndLessOften() {
    TestValues.set(state, KEY, 1, Version.NO_DEADLINE, KEY.bytes());
    isThere(70);
    others.onStatus("n2", status(70, DotSet.NONE));
    int sent = 0;
    for (int checks = 0; checks < 100; checks++) {
      sent += others.repair("n2", 100).isPresent() ? 1 : 0;
    }
    assertThat(sent).isBetween(5, 12);
  }
}
