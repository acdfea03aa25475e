package dev.memdi.cluster.discovery;

import dev.memdi.cluster.ClusterNameCheck;
import dev.memdi.cluster.JoinCheck;
import dev.memdi.cluster.Members;
import dev.memdi.cluster.NodeRole;
import dev.memdi.config.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;

/** The nodes of this node's cluster, as a {@link NodeRegistry} lists them. */
public final class ClusterNodes {
  private static final List<MemberStatus> THERE =
      List.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

  private ClusterNodes() {}

  /** The members that this node reaches; none if it is in no cluster. */
  public static List<NodeRegistry.Entry> of(ActorSystem<?> system) {
    if (!system.settings().config().getString("pekko.actor.provider").equals("cluster")) {
      return List.of();
    }
    CurrentClusterState state = Cluster.get(system).state();
    Optional<String> name = name(state);
    String clusterName = JoinCheck.value(system.settings().config(), ClusterNameCheck.KEY);
    List<NodeRegistry.Entry> nodes = new ArrayList<>();
    for (Member member : state.getMembers()) {
      if (THERE.contains(member.status()) && !state.getUnreachable().contains(member)) {
        Address address = Members.address(member);
        String node = NodeRole.of(member).map(role -> role.id().name()).orElse(address.toString());
        nodes.add(new NodeRegistry.Entry(node, address, name, clusterName));
      }
    }
    return nodes;
  }

  /** A cluster is named after its oldest node; empty if there is no cluster. */
  static Optional<String> name(CurrentClusterState state) {
    return Members.in(state).stream()
        .min(Comparator.comparingInt(Member::upNumber))
        .map(oldest -> Members.address(oldest).toString());
  }
}
