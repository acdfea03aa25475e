package dev.memdi.raft.request;

import dev.memdi.api.Burst;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.log.Member;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the follower that can answer a burst, since its own node has forwarded it, or the requests
 * that it commits.
 */
public final class AskedFollowers {
  private final Map<Long, String> names = new HashMap<>(); // of nodes, by their incarnations
  private final Map<Long, Long> latest = new HashMap<>(); // the first write of their newest bursts

  public void viewChanged(ClusterView view) {
    names.clear();
    for (ClusterView.Node node : view.nodes()) {
      if (!view.isSick(node.id().name())) { // its replica may store the writes late, or never
        names.put(node.id().incarnation(), node.id().name());
      }
    }
    latest.keySet().retainAll(names.keySet());
  }

  /** Returns null if the leader must answer. */
  public @Nullable NodeId of(Burst burst, RaftCore leader) {
    long plain = BurstContent.edgeOfPlain(burst);
    long edge = plain == 0 ? edgeOfCommit(burst) : plain;
    String name = names.get(edge);
    if (name != null && !name.equals(leader.self().name()) && (plain == 0 || isNew(edge, burst))) {
      for (Member member : leader.configuration().members()) {
        if (member.voter() && member.id().name().equals(name)) {
          return member.id();
        }
      }
    }
    return null;
  }

  private static long edgeOfCommit(Burst burst) {
    return BurstContent.of(burst) == BurstContent.COORDINATION
        ? TransactionCodec.edgeOf(BurstContent.startOfMessage(burst))
        : 0;
  }

  /** The leader answers a retried burst, since the follower's store may have stalled. */
  private boolean isNew(long edge, Burst burst) {
    long first = new BurstDecoder(burst).firstSequence();
    if (first <= latest.getOrDefault(edge, 0L)) {
      return false;
    }
    latest.put(edge, first);
    return true;
  }
}
