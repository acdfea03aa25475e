package dev.memdi.routing;

/** The delivery status of the reply to a pop, for {@link Router#report}. */
public enum Delivery {
  /** The edge has sent the reply, which counts as received a second later. */
  SENT,
  /** The client's side has the reply, which this node's death can no longer take away. */
  RECEIVED,
  /** The same for a client that pops without a pause, so its next pops can share the receipt. */
  RECEIVED_BY_BUSY_CLIENT,
  /** The elements must be returned. Without a ticket, it must be certain that no client has any. */
  FAILED
}
