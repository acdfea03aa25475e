package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.raft.core.log.Peer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides in which order replicas are asked for changes. */
final class WatchOrder {
  private WatchOrder() {}

  /**
   * The local replica if there is one, then the leader, which knows of every revision, then all
   * other nodes. Unreachable ones are left out. Nodes are compared by address, since a replica with
   * a log has the incarnation in which it was founded, not that of its node.
   */
  static List<Peer> of(Peer self, boolean hasReplica, Optional<Peer> leader, ClusterView view) {
    Map<String, Peer> there = new LinkedHashMap<>();
    view.nodes().stream()
        .filter(node -> view.reaches(node.id()))
        .forEach(node -> there.put(node.address(), new Peer(node.id(), node.address())));
    there.remove(self.address());
    return Stream.of(
            hasReplica ? Stream.of(self) : Stream.<Peer>empty(),
            leader.map(Peer::address).map(there::remove).stream(),
            there.values().stream())
        .flatMap(peers -> peers)
        .toList();
  }
}
