package dev.memdi.routing;

/**
 * What a request does if its answer is too large to send without a reservation of {@link
 * ClientMemory}. While a request waits for a reservation, later requests overtake it.
 */
public enum Pacing {
  /** Reads and scripts wait. Other writes do not, since their client may rely on their order. */
  ORDERED,

  /** Writes wait too, since their client sends nothing that could overtake them. */
  WAIT,

  /** Like {@link #WAIT}, but the request is refused, and its sender retries it in parts. */
  SPLIT,

  /** A read does not wait. Its sender already holds the memory for it, and could deadlock. */
  EXEMPT;

  /** Whether a write may wait for a reservation. */
  public boolean delaysWrites() {
    return this == WAIT || this == SPLIT;
  }
}
