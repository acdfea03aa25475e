package dev.memdi.placement.core;

/**
 * What the catalog stores about a node.
 *
 * @param zone what fails together with it; the same text for all nodes if there are no zones
 * @param capacity how much its replicas may take
 * @param since when it joined the cluster or its state changed, whichever is later
 * @param silentSince since when balancers have not heard it; 0 if none has missed it
 */
public record CatalogNode(
    String name, String zone, Space capacity, State state, long since, long silentSince) {
  /** What is to become of its seats. */
  public enum State {
    /** It has seats and gets others. */
    IN,
    /** An operator wants it empty. */
    DRAINING,
    /** An operator removes it. It leaves once nothing more can move away. */
    LEAVING,
    /** It was draining or leaving, and nothing more can move away. */
    DRAINED,
    /** It was stopped in order and is expected back: it keeps its seats and gets no others. */
    RESTARTING,
    /** It has left the cluster, and nobody stopped it. It is replaced as if it were only silent. */
    DOWN,
    /** It won't come back: its seats are given to others at once. A node that joins is IN again. */
    REPLACED;

    /** Whether it has left the cluster and may come back. */
    boolean isAway() {
      return this == RESTARTING || this == DOWN;
    }

    /** Whether its seats go to others, although it may be alive. */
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
