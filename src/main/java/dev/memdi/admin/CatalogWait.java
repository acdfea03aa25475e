package dev.memdi.admin;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.feature.Feature;
import java.time.Duration;
import java.util.OptionalLong;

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
      boolean mayBeSpare = view.isWithoutData(self) || view.holders().nodes().size() > replicas;
      isOver =
          (board.hasCatalog() && (mayBeSpare || board.votesInCatalog()))
              || hasNodeWithoutCatalog(view)
              || now - since.getAsLong() >= MAX_WAIT.toNanos();
    }
    return !isOver;
  }

  /** The release without collections has no catalog either. It starts after the upgrade. */
  private static boolean hasNodeWithoutCatalog(ClusterView view) {
    return !Feature.COLLECTIONS.isOnAll(view);
  }
}
