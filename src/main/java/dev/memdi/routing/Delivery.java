package dev.memdi.routing;

/** What has become of the reply to a pop, for {@link Router#report}. */
public enum Delivery {
  /** It has left the edge. It counts as received a second later. */
  SENT,
  /** The client has gone on after it. */
  RECEIVED,
  /** It is certain that no client will get it, so its elements go back. */
  FAILED
}
