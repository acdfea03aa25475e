package dev.memdi.routing;

/** What has become of the reply to a pop, for {@link Router#report}. */
public enum Delivery {
  /** It has left the edge. It counts as received a second later. */
  SENT,
  /** The client has gone on after it. */
  RECEIVED,
  /** Its elements go back. Without a ticket, it must be certain that no client has them. */
  FAILED
}
