package dev.memdi.admin;

/**
 * Ways of removing a node from the cluster. Each only starts the removal; the view shows when it is
 * complete.
 */
public interface MembershipActions {

  /** Makes this node leave the cluster and then stop; has no effect if it is leaving already. */
  void leave();

  /** Stops this node as its operating system would: it transfers its leaderships first. */
  void stop();

  /** Stops this node with a failure, because its configuration does not fit the cluster. */
  void stopAsUnfit(String why);

  /** Marks the node at {@code address} ({@code host:port}), which does not answer, as down. */
  void remove(String address);
}
