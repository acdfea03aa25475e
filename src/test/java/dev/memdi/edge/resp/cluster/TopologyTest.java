package dev.memdi.edge.resp.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final Keyspace TWO_SHARDS =
      Keyspaces.single(2, Durability.MEMORY).of(0).orElseThrow();
  private static final NodeId LEADER = new NodeId("a", 1);
  private static final NodeId THIRD = new NodeId("c", 1);
  private static final List<NodeId> NODES = List.of(LEADER, new NodeId("b", 1), THIRD);

  private final long[] best = new long[2];

  @Test
  void aReplicaNeedNotBeWithoutLagInAllShardsAtOnce() {
    assertThat(upToDate(0, 5)).isEqualTo(1);
    assertThat(upToDate(3, 4)).isEqualTo(1);
    assertThat(upToDate(3, 0)).isEqualTo(2);
  }

  /** Counts while the third voter has these lags. */
  private long upToDate(long inFirst, long inSecond) {
    var members =
        NODES.stream().map(id -> new Status.Member(id, "", Optional.empty(), "up", true)).toList();
    var cluster = new Status.Cluster(members, List.of(shard(0, inFirst), shard(1, inSecond)));
    return Topology.upToDateReplicas(cluster, TWO_SHARDS, Ack.QUORUM, best);
  }

  private static Status.Shard shard(int number, long lag) {
    var peers =
        NODES.stream()
            .map(id -> new Status.Peer(id, true, Optional.of(id.equals(THIRD) ? lag : 0)))
            .toList();
    return new Status.Shard(number, Optional.of(LEADER), 1, 9, peers);
  }
}
