package dev.memdi.edge.resp.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FollowerCountTest {
  private static final Keyspace ONE_SHARD = Keyspaces.single(1, Durability.SYNC).byDefault();

  @Test
  void aLaggingFollowerCountsOnceItHasTheLogOfTheFirstReport() {
    FollowerCount count = new FollowerCount(ONE_SHARD, Ack.QUORUM, false);
    assertThat(count.update(reports(1, 10, 5))).isEqualTo(1);
    assertThat(count.update(reports(1, 20, 9))).isEqualTo(1);
    assertThat(count.update(reports(1, 30, 10))).isEqualTo(2);
  }

  @Test
  void theLogOfALaterLeaderReplacesTheFirstReport() {
    FollowerCount count = new FollowerCount(ONE_SHARD, Ack.LEADER, false);
    assertThat(count.update(reports(1, 10, 5))).isZero();
    assertThat(count.update(reports(2, 20, 15))).isZero();
    assertThat(count.update(reports(2, 30, 20))).isEqualTo(2);
  }

  @Test
  void aDeposedLeaderDoesNotCount() {
    Status.Node deposed = reports(1, 10, 10).getFirst();
    Status.Node follower = reports(2, 10, 10).getLast();
    FollowerCount count = new FollowerCount(ONE_SHARD, Ack.LEADER, false);
    assertThat(count.update(List.of(deposed, follower))).isZero();
  }

  @Test
  void onDiskAFollowersCommitIndexDoesNotCount() {
    FollowerCount count = new FollowerCount(ONE_SHARD, Ack.QUORUM, true);
    assertThat(count.update(reports(1, 10, 5))).isEqualTo(1);
    assertThat(count.update(reports(1, 20, 15))).isEqualTo(1);
    assertThat(count.update(reports(1, 30, 30))).isEqualTo(2);
    assertThat(count.update(reports(1, 40, 35))).isEqualTo(2);
  }

  @Test
  void onDiskAFollowerThatAlwaysLagsCountsInTheEnd() {
    FollowerCount count = new FollowerCount(ONE_SHARD, Ack.QUORUM, true);
    assertThat(count.update(reports(1, 10, 8))).isEqualTo(1);
    assertThat(count.update(reports(1, 11, 9))).isEqualTo(1);
    assertThat(count.update(reports(1, 11, 9))).isEqualTo(1);
    assertThat(count.update(reports(1, 12, 10))).isEqualTo(2);
  }

  /** The leader's log ends at {@code last}, and those of both followers at {@code commit}. */
  private static List<Status.Node> reports(long term, long last, long commit) {
    var peers = List.of(peer("a", 0), peer("b", last - commit), peer("c", last - commit));
    List<Status.Node> nodes = new ArrayList<>();
    for (Status.Peer peer : peers) {
      boolean leads = nodes.isEmpty();
      var replica =
          new Status.Replica(
              0,
              leads ? Status.Role.LEADER : Status.Role.FOLLOWER,
              Status.Recall.COMPLETE,
              term,
              Optional.empty(),
              Optional.empty(),
              commit,
              commit,
              leads ? last : commit,
              0,
              peers);
      nodes.add(new Status.Node(peer.node(), "", Duration.ZERO, true, "", List.of(replica)));
    }
    return nodes;
  }

  private static Status.Peer peer(String name, long lag) {
    return new Status.Peer(new NodeId(name, 1), true, Optional.of(lag));
  }
}
