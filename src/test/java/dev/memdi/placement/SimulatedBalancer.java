package dev.memdi.placement;

import dev.memdi.api.Clock;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.placement.core.DefaultPlacement;
import java.util.Optional;

/** A balancer without its actor, for the simulation of whole clusters. */
public final class SimulatedBalancer {
  private final BalancerTerm term;

  /**
   * @param self the name of its node
   */
  public SimulatedBalancer(
      String self, Keyspaces keyspaces, int replicas, Clock clock, ClusterCatalog catalog) {
    BalancerTerm.Goals goals =
        new BalancerTerm.Goals(_ -> keyspaces.inOrder(), replicas, () -> DefaultPlacement.SETTINGS);
    term = new BalancerTerm(self, goals, clock, catalog);
  }

  public void heard(NodeDescription node) {
    term.heard(node);
  }

  /** What it writes to the catalog now, if anything. */
  public Optional<Operation.Write> next(ClusterCatalog catalog) {
    return term.next(catalog).map(BalancerTerm.Planned::write);
  }
}
