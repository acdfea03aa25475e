package dev.memdi.cluster.admission;

import dev.memdi.api.NodeId;
import java.util.List;
import java.util.Map;

/**
 * The processes that belong to this node's cluster by their data directories, but are not in its
 * view. Some may have ended since their last handshake.
 *
 * @param holders the number of nodes with data that the cluster has had, this one included
 * @param ended processes whose successors the outsiders have met
 */
public record Outsiders(List<Handshake> nodes, int holders, List<NodeId> ended) {
  public static final Outsiders NONE = new Outsiders(List.of(), 0, List.of());

  public Outsiders {
    nodes = List.copyOf(nodes);
    ended = List.copyOf(ended);
  }

  /** A directory at a new address may be a copy, so it only joins the nodes that it is given. */
  static Outsiders of(Handshake own, KnownPeers peers, Map<String, Trust> trust) {
    if (!own.identity().hasCluster() || own.hasMoved()) {
      return NONE;
    }
    List<Handshake> nodes =
        peers.all().stream()
            .filter(node -> !peers.isMember(node) && trust.get(node.address()) == Trust.TRUSTED)
            .filter(node -> node.cluster().equals(own.cluster()) && !node.hasMoved())
            .toList();
    long others =
        own.identity().known().stream()
            .map(Identity.Known::node)
            .filter(name -> !name.equals(own.name()))
            .distinct()
            .count();
    List<NodeId> ended =
        nodes.stream()
            .flatMap(node -> own.identity().endedAccordingTo(node.identity()).stream())
            .distinct()
            .toList();
    int holders = (int) others + (own.holdsData() ? 1 : 0);
    return nodes.isEmpty() ? NONE : new Outsiders(nodes, holders, ended);
  }
}
