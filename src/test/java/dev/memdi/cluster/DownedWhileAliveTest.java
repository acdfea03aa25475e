package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class DownedWhileAliveTest {
  @Test
  void nodesWithoutDataCountInNoMajority() {
    assertThat(
            DownedWhileAlive.holders(List.of(member(1, true), member(2, false), member(3, false))))
        .isEqualTo(1);
  }

  private static Member member(int port, boolean holdsData) {
    NodeRole role =
        new NodeRole(
            new NodeId("n" + port, 1),
            Optional.empty(),
            Optional.empty(),
            1,
            ClusterView.Node.LATEST,
            holdsData,
            1);
    return new Member(
        new UniqueAddress(new Address("pekko", "memdi", "127.0.0.1", port), 1L),
        port,
        MemberStatus.up(),
        CollectionConverters.asScala(List.of(role.encode(), "dc-default")).toSet(),
        Version.Zero());
  }

  @Test
  void whoReachesAMajorityIsNotTheOneThatWasCutOff() {
    assertThat(DownedWhileAlive.reachesMajority(3, 1)).isTrue();
    assertThat(DownedWhileAlive.reachesMajority(1, 0)).isTrue();
  }

  @Test
  void halfOfTheNodesAreNoMajority() {
    assertThat(DownedWhileAlive.reachesMajority(3, 2)).isFalse();
    assertThat(DownedWhileAlive.reachesMajority(2, 1)).isFalse();
    assertThat(DownedWhileAlive.reachesMajority(4, 2)).isFalse();
  }
}
