package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", 2);
  private static final NodeId C = new NodeId("c", 3);

  private static Status.Member node(NodeId id, boolean reachable) {
    return new Status.Member(id, id.name() + ":1", Optional.empty(), "up", reachable);
  }

  private static Status.Shard shard(int number, NodeId leader, Status.Peer... replicas) {
    return new Status.Shard(number, Optional.ofNullable(leader), 1, 1, List.of(replicas));
  }

  private static Status.Peer voter(NodeId id, long lag) {
    return new Status.Peer(id, true, Optional.of(lag));
  }

  private static ClusterHealth judge(boolean isThere, Status.Shard... shards) {
    return ClusterHealth.of(
        new Status.Cluster(
            List.of(node(A, true), node(B, true), node(C, isThere)), List.of(shards)),
        3);
  }

  private static Status.Shard whole(int number) {
    return shard(number, A, voter(A, 0), voter(B, 7), voter(C, 0));
  }

  @Test
  void saysThatAllIsWell() {
    assertThat(judge(true, whole(0), whole(1)))
        .isEqualTo(
            new ClusterHealth(
                "All is well: 3 nodes, 2 shards; every shard has a leader and 3 copies.",
                List.of(),
                List.of()));
  }

  @Test
  void namesTheWorstFirst() {
    ClusterHealth health = judge(false, whole(0), shard(1, null), shard(2, null));

    assertThat(health.isWell()).isFalse();
    assertThat(health.summary())
        .isEqualTo(
            "Not well: 2 of 3 shards have no leader, and can't be read or written (shards 1, 2),"
                + " and 3 more problems.");
    assertThat(health.problems().subList(1, 4))
        .containsExactly(
            "c does not answer",
            "2 of the 3 nodes that are needed for 3 copies are there",
            "1 of 3 shards has 2 of 3 copies (shard 0)");
  }

  @Test
  void aCopyThatIsMadeOrFarBehindDoesNotCount() {
    Status.Peer learner = new Status.Peer(C, false, Optional.empty());
    assertThat(
            Stream.of(learner, voter(C, 1_000_000))
                .map(third -> judge(true, shard(0, A, voter(A, 0), voter(B, 0), third)).summary()))
        .containsOnly("Not well: 1 of 1 shards has 2 of 3 copies (shard 0).");
  }
}
