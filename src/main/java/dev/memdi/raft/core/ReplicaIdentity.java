package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identities that a node's replica of a shard takes, one for each time that it is created. The
 * first one in a run of the node's process is that of the process. Each later one has the next
 * incarnation. So a replica that was removed and added again is a new member, and no message to the
 * earlier one reaches it.
 *
 * <p>Processes draw their incarnations at random from all 64-bit numbers. So two of them are never,
 * in practice, as close as the identities of one process.
 */
public final class ReplicaIdentity {
  /** More than a replica is ever created in one run of a process. */
  private static final long MAX_IN_A_PROCESS = 1L << 24;

  private static final Comparator<NodeId> BY_AGE =
      (one, other) -> Long.signum(one.incarnation() - other.incarnation());

  private ReplicaIdentity() {}

  /** The identity after {@code used} in the same process. */
  public static NodeId next(NodeId used) {
    return new NodeId(used.name(), used.incarnation() + 1);
  }

  /** Whether a replica took this identity in the run of that process. */
  public static boolean isOf(NodeId process, NodeId identity) {
    long later = identity.incarnation() - process.incarnation();
    return later >= 0 && later < MAX_IN_A_PROCESS && identity.name().equals(process.name());
  }

  /** Whether both are of the same process, and this one is later than the other. */
  public static boolean isLater(NodeId identity, NodeId other) {
    return !identity.equals(other) && isOf(other, identity);
  }

  /** The latest of these identities that is of that process. */
  static Optional<NodeId> latest(NodeId process, Stream<NodeId> identities) {
    return identities.filter(identity -> isOf(process, identity)).max(BY_AGE);
  }
}
