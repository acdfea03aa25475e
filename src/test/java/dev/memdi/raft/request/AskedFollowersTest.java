package dev.memdi.raft.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Sickness;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Subject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which bursts a follower may answer. */
class AskedFollowersTest {
  private static final Operation.Write WRITE = Operation.Delete.of(Key.utf8("k"));
  private static final ClusterView VIEW =
      new ClusterView(List.of(node("a", 10), node("b", 20), node("d", 40)));

  private final RaftCore leader = Subject.leader("b", "c").core;
  private final AskedFollowers followers = new AskedFollowers();

  AskedFollowersTest() {
    followers.viewChanged(VIEW);
  }

  private static ClusterView.Node node(String name, long incarnation) {
    return ViewNodes.of(new NodeId(name, incarnation), name + ":1", true, false);
  }

  private Optional<NodeId> asked(long incarnation, long sequence, Operation.Write write) {
    BurstEncoder encoder = new BurstEncoder(incarnation);
    encoder.add(sequence, write);
    return Optional.ofNullable(followers.of(encoder.build(1), leader));
  }

  @Test
  void onlyAVotingFollowerAnswers() {
    assertThat(asked(20, 1, WRITE)).contains(new NodeId("b", 1));
    assertThat(asked(10, 1, WRITE)).as("the leader").isEmpty();
    assertThat(asked(40, 1, WRITE)).as("no member").isEmpty();
    assertThat(asked(50, 1, WRITE)).as("an unknown node").isEmpty();
  }

  @Test
  void theLeaderAnswersTheWritesOfASickNode() {
    followers.viewChanged(VIEW.withSick(Map.of("b", Sickness.HUNG_DISK)));
    assertThat(asked(20, 1, WRITE)).isEmpty();

    followers.viewChanged(VIEW);
    assertThat(asked(20, 2, WRITE)).isPresent();
  }

  @Test
  void theLeaderAnswersACoordinator() {
    assertThat(asked(20, 1, new Operation.Coordination(Bytes.utf8("m")))).isEmpty();
  }

  @Test
  void theLeaderAnswersARetriedWrite() {
    assertThat(asked(20, 5, WRITE)).isPresent();
    assertThat(asked(20, 6, WRITE)).isPresent();
    followers.viewChanged(VIEW);
    assertThat(asked(20, 5, WRITE)).isEmpty();
    assertThat(asked(20, 6, WRITE)).isEmpty();
    assertThat(asked(20, 7, WRITE)).isPresent();
  }
}
