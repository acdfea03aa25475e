package dev.memdi.leaderless.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.replication.AssignedReplicas;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.replication.StoredWrites;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A write at n1, which is one of four nodes with {@code sync}. */
class WaitingWritesTest {
  private static final Result RESULT = new Result.Counted(1);
  private static final List<String> NODES = List.of("n2", "n3", "n4");
  private static final long DEADLINE = 1_000;

  private final PartitionState state =
      new PartitionState(1, () -> 1 << 20, new TreeKeyTable(), LeaderlessRules.SOUND);
  private final DotSet write =
      DotSet.of(TestValues.set(state, Key.utf8("k"), 1, Version.NO_DEADLINE, Bytes.EMPTY));
  private final StoredWrites stored = new StoredWrites(Durability.SYNC);
  private final OtherReplicas others = new OtherReplicas(state, true, 0, stored);
  private final WaitingWrites writes = new WaitingWrites(others);
  private final List<Outcome> outcomes = new ArrayList<>();

  @BeforeEach
  void join() {
    others.changed(NODES, Set.copyOf(NODES), 4, true);
  }

  /** In epoch 1, only the other nodes have a replica. */
  private void unassign() {
    var assignment = new PartitionAssignment(1, NODES, List.of());
    var target = new TargetAssignment(NODES, Set.copyOf(NODES));
    others.assignmentChanged(new AssignedReplicas("n1", assignment, target, state.rules(), 0));
    others.changed(NODES, Set.copyOf(NODES), 3, true);
  }

  private void add(Ack ack) {
    writes.add(RESULT, write, ack, DEADLINE, outcomes::add);
  }

  private void syncHere() {
    stored.set(write);
    writes.review(0);
  }

  private void hasIt(String node, boolean complete, int replicas, long epoch) {
    others.onStatus(
        node,
        new ReplicaStatus(9, write, 0, complete, replicas, epoch, false, write, false, List.of()));
    writes.review(0);
  }

  private void assertDone(Ack ack, int held, int replicas) {
    assertThat(outcomes)
        .containsExactly(new Outcome.Done(RESULT, new Assurance.Copies(ack, held, replicas)));
  }

  @ParameterizedTest
  @CsvSource({"ONE, 1", "LEADER, 3", "QUORUM, 3", "DISK, 3", "ALL, 4"})
  void writeIsAnsweredWithTheLastCopyThatItsAckNeeds(Ack ack, int needed) {
    add(ack);
    for (String node : NODES.subList(0, needed - 1)) {
      hasIt(node, true, 4, 0);
    }
    assertThat(outcomes).isEmpty();

    syncHere();

    assertDone(ack, needed, 4);
  }

  @Test
  void incompleteReplicaMakesNoQuorumAndTheOutcomeIsUnknown() {
    add(Ack.QUORUM);
    syncHere();
    hasIt("n2", true, 4, 0);
    hasIt("n3", false, 4, 0);
    assertThat(writes.isEmpty()).isFalse();

    writes.review(DEADLINE);
    hasIt("n4", true, 4, 0);

    assertThat(outcomes).hasExactlyElementsOfTypes(Outcome.Unknown.class);
  }

  @Test
  void quorumGrowsIfAnotherReplicaKnowsOfMoreNodes() {
    add(Ack.QUORUM);
    syncHere();
    hasIt("n2", true, 6, 0);
    hasIt("n3", true, 4, 0);
    assertThat(outcomes).isEmpty();

    hasIt("n4", true, 4, 0);

    assertDone(Ack.QUORUM, 4, 6);
  }

  @Test
  void answerMayAddTheNextWrite() {
    writes.add(RESULT, write, Ack.ONE, DEADLINE, _ -> add(Ack.QUORUM));

    syncHere();
    hasIt("n2", true, 4, 0);
    hasIt("n3", true, 4, 0);

    assertDone(Ack.QUORUM, 3, 4);
  }

  @Test
  void hintIsAnsweredOnceItIsOnDisk() {
    unassign();
    add(Ack.ONE);
    assertThat(outcomes).isEmpty();

    syncHere();

    assertDone(Ack.ONE, 1, 3);
  }

  @ParameterizedTest
  @EnumSource(names = {"QUORUM", "DISK"})
  void neitherUnassignedNodeNorOneInALaterEpochCounts(Ack ack) {
    unassign();
    add(ack);
    syncHere();
    hasIt("n2", true, 3, 1);
    hasIt("n3", true, 3, 2);
    assertThat(outcomes).isEmpty();

    hasIt("n4", true, 3, 1);

    assertDone(ack, 2, 3);
  }
}
