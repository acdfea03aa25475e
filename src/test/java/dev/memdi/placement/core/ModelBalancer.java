package dev.memdi.placement.core;

import dev.memdi.placement.core.Decision.Reassign;
import java.util.List;
import java.util.Optional;

/** A balancer of the {@link PlacementSimulation}: it asks for a plan and writes it down. */
final class ModelBalancer {
  private final PlacementSimulation simulation;
  private PlacementReports reports;

  private Optional<Reassign> lastChange = Optional.empty();

  /** What it has decided and not written yet when it is deposed, and when that arrives. */
  private Optional<Reassign> lateChange = Optional.empty();

  private long lateAt;

  Decision last;

  ModelBalancer(PlacementSimulation simulation) {
    this.simulation = simulation;
    this.reports = PlacementReports.startingAt(simulation.now);
    this.last = new Decision.Hold(Decision.Cause.BLIND, "", List.of());
  }

  void hear(List<PlacementReport> arrived) {
    if (!arrived.isEmpty()) {
      reports = reports.with(arrived, simulation.now);
    }
  }

  private Decision plan() {
    return PlacementPlan.next(
        simulation.bug.rules(), simulation.catalog(), reports, simulation.now);
  }

  void act() {
    last = plan();
    if (last instanceof Reassign change) {
      lastChange = Optional.of(change);
      simulation.write(change);
    } else if (last instanceof Decision.Drained drained) {
      simulation.letGo(drained.node());
    }
  }

  /** Another node is the balancer now, and this one does not know it yet. */
  void depose(int delaySeconds) {
    lateChange = plan() instanceof Reassign change ? Optional.of(change) : Optional.empty();
    lateAt = simulation.now + 1_000L * delaySeconds;
  }

  /** A deposed balancer got no answer to its last change, and retries it. Its next one is late. */
  void actAfterwards() {
    lastChange.ifPresent(simulation::write);
    if (simulation.now >= lateAt) {
      lateChange.ifPresent(simulation::write);
      lateChange = Optional.empty();
    }
  }
}
