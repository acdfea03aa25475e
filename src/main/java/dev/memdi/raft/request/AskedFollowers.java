package dev.memdi.raft.request;

import dev.memdi.api.Burst;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.log.Member;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the follower that can answer a burst, since its own node has forwarded it. */
public final class AskedFollowers {
  private final Map<Long, String> names = new HashMap<>(); // of nodes, by their incarnations

  public void viewChanged(ClusterView view) {
    names.clear();
    for (ClusterView.Node node : view.nodes()) {
      if (node.level() >= ClusterView.Node.FOLLOWER_COMMITS) {
        names.put(node.id().incarnation(), node.id().name());
      }
    }
  }

  /** Returns null if the leader must answer. */
  public @Nullable NodeId of(Burst burst, RaftCore leader) {
    String name = names.get(BurstContent.edgeOfPlain(burst));
    if (name != null && !name.equals(leader.self().name())) {
      for (Member member : leader.configuration().members()) {
        if (member.voter() && member.id().name().equals(name)) {
          return member.id();
        }
      }
    }
    return null;
  }
}
