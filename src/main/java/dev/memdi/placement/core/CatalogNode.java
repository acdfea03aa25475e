package dev.memdi.placement.core;

/**
 * A node as the catalog stores it.
 *
 * @param zone its failure domain; the same text for all nodes if there are no zones
 * @param capacity the space that its replicas may take
 * @param since when it joined the cluster or its state changed, whichever is later
 * @param silentSince since when it has sent no reports; 0 if no balancer has missed one
 */
public record CatalogNode(
    String name, String zone, Space capacity, State state, long since, long silentSince) {
  /** The state that decides whether the node keeps its replicas. */
  public enum State {
    /** It keeps its replicas and gets others. */
    IN,
    /** An operator wants it empty. */
    DRAINING,
    /** An operator removes it. It leaves once nothing more can move away. */
    LEAVING,
    /** It was draining or leaving, and nothing more can move away. */
    DRAINED,
    /**
     * It was stopped gracefully and is expected back: it stays assigned and gets no more replicas.
     */
    RESTARTING,
    /** It has left the cluster without being stopped. It is replaced as if it were only silent. */
    DOWN,
    /** It won't come back: its replicas are reassigned at once. A node that joins is IN again. */
    REPLACED;

    /** Whether it has left the cluster and may come back. */
    boolean isAway() {
      return this == RESTARTING || this == DOWN;
    }

    /** Whether its replicas go to others, although it may be alive. */
    boolean givesReplicasAway() {
      return this != IN && !isAway();
    }
  }

  public CatalogNode {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a node's name is not empty");
    }
  }
}
