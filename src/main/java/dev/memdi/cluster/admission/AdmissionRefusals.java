package dev.memdi.cluster.admission;

import java.util.List;
import java.util.Optional;

/**
 * Decides whether this node has to stop because of its data directory or its users, and explains
 * why.
 */
record AdmissionRefusals(AdmissionRules rules, KnownPeers peers, Handshake own) {
  private static final String REMEDY =
      " Nothing was deleted. Start this node with the right directory (memdi.node.data), or with an"
          + " empty one: the other nodes then send it the data";
  private static final String RESTORED =
      ". If you restored the directories of all nodes on purpose, start each of them once with"
          + " memdi.node.restored = on";

  /**
   * @param restored whether an operator says that the directory may be older than others know
   */
  Optional<String> reason(boolean restored) {
    List<Handshake> others = peers.sameCluster(own);
    return others.stream()
        .filter(node -> rules.givesWay(own, node))
        .findFirst()
        .map(this::duplicate)
        .or(() -> others.stream().filter(this::prevails).findFirst().map(this::foreign))
        .or(() -> restored ? Optional.empty() : older(others).map(why -> why + REMEDY + RESTORED))
        .or(() -> stranger(others));
  }

  /** Once this node is in its cluster, only the members decide. */
  private Optional<String> stranger(List<Handshake> others) {
    Strangers strangers = new Strangers(others);
    return own.identity().hasCluster()
        ? Optional.empty()
        : others.stream().flatMap(member -> strangers.refusal(member, own).stream()).findFirst();
  }

  private Optional<String> older(List<Handshake> others) {
    for (Handshake witness : others) {
      if (rules.isOlder(own.identity(), witness.identity())) {
        Identity.Known known = witness.identity().of(own.identity()).orElseThrow();
        return Optional.of(
            ("its data directory is an older copy, so it has forgotten writes that it acknowledged."
                    + " It has version %d, but %s has heard of version %d at %s.")
                .formatted(
                    own.identity().version().count(),
                    describe(witness),
                    known.version().count(),
                    known.address()));
      }
      if (peers.isMember(witness) && KnownPeers.isReplaced(own, witness)) {
        return Optional.of(
            ("its data directory has data but no identity, and %s knows another directory of %s."
                    + " So it is a copy from before an upgrade, or belongs to another cluster.")
                .formatted(describe(witness), own.name()));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether this node must stop in favour of that node's cluster. If both clusters have a majority,
   * the node that is alone stops. Otherwise the two ignore each other.
   */
  private boolean prevails(Handshake other) {
    if (!rules.isForeign(own, other)
        || own.hasMet(other)
        || !other.isConfirmed()
        || !peers.isMember(other)) {
      return false;
    }
    boolean cameLater =
        own.started() == other.started()
            ? own.process().compareTo(other.process()) > 0
            : own.started() > other.started();
    return !own.isConfirmed()
        || (members(own.cluster()) == 0 && (members(other.cluster()) > 1 || cameLater));
  }

  private long members(String cluster) {
    return peers.sameCluster(own).stream()
        .filter(node -> peers.isMember(node) && node.cluster().equals(cluster))
        .count();
  }

  private String foreign(Handshake other) {
    return "its data directory belongs to another cluster, with the ID %s, but %s is in cluster %s."
            .formatted(own.cluster(), describe(other), other.cluster())
        + REMEDY
        + ". If the directory is right, check the seeds or the registry";
  }

  private String duplicate(Handshake other) {
    return ("its data directory is a copy of the one that %s uses, and only one of the two may run."
            + " Nothing was deleted. To add a node, give it a name of its own and an empty"
            + " directory. To copy a whole cluster, give the copy another memdi.cluster.name")
        .formatted(describe(other));
  }

  private static String describe(Handshake node) {
    return "node " + node.name() + " at " + node.address();
  }
}
