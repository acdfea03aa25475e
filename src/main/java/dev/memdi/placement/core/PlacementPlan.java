package dev.memdi.placement.core;

import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Hold;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans the next change of a replica assignment, one at a time. The priorities are: restore missing
 * replicas, empty draining nodes, spread replicas over zones, relieve nearly full nodes, balance
 * space, balance leaders. While moves for one of these are in progress, the later ones wait.
 *
 * <p>Safety does not depend on the plan. A shard's own leader executes it, and removes no replica
 * that the shard needs.
 */
public final class PlacementPlan {
  private PlacementPlan() {}

  /** The next decision of a balancer that has received {@code reports}. */
  public static Decision next(PlacementCatalog catalog, PlacementReports reports, long now) {
    return next(PlacementRules.SOUND, catalog, reports, now);
  }

  static Decision next(
      PlacementRules rules, PlacementCatalog catalog, PlacementReports reports, long now) {
    Situation situation = new Situation(rules, catalog, reports, now);
    Optional<Decision> first =
        HoldConditions.of(situation, reports).or(() -> adopted(situation, reports));
    if (first.isPresent()) {
      return first.get();
    }
    List<Obstacle> obstacles = new ArrayList<>();
    Replacements missing = Replacements.ofMissing(situation);
    obstacles.addAll(missing.obstacles());
    if (missing.first().isPresent()) {
      return missing.first().get();
    }
    if (missing.isWaiting() || situation.inProgress.contains(Reason.COPIES)) {
      return moving("missing replicas are being restored", obstacles);
    }
    Replacements drains = Replacements.ofDrains(situation);
    obstacles.addAll(drains.obstacles());
    if (drains.first().isPresent()) {
      return drains.first().get();
    }
    Optional<Decision.Drained> drained = DrainEnd.next(situation, obstacles);
    if (drained.isPresent()) {
      return drained.get();
    }
    if (drains.isWaiting() || situation.inProgress.contains(Reason.DRAIN)) {
      return moving("nodes are being drained", obstacles);
    }
    if (catalog.isCopying()) { // sizes are changing, and a move could take a copier's replica
      return moving("a keyspace is being resharded", obstacles);
    }
    return balance(
        catalog.retired().isEmpty()
            ? situation
            : new Situation(rules, catalog.withoutRetired(), reports, now),
        obstacles);
  }

  private static Decision balance(Situation situation, List<Obstacle> obstacles) {
    if (!situation.rules.mayBalance(situation.unreported)) {
      String detail = "no node has reported %d shards".formatted(situation.unreported);
      return new Hold(Cause.BLIND, detail, obstacles);
    }
    boolean wanted = situation.settings.balance();
    SpaceBalance space = new SpaceBalance(situation);
    for (Reason reason : List.of(Reason.ZONES, Reason.FULL, Reason.SPACE)) {
      if (reason == Reason.SPACE && !wanted) {
        continue;
      }
      Optional<Reassign> move = space.next(reason);
      if (move.isPresent()) {
        return move.get();
      }
      if (situation.inProgress.contains(reason)) {
        return moving("replicas are being moved", obstacles);
      }
    }
    obstacles.addAll(BalanceObstacles.ofZones(situation));
    obstacles.addAll(BalanceObstacles.ofFullNodes(situation));
    Optional<Reassign> leader = wanted ? new LeaderBalance(situation).next() : Optional.empty();
    if (leader.isPresent()) {
      return leader.get();
    }
    return obstacles.isEmpty()
        ? new Hold(Cause.BALANCED, "all replicas are where they should be", obstacles)
        : new Hold(Cause.BLOCKED, "not all replicas can be where they should be", obstacles);
  }

  /**
   * A shard without an assignment adopts its voters, once it has all replicas. Until then its
   * leader adds any node. A node that is gone is left out. A node that reports but is not in the
   * catalog yet is awaited.
   */
  private static Optional<Reassign> adopted(Situation situation, PlacementReports reports) {
    for (PlacedShard shard : situation.shards) {
      List<String> voters =
          shard.report().stream()
              .flatMap(report -> report.voters().stream())
              .distinct()
              .sorted()
              .toList();
      List<String> known = voters.stream().filter(situation.nodes::containsKey).toList();
      boolean isNodeAwaited =
          voters.stream()
              .filter(voter -> !known.contains(voter))
              .anyMatch(voter -> reports.hasHeard(voter, situation.settings, situation.now));
      if (shard.assigned().isEmpty()
          && voters.size() >= shard.shard().replicas()
          && !known.isEmpty()
          && !isNodeAwaited) {
        String lead = known.get(shard.number() % known.size()); // as without an assignment
        return Optional.of(shard.reassigned(known, lead, Reason.ADOPTED));
      }
    }
    return Optional.empty();
  }

  private static Decision moving(String what, List<Obstacle> obstacles) {
    return new Hold(Cause.MOVING, what, obstacles);
  }
}
