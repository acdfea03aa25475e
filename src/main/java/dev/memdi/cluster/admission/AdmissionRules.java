package dev.memdi.cluster.admission;

/**
 * The decisions that keep wrong data directories out of a cluster, with one method each. Production
 * uses only {@link #SOUND}. The simulator breaks them one at a time to prove that its checks
 * notice.
 */
public interface AdmissionRules {
  AdmissionRules SOUND = new AdmissionRules() {};

  /** Nodes with different IDs of their clusters never work together. */
  default boolean isForeign(Handshake node, Handshake other) {
    return node.isOfOtherCluster(other);
  }

  /**
   * A node reports a version only when it is on disk. So a directory with an earlier one than a
   * witness has heard is an older copy, and has forgotten votes and writes.
   */
  default boolean isOlder(Identity directory, Identity witness) {
    return witness
        .of(directory)
        .filter(known -> known.version().compareTo(directory.version()) > 0)
        .isPresent();
  }

  /** Of two processes with the same directory, exactly one stops. */
  default boolean givesWay(Handshake node, Handshake other) {
    return node.identity().isSameDirectory(other.identity())
        && !node.address().equals(other.address())
        && Handshake.RANK.compare(node, other) < 0;
  }

  /** The version grows during a run too, because a volume's snapshot is taken during a run. */
  default boolean countsWrites() {
    return true;
  }

  /** A node that starts asks all nodes first, since only one of them may know that it is older. */
  default boolean asksFirst() {
    return true;
  }
}
