package dev.memdi.admin;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;

/**
 * Keeps a starting node from being ready before it has the catalog. It would lack settings and
 * keyspaces, and a rolling restart could cost the catalog its majority.
 *
 * <p>The wait happens once and is limited. A cluster whose catalog is lost still serves clients,
 * and its nodes must get ready for the catalog to be rebuilt.
 */
final class CatalogWait {
  /** Counts from the time at which only the catalog is missing. Several elections fit into it. */
  static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /**
   * For a node that a working catalog has assigned a replica. The leader first has to find the
   * node's earlier replica silent, which takes an election timeout.
   */
  static final Duration MAX_WAIT_FOR_VOTE = Duration.ofSeconds(60);

  private final NodeReport board;
  private final Clock clock;
  private final int replicas;
  private OptionalLong since = OptionalLong.empty();
  private boolean isOver;

  CatalogWait(NodeReport board, Clock clock, int replicas) {
    this.board = board;
    this.clock = clock;
    this.replicas = replicas;
  }

  /** Whether a node that lacks nothing else still has to wait. */
  boolean isWaiting(NodeId self, ClusterView view) {
    if (!isOver) {
      long now = clock.nanos();
      since = OptionalLong.of(since.orElse(now));
      Optional<SortedSet<String>> assigned = board.catalogAssignment().map(Seats::nodes);
      boolean isAssigned = assigned.filter(nodes -> nodes.contains(self.name())).isPresent();
      isOver =
          assigned.filter(nodes -> board.votesInCatalog() || isSpare(self, view, nodes)).isPresent()
              || now - since.getAsLong() >= (isAssigned ? MAX_WAIT_FOR_VOTE : MAX_WAIT).toNanos();
    }
    return !isOver;
  }

  /** Until the balancer has assigned the catalog, any node with data may have been a voter. */
  private boolean isSpare(NodeId self, ClusterView view, SortedSet<String> assigned) {
    return view.isWithoutData(self)
        || (view.holders().nodes().size() > replicas
            && !assigned.isEmpty()
            && !assigned.contains(self.name()));
  }
}
