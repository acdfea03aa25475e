package dev.memdi.cluster.admission;

import java.util.List;
import java.util.Map;

/**
 * The processes that belong to this node's cluster by their data directories, but are not in its
 * view. Some may have ended since their last handshake.
 *
 * @param holders the number of nodes with data that the cluster has had, this one included
 */
public record Outsiders(List<Handshake> nodes, int holders) {
  public static final Outsiders NONE = new Outsiders(List.of(), 0);

  public Outsiders {
    nodes = List.copyOf(nodes);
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
    return nodes.isEmpty() ? NONE : new Outsiders(nodes, (int) others + (own.holdsData() ? 1 : 0));
  }
}
