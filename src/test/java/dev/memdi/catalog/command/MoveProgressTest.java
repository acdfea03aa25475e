package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Status;
import dev.memdi.testing.Usages;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The replica of shard 3 moves from b to d. The log has 1000 entries. */
class MoveProgressTest {
  private static final NodeId LEADER = new NodeId("a", 1);
  private static final NodeId RECEIVER = new NodeId("d", 1);

  private final List<Status.Peer> members =
      new ArrayList<>(List.of(voter(LEADER), voter(new NodeId("b", 1))));
  private Optional<NodeId> leader = Optional.of(LEADER);
  private long commitIndex = 1000;
  private boolean isReceiverThere = true;
  private List<NodeUsage> usage = List.of();
  private List<String> to = List.of("d");

  private static Status.Peer voter(NodeId node) {
    return new Status.Peer(node, true, Optional.of(0L));
  }

  private void learnerLacks(long entries) {
    members.removeIf(member -> !member.voter());
    members.add(new Status.Peer(RECEIVER, false, Optional.of(entries)));
  }

  private ReplicaMove move() {
    Status.Shard shard = new Status.Shard(3, leader, 1, commitIndex, members);
    Status.Member receiver =
        new Status.Member(RECEIVER, "", Optional.empty(), "up", isReceiverThere, true);
    Status.Cluster cluster = new Status.Cluster(List.of(receiver), List.of(shard));
    return new MoveProgress(cluster, usage).of(shard, List.of("b"), to, "drain");
  }

  private void is(int percent, String waitsFor) {
    assertThat(move().percent()).contains(percent);
    assertThat(move().waitsFor()).isEqualTo(waitsFor);
  }

  @Test
  void eachStepHasAProgressAndSomethingToWaitFor() {
    is(0, "d to be added");
    isReceiverThere = false;
    is(0, "an answer from d");
    isReceiverThere = true;

    learnerLacks(1000);
    usage = copies(new ReplicaCopy(3, "d", 450, 1000, 70));
    is(45, "the snapshot");
    assertThat(move().copy()).contains(new ReplicaCopy(3, "d", 450, 1000, 70));

    usage = List.of();
    learnerLacks(20);
    is(98, "20 log entries");
    learnerLacks(0);
    is(100, "d to become a voter");
    to = List.of();
    is(100, "b to be removed");
  }

  @Test
  void skippedIndicesAreNoProgress() {
    commitIndex = 1L << 50;
    learnerLacks(1000);
    assertThat(move().percent()).isEmpty();
    assertThat(move().waitsFor()).isEqualTo("1000 log entries");

    learnerLacks(0);
    is(100, "d to become a voter");
  }

  @Test
  void withoutALeaderTheProgressIsUnknown() {
    members.add(new Status.Peer(RECEIVER, false, Optional.empty()));
    leader = Optional.empty();

    assertThat(move().percent()).isEmpty();
    assertThat(move().waitsFor()).isEqualTo("a leader of the shard");
  }

  @Test
  void snapshotsOfOtherShardsAndToOtherNodesDoNotCount() {
    learnerLacks(1000);
    usage = copies(new ReplicaCopy(2, "d", 450, 1000, 70), new ReplicaCopy(3, "e", 450, 1000, 70));

    assertThat(move().copy()).isEmpty();
  }

  private static List<NodeUsage> copies(ReplicaCopy... copies) {
    return List.of(
        new NodeUsage(LEADER, Status.Memory.UNKNOWN, 0, List.of(), List.of(copies), Usages.IDLE));
  }
}
