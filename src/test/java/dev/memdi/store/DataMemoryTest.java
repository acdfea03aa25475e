package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The memory of node n0. */
class DataMemoryTest {
  private final DataMemory memory = new DataMemory(100);

  /** Nodes n0, n1 and so on. A limit of 0 is that of a version without one. */
  private void nodesWith(long... limits) {
    memory.viewChanged(
        new ClusterView(
            IntStream.range(0, limits.length)
                .mapToObj(i ->
                    new ClusterView.Node(
                        new NodeId("n" + i, 1),
                        "n:" + i,
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Optional.of(limits[i]).filter(limit -> limit > 0)))
                .toList()));
  }

  private DataMemory.Share shard(int shard, long bytes, String... nodes) {
    DataMemory.Share share = memory.share(shard);
    share.heldBy(List.of(nodes).contains("n0"), List.of(nodes)::contains);
    share.changed(bytes);
    return share;
  }

  @Test
  void isFullAtItsLimitUntilSomethingIsDeleted() {
    DataMemory.Share share = shard(0, 99, "n0");
    assertThat(memory.isFull(0)).isFalse();
    assertThat(memory.sharesIfFull()).isEmpty();
    share.changed(1);
    assertThat(memory.isFull(0)).isTrue();
    assertThat(memory.sharesIfFull()).isEqualTo(Map.of(0, 100L));
    share.changed(-1);
    assertThat(memory.isFull(0)).isFalse();
  }

  @Test
  void replicaWithTheLeastMemorySetsTheLimit() {
    shard(0, 30, "n0", "n1");
    shard(1, 20, "n0", "n1");
    nodesWith(100, 50);
    assertThat(memory.fullNodes(0)).containsExactly("n1");
    assertThat(memory.isFull(1)).isTrue();
    nodesWith(100, 200);
    assertThat(memory.isFull(0)).isFalse();
  }

  @Test
  void smallNodeLimitsOnlyItsOwnShardsByItsOwnData() {
    shard(0, 70, "n0");
    DataMemory.Share shared = shard(1, 9, "n0", "n1");
    nodesWith(100, 10);
    assertThat(memory.isFull(0)).isFalse();
    assertThat(memory.isFull(1)).isFalse();

    shared.changed(1);

    assertThat(memory.isFull(0)).isFalse();
    assertThat(memory.isFull(1)).isTrue();
  }

  @Test
  void fullNodeDoesNotLimitAShardThatIsElsewhere() {
    shard(0, 100, "n0");
    shard(1, 0, "n1");
    nodesWith(100, 100);

    assertThat(memory.isFull(0)).isTrue();
    assertThat(memory.isFull(1)).isFalse();
  }

  @Test
  void reportOfAFullReplicaCountsForTheShardsThatThisNodeLacks() {
    DataMemory.Share shared = shard(0, 10, "n0", "n1");
    shard(1, 10, "n0");
    nodesWith(100, 100);

    memory.reported(Map.of("n1", Map.of(0, 10L, 2, 90L)));
    assertThat(memory.isFull(0)).isTrue();
    assertThat(memory.isFull(1)).isFalse();

    shared.changed(-1);
    assertThat(memory.isFull(0)).as("after a deletion, before the next report").isFalse();
  }

  @Test
  void thereIsNoLimitWhileANodeOfAnEarlierVersionIsThere() {
    shard(0, 1000, "n0");
    nodesWith(100, 0);
    assertThat(memory.isFull(0)).isFalse();
    nodesWith(100);
    assertThat(memory.isFull(0)).isTrue();
  }
}
